package dev.kelvin.server.cache;

import dev.kelvin.runtime.Node;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Adds waiting nodes to the cluster for JOIN requests, a few at a time, and logs refusals. May be
 * used by any thread.
 */
final class NodeInviter {
  private static final Logger LOG = Logger.getLogger(NodeInviter.class);

  /** Maximum number of invitations at a time. Each one polls the node that it invites. */
  private static final int MOST = 8;

  /** Maximum number of refusals logged per minute, so that clients cannot fill the log. */
  private static final int TOLD = 10;

  private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

  /** Maximum length of a name or an address in the log, in characters. */
  private static final int SHOWN = 100;

  private final Node node;
  private final AtomicInteger underWay = new AtomicInteger();
  private long minuteBegan = System.nanoTime();
  private int refused;

  NodeInviter(Node node) {
    this.node = node;
  }

  /**
   * @param joined called on any thread, with true if the node is a member now
   */
  void join(String name, String address, Consumer<Boolean> joined) {
    if (underWay.incrementAndGet() > MOST) {
      underWay.decrementAndGet();
      say(name, address, MOST + " are under way");
      joined.accept(false);
      return;
    }
    node.invite(
        name,
        address,
        refusal -> {
          underWay.decrementAndGet();
          refusal.ifPresent(why -> say(name, address, why.text()));
          joined.accept(refusal.isEmpty());
        });
  }

  private synchronized void say(String name, String address, String why) {
    long now = System.nanoTime();
    if (now - minuteBegan > MINUTE) {
      if (refused > TOLD) {
        LOG.warnf("%d further JOINs were refused", refused - TOLD);
      }
      minuteBegan = now;
      refused = 0;
    }
    if (refused++ < TOLD) {
      LOG.warnf("JOIN of %s at %s refused: %s", shown(name), shown(address), why);
    }
  }

  /** Shortens a client's text and replaces control characters, so that it stays on one log line. */
  private static String shown(String text) {
    var start = text.length() > SHOWN ? text.substring(0, SHOWN) + "..." : text;
    return '"' + start.replaceAll("\\p{Cntrl}", "?") + '"';
  }
}
