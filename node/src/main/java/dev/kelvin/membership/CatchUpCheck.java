package dev.kelvin.membership;

import dev.kelvin.replica.Replica;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Finds out whether this node has applied everything that the cluster had acknowledged. The node's
 * own status cannot show this, because the node may not know the leader's latest commits.
 */
public final class CatchUpCheck {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Replica replica;
  private final Runnable whenCaughtUp;
  private final AtomicBoolean asking = new AtomicBoolean();

  /** When this node was last known to have caught up, as {@link System#nanoTime}; 0 for never. */
  private volatile long caughtUp;

  /**
   * @param whenCaughtUp called on any thread when this node has caught up for the first time; must
   *     not block
   */
  public CatchUpCheck(Replica replica, Runnable whenCaughtUp) {
    this.replica = replica;
    this.whenCaughtUp = whenCaughtUp;
  }

  /** Milliseconds since this node was last known to have caught up; -1 if it never was. */
  public long caughtUpAgoMillis() {
    long at = caughtUp;
    return at == 0 ? -1 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - at);
  }

  /** Starts a linearizable read, unless the last one is recent or under way. */
  public void check() {
    boolean due = caughtUp == 0 || System.nanoTime() - caughtUp >= PERIOD_NANOS;
    if (!due || replica.status().leader() == 0 || !asking.compareAndSet(false, true)) {
      return;
    }
    long asked = System.nanoTime();
    replica.barrier(
        Runnable::run,
        new Replica.Barrier() {
          @Override
          public void reached() {
            boolean first = caughtUp == 0;
            caughtUp = asked;
            asking.set(false);
            if (first) {
              whenCaughtUp.run();
            }
          }

          @Override
          public void failed(Replica.Failure failure) {
            asking.set(false);
          }
        });
  }
}
