package dev.kelvin.admin;

import dev.kelvin.config.NodeConfig;
import dev.kelvin.datadir.DataCheck;
import dev.kelvin.datadir.DataDirectory;
import dev.kelvin.datadir.ForceMark;
import dev.kelvin.datadir.Identity;
import dev.kelvin.datadir.Ids;
import dev.kelvin.datadir.StartException;
import dev.kelvin.datadir.Storage;
import dev.kelvin.group.RaftGroup;
import dev.kelvin.log.FileDisk;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerChannels;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.raft.Quorum;
import dev.kelvin.replica.RaftReplica;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.rocks.FileStoreDirectory;
import io.netty.channel.nio.NioEventLoopGroup;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/**
 * The option {@code --force-new-cluster}. It records the decision for a {@link ClusterRecovery}
 * before the node starts, and the start completes it. So the member never runs in its old cluster
 * again, even if its directory is a copy.
 */
@NullMarked
public final class ForcedRecovery {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  /** On a busy machine, the first calls of a process can take longer than their limit. */
  private static final int ATTEMPTS = 4;

  private ForcedRecovery() {}

  /**
   * Does nothing for a new node. An option that stays for later starts has no effect, because
   * others may have joined and acknowledged writes since.
   *
   * @param bump as for {@link ManagedNode#recover}
   * @throws StartException if the member must not continue alone; it then stays what it was
   */
  public static void prepare(NodeConfig config, long bump) {
    if (config.bootstrap() || !DataDirectory.holdsMember(config.dataDirectory())) {
      LOG.warn("--force-new-cluster has no effect on a new node; leave it out");
      return;
    }
    try (var directory =
        DataDirectory.open(config.dataDirectory(), config.storage().walDirectory())) {
      var identity = directory.identity();
      if (identity.removed()) {
        throw refusal("this member was removed; use one that was not, or restore a snapshot");
      }
      if (ForceMark.isSet(directory)) {
        LOG.warn(
            "--force-new-cluster has no effect, because it has worked already; to recover again, start once without it");
        return;
      }
      if (identity.recovering() == 0 && isNeeded(config, directory, bump)) {
        Storage.checkRoomToRecover(directory, config.storage());
        directory.save(identity.recoveringTo(Ids.random(), bump));
      } else if (identity.initialVoters() > 0) {
        directory.save(identity.withInitialVoters(0));
      }
      ForceMark.note(directory);
    }
    LOG.warn("--force-new-cluster: this member continues alone");
  }

  private static boolean isNeeded(NodeConfig config, DataDirectory directory, long bump) {
    var identity = directory.identity();
    DataCheck.parts(directory, identity);
    var files = DataCheck.open(directory.store(), () -> FileStoreDirectory.open(directory.store()));
    try (var log =
            DataCheck.open(
                directory.raft(),
                () -> Storage.openLog(new FileDisk(directory.raft()), config.storage()));
        var store = RaftGroup.openStore(directory, files, config.storage(), identity, log, false)) {
      RaftReplica.align(log, store.applied());
      var cluster = ClusterRecovery.membersAtEnd(log, store, identity.memberId());
      if (cluster.member(identity.memberId()).isEmpty()) {
        throw refusal("this node does not have the data of its cluster yet; use another member");
      }
      if (cluster.members().size() == 1) {
        // The directory can be an older copy, whose original has used later revisions. And the
        // removal of the last other member may still wait for that member's answer.
        return bump != 0 || !cluster.equals(store.cluster());
      }
      refuseWhileQuorumAnswers(config, identity, cluster, Storage.abstains(directory));
      return true;
    }
  }

  /** A flag that somebody forgot to remove must not split a healthy cluster. */
  private static void refuseWhileQuorumAnswers(
      NodeConfig config, Identity self, ClusterState cluster, boolean abstains) {
    var loops = new NioEventLoopGroup(1);
    try {
      var client =
          new AdminClient(
              new PeerChannels(config.peerTls()),
              loops,
              () -> PeerCredentials.NONE,
              () -> PeerCredentials.NONE);
      var voters = cluster.members().stream().filter(member -> !member.learner()).toList();
      var answers =
          voters.stream()
              .filter(member -> member.id() != self.memberId())
              .map(member -> votes(client, member, self, ATTEMPTS))
              .toList();
      long silent = answers.stream().filter(answer -> !answer.join()).count();
      if (silent < answers.size()
          && voters.size() - silent - (abstains ? 1 : 0) >= Quorum.majority(voters.size())) {
        throw refusal(
            "the cluster has a quorum; start without the flag, or stop the other members first");
      }
    } finally {
      var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  private static CompletableFuture<Boolean> votes(
      AdminClient client, Member member, Identity self, int attempts) {
    var answer = new CompletableFuture<Boolean>();
    PeerAddress.first(member.peerUrls())
        .ifPresentOrElse(
            address ->
                client.identify(
                    address,
                    status -> answer.complete(SurvivorChecks.votes(status, member, self)),
                    _ -> answer.complete(false)),
            () -> answer.complete(false));
    return answer.thenCompose(
        votes ->
            votes || attempts == 1
                ? CompletableFuture.completedFuture(votes)
                : votes(client, member, self, attempts - 1));
  }

  private static StartException refusal(String why) {
    return new StartException("--force-new-cluster refused: " + why);
  }
}
