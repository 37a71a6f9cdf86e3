package dev.kelvin.server;

import dev.kelvin.error.ApiError;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ForwardingExchange;
import dev.kelvin.store.model.Outcome;
import java.util.concurrent.RejectedExecutionException;

/**
 * Delays the response to a physical compaction until this node has removed the compacted rows. As
 * in etcd, there is no time limit. The client can set a deadline for its call. If the node stops or
 * loses its member meanwhile, the client gets a timeout, because the history is compacted already.
 */
record PhysicalCompaction(Exchange exchange, Node node, long revision)
    implements ForwardingExchange {
  @Override
  public void done(Outcome outcome) {
    node.member()
        .ifPresentOrElse(
            member -> member.reader().whenRemoved(revision, removed -> answer(removed, outcome)),
            () -> refuse(ApiError.TIMEOUT));
  }

  private void answer(boolean removed, Outcome outcome) {
    try {
      executor()
          .execute(
              () -> {
                if (removed) {
                  exchange.done(outcome);
                } else {
                  refuse(ApiError.TIMEOUT);
                }
              });
    } catch (RejectedExecutionException e) {
      // The executor has stopped, and the client's connection with it.
      return;
    }
  }
}
