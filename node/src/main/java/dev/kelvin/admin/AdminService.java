package dev.kelvin.admin;

import dev.kelvin.datadir.DiskFullException;
import dev.kelvin.datadir.Ids;
import dev.kelvin.error.ApiError;
import dev.kelvin.membership.MemberChanges;
import dev.kelvin.membership.PeerUrls;
import dev.kelvin.membership.Reconfiguration;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.proto.care.ActivityRequest;
import dev.kelvin.proto.care.ActivityResponse;
import dev.kelvin.proto.care.AddRequest;
import dev.kelvin.proto.care.BootstrapRequest;
import dev.kelvin.proto.care.CareGrpc;
import dev.kelvin.proto.care.DemoteRequest;
import dev.kelvin.proto.care.DrainRequest;
import dev.kelvin.proto.care.JoinRequest;
import dev.kelvin.proto.care.LeaveRequest;
import dev.kelvin.proto.care.LogLevelRequest;
import dev.kelvin.proto.care.LogLevelResponse;
import dev.kelvin.proto.care.MembersResponse;
import dev.kelvin.proto.care.PromoteRequest;
import dev.kelvin.proto.care.RecoverRequest;
import dev.kelvin.proto.care.RemoveRequest;
import dev.kelvin.proto.care.ResetRootRequest;
import dev.kelvin.proto.care.Routing;
import dev.kelvin.proto.care.SetAsideRequest;
import dev.kelvin.proto.care.SkipRevisionsRequest;
import dev.kelvin.proto.care.Snapshot;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.proto.care.TransferRequest;
import dev.kelvin.proto.care.TransferResponse;
import dev.kelvin.proto.care.UpdateRequest;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.store.snapshot.RevisionBump;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * The admin service on the peer port. Calls that change this node itself run on a separate thread,
 * one at a time. {@link Reconfiguration} handles membership changes.
 */
public final class AdminService extends CareGrpc.CareImplBase {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  /** For a caller that has not shown what the node needs. */
  public static final String LOCKED =
      "kelvin: this node is locked; give --user with the role root and its password, a node's"
          + " certificate, --peer-token-file, or --data-dir on the node's machine. A node with"
          + " --peer-open asks for none";

  /**
   * Changes of this node itself. Each method may block. It throws {@link Refused} if it refuses.
   */
  interface Life {
    /**
     * @param from the snapshot file to found the cluster from, in the background; empty for a
     *     cluster without data
     */
    void bootstrap(
        long clusterId, long incarnation, Optional<Restoration> from, String rootPassword);

    /**
     * @param incarnation the incarnation that the call is meant for; 0 for any
     */
    void join(List<PeerAddress> members, long incarnation, PeerCredentials credentials);

    void resetRoot(String password);

    void demote(DemoteRequest request);

    void skipRevisions(long clusterId);

    void leave();

    void drain(long member);

    void setAside(long member);

    void recover(RecoverRequest request);
  }

  /** Carries a refusal to the caller. */
  static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient ApiError refusal;

    Refused(ApiError refusal) {
      super(refusal.text());
      this.refusal = refusal;
    }

    ApiError refusal() {
      return refusal;
    }
  }

  private final StatusReport report;
  private final Supplier<ClusterState> cluster;
  private final Reconfiguration changes;
  private final Life life;
  private final Executor thread;

  public AdminService(
      StatusReport report,
      Supplier<ClusterState> cluster,
      Reconfiguration changes,
      Life life,
      Executor thread) {
    this.report = report;
    this.cluster = cluster;
    this.changes = changes;
    this.life = life;
    this.thread = thread;
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> answer) {
    give(answer, PeerCredentials.VOUCHED.get() ? report.status(request) : brief(report.status()));
  }

  /** What nodes must know of each other before they share a secret. */
  private static StatusResponse brief(StatusResponse all) {
    return StatusResponse.newBuilder()
        .setBrief(true)
        .setState(all.getState())
        .setName(all.getName())
        .setVersion(all.getVersion())
        .setMemberId(all.getMemberId())
        .setClusterId(all.getClusterId())
        .addAllAncestors(all.getAncestorsList())
        .setLastIndex(all.getLastIndex())
        .setLastTerm(all.getLastTerm())
        .setShortOfSpace(all.getShortOfSpace())
        .setAbstention(all.getAbstention().isEmpty() ? "" : "this member abstains")
        .setPeerUrl(all.getPeerUrl())
        .setJsonAddress(all.getJsonAddress())
        .build();
  }

  @Override
  public void activity(ActivityRequest request, StreamObserver<ActivityResponse> answer) {
    give(answer, report.activity());
  }

  @Override
  public void logLevel(LogLevelRequest request, StreamObserver<LogLevelResponse> answer) {
    if (!request.getLevel().isEmpty() && !LogLevel.set(request.getLevel())) {
      refuse(
          answer,
          ApiError.invalidArgument(
              "log level %s: must be error, warn, info, debug or trace"
                  .formatted(request.getLevel())));
      return;
    }
    give(answer, LogLevelResponse.newBuilder().setLevel(LogLevel.now()).build());
  }

  @Override
  public void bootstrap(BootstrapRequest request, StreamObserver<StatusResponse> answer) {
    live(
        answer,
        () ->
            life.bootstrap(
                request.getClusterId(),
                request.getIncarnation(),
                request.hasSnapshot()
                    ? Optional.of(restoration(request.getSnapshot()))
                    : Optional.empty(),
                request.getRootPassword()));
  }

  private static Restoration restoration(Snapshot said) {
    try {
      return new Restoration(
          Path.of(said.getPath()),
          said.hasBumpRevision() ? said.getBumpRevision() : RevisionBump.AUTO,
          said.getMarkCompacted());
    } catch (IllegalArgumentException e) {
      throw new Refused(ApiError.invalidArgument(e.getMessage()));
    }
  }

  @Override
  public void join(JoinRequest request, StreamObserver<StatusResponse> answer) {
    var credentials = PeerCredentials.OF_CALL.get();
    live(
        answer,
        () ->
            life.join(
                request.getMembersList().stream().map(AdminService::address).toList(),
                request.getIncarnation(),
                credentials));
  }

  @Override
  public void resetRoot(ResetRootRequest request, StreamObserver<StatusResponse> answer) {
    live(answer, () -> life.resetRoot(request.getPassword()));
  }

  @Override
  public void demote(DemoteRequest request, StreamObserver<StatusResponse> answer) {
    live(answer, () -> life.demote(request));
  }

  @Override
  public void skipRevisions(SkipRevisionsRequest request, StreamObserver<StatusResponse> answer) {
    live(answer, () -> life.skipRevisions(request.getClusterId()));
  }

  private static PeerAddress address(String said) {
    try {
      return PeerAddress.parse(said);
    } catch (IllegalArgumentException e) {
      throw new Refused(ApiError.invalidArgument(e.getMessage()));
    }
  }

  @Override
  public void leave(LeaveRequest request, StreamObserver<StatusResponse> answer) {
    live(answer, life::leave);
  }

  @Override
  public void drain(DrainRequest request, StreamObserver<StatusResponse> answer) {
    live(answer, () -> life.drain(request.getMemberId()));
  }

  @Override
  public void setAside(SetAsideRequest request, StreamObserver<StatusResponse> answer) {
    live(answer, () -> life.setAside(request.getMemberId()));
  }

  @Override
  public void recover(RecoverRequest request, StreamObserver<StatusResponse> answer) {
    live(answer, () -> life.recover(request));
  }

  private void live(StreamObserver<StatusResponse> answer, Runnable step) {
    try {
      thread.execute(() -> carryOut(answer, step));
    } catch (RejectedExecutionException e) {
      refuse(answer, ApiError.TOO_MANY_REQUESTS);
    }
  }

  private void carryOut(StreamObserver<StatusResponse> answer, Runnable step) {
    try {
      step.run();
      give(answer, report.status());
    } catch (Refused e) {
      refuse(answer, e.refusal());
    } catch (DiskFullException e) {
      refuse(answer, ApiError.failedPrecondition(e.getMessage()));
    } catch (RuntimeException e) {
      LOG.error("a call of the admin service failed", e);
      answer.onError(Status.INTERNAL.withDescription("kelvin: " + e).asException());
    }
  }

  @Override
  public void promote(PromoteRequest request, StreamObserver<MembersResponse> answer) {
    long id = request.getMemberId();
    change(
        request.getRouting(),
        new MemberChange.Promote(id),
        answer,
        members -> members.member(id).filter(m -> !m.learner()));
  }

  @Override
  public void remove(RemoveRequest request, StreamObserver<MembersResponse> answer) {
    long id = request.getMemberId();
    change(
        request.getRouting(),
        new MemberChange.Remove(id),
        answer,
        members ->
            members.removed().contains(id)
                ? Optional.of(new Member(id, "", List.of(), List.of(), false, 0, 0))
                : Optional.empty());
  }

  @Override
  public void add(AddRequest request, StreamObserver<MembersResponse> answer) {
    if (!PeerUrls.valid(request.getPeerUrlsList())) {
      refuse(answer, ApiError.BAD_URLS);
      return;
    }
    var urls = PeerUrls.asKnown(request.getPeerUrlsList(), cluster.get());
    long id = request.getMemberId() == 0 ? Ids.random() : request.getMemberId();
    change(
        request.getRouting(),
        PeerUrls.add(id, urls, request.getLearner()),
        answer,
        members ->
            members.members().stream()
                .filter(m -> m.incarnation() == 0 && m.peerUrls().equals(urls))
                .filter(m -> m.learner() == request.getLearner())
                .findFirst());
  }

  @Override
  public void update(UpdateRequest request, StreamObserver<MembersResponse> answer) {
    if (!PeerUrls.valid(request.getPeerUrlsList())) {
      refuse(answer, ApiError.BAD_URLS);
      return;
    }
    change(
        request.getRouting(),
        new MemberChange.Update(request.getMemberId(), request.getPeerUrlsList()),
        answer,
        members -> Optional.empty());
  }

  /**
   * Checks after a refusal whether the same change was made earlier. If so, the call is a repeat
   * and succeeds.
   */
  private interface Repeat {
    Optional<Member> made(ClusterState cluster);
  }

  private void change(
      Routing routing, MemberChange change, StreamObserver<MembersResponse> answer, Repeat repeat) {
    if (otherCluster(routing, answer)) {
      return;
    }
    var outcome =
        new MemberChanges.Answer() {
          @Override
          public void done(Member member, List<Member> members) {
            give(answer, AdminMessages.members(cluster.get().id(), member, members));
          }

          @Override
          public void refused(ApiError refusal) {
            var now = cluster.get();
            // The node that forwarded the call decides whether a repeat succeeds. etcd's API
            // returns an error.
            var made = routing.getForwarded() ? Optional.<Member>empty() : repeat.made(now);
            if (made.isPresent()) {
              done(made.get(), now.members());
            } else {
              refuse(answer, refusal);
            }
          }
        };
    if (routing.getForwarded()) {
      changes.changeAsLeader(change, outcome);
    } else {
      changes.change(change, outcome);
    }
  }

  @Override
  public void transfer(TransferRequest request, StreamObserver<TransferResponse> answer) {
    if (otherCluster(request.getRouting(), answer)) {
      return;
    }
    Consumer<Optional<ApiError>> outcome =
        refusal -> {
          if (refusal.isPresent()) {
            refuse(answer, refusal.get());
          } else {
            var now = report.status();
            give(
                answer,
                TransferResponse.newBuilder()
                    .setLeader(now.getLeader())
                    .setTerm(now.getTerm())
                    .build());
          }
        };
    if (request.getRouting().getForwarded()) {
      changes.transferAsLeader(request.getTo(), outcome);
    } else {
      changes.transfer(request.getTo(), outcome);
    }
  }

  private boolean otherCluster(Routing routing, StreamObserver<?> answer) {
    long mine = report.status().getClusterId();
    boolean other = routing.getClusterId() != 0 && routing.getClusterId() != mine;
    if (other) {
      refuse(
          answer,
          ApiError.failedPrecondition(
              "this is cluster %016x, not %016x".formatted(mine, routing.getClusterId())));
    }
    return other;
  }

  private static <T> void give(StreamObserver<T> answer, T response) {
    answer.onNext(response);
    answer.onCompleted();
  }

  private static void refuse(StreamObserver<?> answer, ApiError refusal) {
    answer.onError(
        Status.fromCodeValue(refusal.code()).withDescription(refusal.text()).asException());
  }
}
