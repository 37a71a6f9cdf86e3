package dev.kelvin.group;

import dev.kelvin.auth.Principal;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.Store;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Journals;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/**
 * Raises the cluster to the newest format, on the leader, once all members read that. It takes a
 * log entry, so that all members change at the same position.
 */
@NullMarked
final class FormatUpgrade {
  static final long PERIOD_MILLIS = 250;

  private static final Logger LOG = Logger.getLogger("kelvin.member");
  private static final int FORMAT = Feature.NEWEST_CLUSTER_FORMAT;

  private final Replica replica;
  private final Store store;
  private Future<?> proposal = CompletableFuture.completedFuture(true);

  FormatUpgrade(Replica replica, Store store) {
    this.replica = replica;
    this.store = store;
  }

  void step() {
    if (Journals.clusterFormat(store.journal()) < FORMAT
        && !Journals.isCopy(store.journal())
        && proposal.isDone()
        && replica.status().role() == RaftStatus.Role.LEADER
        && CommandCodec.refusal(Feature.commandVersionOf(FORMAT), store.cluster()) == null) {
      var request = SwitchFormatRequest.newBuilder().setClusterFormat(FORMAT).build();
      proposal =
          OwnProposals.propose(replica, CommandKind.FORMAT, Principal.NOBODY, request)
              .thenAccept(
                  refusal ->
                      refusal.ifPresentOrElse(
                          why -> LOG.debugf("the data is not upgraded yet: %s", why.text()),
                          () -> LOG.info("the data is upgraded")));
    }
  }
}
