package dev.kelvin.admin;

import dev.kelvin.admin.AdminService.Refused;
import dev.kelvin.datadir.DiskFullException;
import dev.kelvin.datadir.Identity;
import dev.kelvin.error.ApiError;
import dev.kelvin.membership.MemberChanges;
import dev.kelvin.membership.NodeState;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.proto.care.State;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.raft.Quorum;
import dev.kelvin.store.Member;
import dev.kelvin.store.MemberChange;
import dev.kelvin.store.Restoration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Checks the admin calls that change this node itself, and carries them out. */
public final class NodeAdmin implements AdminService.Life {
  private static final long ANSWER_SECONDS = 20;
  private static final ApiError LAST_VOTER =
      ApiError.failedPrecondition("the last voter cannot leave; let another node join first");

  private final ManagedNode node;
  private final AdminClient others;

  public NodeAdmin(ManagedNode node, AdminClient others) {
    this.node = node;
    this.others = others;
  }

  @Override
  public void bootstrap(long clusterId, long incarnation, Optional<Restoration> from) {
    if (clusterId == 0 || incarnation == 0) {
      throw refused(
          ApiError.invalidArgument("bootstrap needs a cluster ID and an incarnation, not 0"));
    }
    var identity = node.identity();
    checkMeant("bootstrap", incarnation, identity);
    if (identity.isMember()) {
      if (identity.clusterId() != clusterId) {
        throw refused(
            ApiError.failedPrecondition(
                "this is a member of cluster %016x already".formatted(identity.clusterId())));
      }
    } else if (node.joining()) {
      throw refused(ApiError.failedPrecondition("this node was told to join a cluster"));
    } else if (from.isPresent()) {
      node.restorer().begin(clusterId, from.get());
    } else {
      refuseWhileRestoring();
      orDie(() -> node.found(clusterId));
    }
  }

  private void refuseWhileRestoring() {
    if (node.restorer().running()) {
      throw refused(ApiError.failedPrecondition("this node is founding a cluster from a snapshot"));
    }
  }

  private static void checkMeant(String call, long incarnation, Identity identity) {
    if (incarnation != identity.incarnation()) {
      throw refused(
          ApiError.failedPrecondition(
              "%s is meant for incarnation %016x, this is %016x"
                  .formatted(call, incarnation, identity.incarnation())));
    }
  }

  @Override
  public void join(List<PeerAddress> members, long incarnation) {
    var identity = node.identity();
    if (incarnation != 0) {
      checkMeant("join", incarnation, identity);
    }
    if (members.isEmpty()) {
      throw refused(ApiError.invalidArgument("join needs the peer address of a member"));
    }
    if (node.state() == NodeState.REMOVED) {
      throw refused(
          ApiError.failedPrecondition(
              "this holds the data of removed member %016x; have them set aside first"
                  .formatted(identity.memberId())));
    }
    if (!identity.isMember()) {
      refuseWhileRestoring();
      node.ask(members);
    }
  }

  @Override
  public void leave() {
    var identity = node.identity();
    if (!identity.isMember()) {
      throw refused(ApiError.failedPrecondition("this node is not a member of a cluster"));
    }
    if (identity.removed()) {
      return;
    }
    var outcome = new CompletableFuture<Optional<ApiError>>();
    node.changes()
        .change(
            new MemberChange.Remove(identity.memberId()),
            new MemberChanges.Answer() {
              @Override
              public void done(Member member, List<Member> members) {
                outcome.complete(Optional.empty());
              }

              @Override
              public void refused(ApiError refusal) {
                outcome.complete(Optional.of(refusal));
              }
            });
    var refusal = await(outcome);
    // If the member is not found, an earlier call has removed it and got no answer.
    if (refusal.isPresent() && !refusal.get().equals(ApiError.MEMBER_NOT_FOUND)) {
      boolean last = node.cluster().membership().voters().equals(Set.of(identity.memberId()));
      throw refused(last ? LAST_VOTER : refusal.get());
    }
    letOthersLearnOfRemoval();
    node.removed();
  }

  /** Keeps this removed member running for as long as the others may need its vote. */
  private void letOthersLearnOfRemoval() {
    try {
      TimeUnit.MILLISECONDS.sleep(node.removalMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw refused(ApiError.STOPPED);
    }
  }

  @Override
  public void setAside(long member) {
    var identity = node.identity();
    if (!identity.isMember()) {
      return;
    }
    if (identity.memberId() != member) {
      throw refused(
          ApiError.failedPrecondition(
              "this is member %016x, not %016x".formatted(identity.memberId(), member)));
    }
    if (node.state() != NodeState.REMOVED) {
      throw refused(
          ApiError.failedPrecondition(
              "member %016x was not removed from its cluster".formatted(member)));
    }
    if (node.group().isPresent()) {
      letOthersLearnOfRemoval();
    }
    orDie(
        () -> {
          node.removed();
          node.setAside();
        });
  }

  @Override
  public void recover(long member, long clusterId, long newClusterId) {
    var identity = node.identity();
    if (newClusterId == 0 || newClusterId == clusterId) {
      throw refused(ApiError.invalidArgument("recover needs a cluster ID that is new"));
    }
    if (identity.memberId() != member || !identity.isMember() || identity.removed()) {
      throw refused(ApiError.failedPrecondition("this is not member %016x".formatted(member)));
    }
    if (identity.clusterId() == newClusterId) {
      return;
    }
    if (identity.clusterId() != clusterId) {
      throw refused(
          ApiError.failedPrecondition(
              "this is a member of cluster %016x, not %016x"
                  .formatted(identity.clusterId(), clusterId)));
    }
    refuseWhileQuorumAnswers(identity);
    orDie(() -> node.recover(newClusterId));
  }

  private void refuseWhileQuorumAnswers(Identity self) {
    var voters = node.cluster().members().stream().filter(m -> !m.learner()).toList();
    if (voters.stream().noneMatch(m -> m.id() == self.memberId())) {
      throw refused(
          ApiError.failedPrecondition(
              "this member is no voter: it may lack what was acknowledged"));
    }
    var asked =
        voters.stream()
            .filter(m -> m.id() != self.memberId())
            .map(
                m -> {
                  var answer = new CompletableFuture<Optional<StatusResponse>>();
                  others.status(m, answer::complete);
                  return answer.thenApply(s -> s.filter(is -> votes(is, m, self)).isPresent());
                })
            .toList();
    long answering = 1 + asked.stream().filter(NodeAdmin::await).count();
    if (answering >= Quorum.majority(voters.size())) {
      throw refused(
          ApiError.failedPrecondition(
              "%d of %d voters answer, a quorum: nothing to recover from"
                  .formatted(answering, voters.size())));
    }
  }

  /** Whether a voter answers as such. One that still opens its data votes soon. */
  static boolean votes(StatusResponse status, Member member, Identity self) {
    return (status.getState() == State.VOTER || status.getState() == State.STARTING)
        && status.getMemberId() == member.id()
        && status.getClusterId() == self.clusterId();
  }

  private void orDie(Runnable step) {
    try {
      step.run();
    } catch (DiskFullException e) {
      // Nothing was changed.
      throw e;
    } catch (RuntimeException e) {
      node.die(e);
      throw e;
    }
  }

  private static <T> T await(CompletableFuture<T> outcome) {
    try {
      return outcome.get(ANSWER_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw refused(ApiError.STOPPED);
    } catch (ExecutionException | TimeoutException e) {
      throw refused(ApiError.TIMEOUT);
    }
  }

  private static Refused refused(ApiError refusal) {
    return new Refused(refusal);
  }
}
