package dev.kelvin.membership;

import dev.kelvin.auth.AuthState;
import dev.kelvin.config.MembershipRules;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.peer.JoinRequest;
import dev.kelvin.proto.peer.JoinResponse;
import dev.kelvin.proto.peer.PeerAddress;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.MemberChangeCodec;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Outcome;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/** Answers requests to join: proposes the node as a learner and tells it its member ID. */
public final class JoinService {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  private static final String UNANNOUNCED =
      "kelvin: this cluster is closed, so an administrator must announce this node (etcdctl member add %s"
          + " --peer-urls=%s), or it needs a node's certificate, --root-password-file or --peer-token-file. Members"
          + " with --peer-open admit every node";

  private final Supplier<Replica> replica;
  private final Supplier<ClusterState> cluster;
  private final Supplier<AuthState> users;
  private final Supplier<JournalState> journal;
  private final IntSupplier initialVoters;
  private final MembershipRules rules;

  /**
   * @param replica returns null while this node is not a member
   * @param initialVoters returns the size of a cluster that is forming, and otherwise 0
   */
  public JoinService(
      Supplier<Replica> replica,
      Supplier<ClusterState> cluster,
      Supplier<AuthState> users,
      Supplier<JournalState> journal,
      IntSupplier initialVoters,
      MembershipRules rules) {
    this.initialVoters = initialVoters;
    this.rules = rules;
    this.journal = journal;
    this.replica = replica;
    this.cluster = cluster;
    this.users = users;
  }

  /**
   * Derives the ID of a member that joins unannounced from its incarnation. So a repeated request
   * means the same member. The ID also distinguishes this member from one that was added by hand
   * and must be promoted by hand.
   */
  static long memberId(long incarnation) {
    // The finalizer of SplitMix64.
    long z = (incarnation ^ (incarnation >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    z ^= z >>> 31;
    return z == 0 ? 1 : z;
  }

  /**
   * @param needsAnnouncement whether the node may only take the place of a member that was added
   * @param welcome what the node learns beside its place, if it is admitted
   */
  public void join(
      JoinRequest request,
      BooleanSupplier needsAnnouncement,
      JoinResponse welcome,
      StreamObserver<JoinResponse> answer) {
    var running = replica.get();
    if (running == null) {
      refuse(answer, Status.UNAVAILABLE, "this node is not a member itself");
      return;
    }
    if (request.getIncarnation() == 0 || !PeerUrls.valid(request.getPeerUrlsList())) {
      refuse(
          answer,
          Status.INVALID_ARGUMENT,
          "a node that joins must say its incarnation and address");
      return;
    }
    var tooOld =
        request.getFormat() < Feature.OLDEST_COMMAND_VERSION
            ? ApiError.RELEASE_TOO_OLD
            : CommandCodec.admission(request.getFormat(), users.get(), journal.get());
    if (tooOld != null) {
      refuse(answer, tooOld);
      return;
    }
    var known = cluster.get();
    var peerUrls = PeerUrls.asKnown(request.getPeerUrlsList(), known);
    var member =
        new Member(
            memberId(request.getIncarnation()),
            request.getName(),
            peerUrls,
            request.getClientUrlsList(),
            true,
            request.getIncarnation(),
            request.getFormat());
    var missing = missingVoter(known, peerUrls);
    if (missing.isPresent()) {
      admit(missing.get(), known, false, welcome, answer);
      return;
    }
    var change = MemberChangeChecks.limited(new MemberChange.Add(member), known, rules);
    var refusal = known.refusal(change);
    if (refusal.isPresent()) {
      // Such a node asks again and again. A log entry for each request would be of no use.
      refuse(answer, refusal.get());
      return;
    }
    // This node may not know yet that authentication is on, or that the member was added.
    running.barrier(
        Runnable::run,
        new Replica.Barrier() {
          @Override
          public void reached() {
            if (needsAnnouncement.getAsBoolean() && !isAnnounced(member)) {
              refuse(
                  answer,
                  Status.PERMISSION_DENIED,
                  UNANNOUNCED.formatted(member.name(), peerUrls.getFirst()));
              return;
            }
            LOG.infof("%s asks to join from %s", request.getName(), request.getPeerUrlsList());
            running.propose(
                CommandKind.MEMBER,
                MemberChangeCodec.encode(change),
                Runnable::run,
                new Completion(JoinService.this, member.id(), welcome, answer));
          }

          @Override
          public void failed(Replica.Failure failure) {
            undecided(answer, failure);
          }
        });
  }

  /** Whether a member was added for this node, or the node was admitted before. */
  private boolean isAnnounced(Member joining) {
    return cluster.get().members().stream()
        .anyMatch(
            m ->
                m.incarnation() == 0
                    ? !Collections.disjoint(m.peerUrls(), joining.peerUrls())
                    : m.incarnation() == joining.incarnation());
  }

  private static void undecided(StreamObserver<JoinResponse> answer, Replica.Failure why) {
    refuse(answer, Status.UNAVAILABLE, "the cluster did not decide: " + why);
  }

  /**
   * Finds the voter that was added for these addresses, if the cluster can decide nothing without
   * it. This happens when a second voter was added to a cluster of one. The join cannot go through
   * the log, because the log needs the vote of the node that joins. The node claims its identity
   * itself when it takes part.
   */
  private static Optional<Member> missingVoter(ClusterState cluster, List<String> peerUrls) {
    var voters = cluster.members().stream().filter(m -> !m.learner()).toList();
    long started = voters.stream().filter(m -> m.incarnation() != 0).count();
    return started > voters.size() / 2
        ? Optional.empty()
        : voters.stream()
            .filter(m -> m.incarnation() == 0 && !Collections.disjoint(m.peerUrls(), peerUrls))
            .findFirst();
  }

  private void admit(
      Member member,
      ClusterState cluster,
      boolean promote,
      JoinResponse welcome,
      StreamObserver<JoinResponse> answer) {
    answer.onNext(
        welcome.toBuilder()
            .setClusterId(cluster.id())
            .setMemberId(member.id())
            .setPromote(promote)
            .setInitialVoters(initialVoters.getAsInt())
            .setOpen(!users.get().enabled())
            .addAllMembers(addresses(cluster.members()))
            .build());
    answer.onCompleted();
  }

  private static List<PeerAddress> addresses(List<Member> members) {
    return members.stream()
        .map(m -> PeerAddress.newBuilder().setId(m.id()).addAllPeerUrls(m.peerUrls()).build())
        .toList();
  }

  private static void refuse(StreamObserver<JoinResponse> answer, ApiError error) {
    refuse(answer, Status.fromCodeValue(error.code()), error.text());
  }

  private static void refuse(StreamObserver<JoinResponse> answer, Status status, String why) {
    answer.onError(status.withDescription(why).asException());
  }

  /** Answers the request to join with the outcome of the proposal. */
  private record Completion(
      JoinService service,
      long unannounced,
      JoinResponse welcome,
      StreamObserver<JoinResponse> answer)
      implements Replica.Completion {
    @Override
    public void done(Outcome outcome) {
      switch (outcome) {
        case Outcome.MemberDone(var member, var cluster) ->
            service.admit(member, cluster, member.id() == unannounced, welcome, answer);
        case Outcome.Failed(var error) -> refuse(answer, error);
        default -> throw new IllegalStateException("not the outcome of a join: " + outcome);
      }
    }

    @Override
    public void failed(Replica.Failure failure) {
      undecided(answer, failure);
    }
  }
}
