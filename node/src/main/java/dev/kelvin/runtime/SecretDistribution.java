package dev.kelvin.runtime;

import dev.kelvin.admin.AuthProposals;
import dev.kelvin.auth.Principal;
import dev.kelvin.error.ApiError;
import dev.kelvin.group.RaftGroup;
import dev.kelvin.proto.users.AuthCommand;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.Standbys;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Has the leader write the cluster's secret into the log whenever a member may lack it: after a
 * join, a restart, an upgrade, a snapshot or an election.
 */
@NullMarked
final class SecretDistribution {
  private record Occasion(
      long term, List<Member> members, List<Long> active, long snapshots, long enabledRevision) {}

  private final RaftGroup group;
  private volatile @Nullable Occasion served;
  private CompletableFuture<Void> proposal = CompletableFuture.completedFuture(null);

  SecretDistribution(RaftGroup group) {
    this.group = group;
  }

  /**
   * @param guardsPeers whether members need the secret for each other, also without users
   */
  void advance(boolean guardsPeers) {
    var status = group.replica().status();
    var users = group.store().auth();
    if (!(users.enabled() || guardsPeers) || !status.membersSettled() || !proposal.isDone()) {
      return;
    }
    var now =
        new Occasion(
            status.term(),
            group.store().cluster().members(),
            status.peers().stream()
                .filter(RaftStatus.Peer::active)
                .map(RaftStatus.Peer::member)
                .toList(),
            group.replica().meter().snapshotsSent(),
            users.enabledRevision());
    if (!now.equals(served)) {
      var entry = AuthCommand.newBuilder().setClusterSecret(group.secret()).build();
      // To the store, this is a request of nobody. So no release changes anything for it.
      proposal =
          AuthProposals.propose(group.replica(), Principal.NOBODY, entry)
              .thenAccept(
                  outcome -> {
                    if (outcome.filter(this::isOfStore).isPresent()) {
                      served = now;
                    }
                  });
    }
  }

  /** Whether a refusal shows that the entry was applied: with users, without, or at a standby. */
  private boolean isOfStore(ApiError refusal) {
    return refusal.equals(ApiError.USER_EMPTY)
        || refusal.equals(ApiError.MALFORMED)
        || refusal.equals(Standbys.refusal(group.store().journal()));
  }
}
