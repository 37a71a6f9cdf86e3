package dev.kelvin.login;

import dev.kelvin.error.ApiError;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Makes tokens on a thread of its own, for each user in turn, and at most a thousand a second. So
 * the answers to a crowd of logins leave room for other requests on the event loops, and no token
 * waits for the check of somebody's password.
 */
final class TokenIssuer implements AutoCloseable {
  /** So many tokens are made without a pause. Their answers share the writes to the network. */
  private static final int BATCH = 10;

  /** The shortest time between the beginnings of two batches. */
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(
          1,
          Thread.ofPlatform().name("login-tokens").daemon().factory(),
          new ThreadPoolExecutor.DiscardPolicy());
  private final LoginQueue queue = new LoginQueue(thread, thread);

  // Used only on the thread.
  private long batchEnd = System.nanoTime();
  private int made;

  /**
   * @param token makes the token; returns null if this node has no key that can sign
   */
  void add(String user, Supplier<String> token, Authenticator.Receiver<String> then) {
    var task =
        new LoginQueue.Task() {
          @Override
          public boolean run() {
            awaitTurn();
            var issued = token.get();
            if (issued == null) {
              then.refused(ApiError.VERIFY_ONLY);
            } else {
              then.done(issued);
            }
            return true;
          }

          @Override
          public boolean isAbandoned() {
            return then.gone();
          }

          @Override
          public void expire() {
            then.refused(ApiError.TOO_MANY_REQUESTS);
          }
        };
    if (!queue.add(user, task)) {
      task.expire();
    }
  }

  private void awaitTurn() {
    if (made == BATCH) {
      LockSupport.parkNanos(batchEnd - System.nanoTime());
      made = 0;
    }
    if (made++ == 0) {
      batchEnd = System.nanoTime() + PERIOD_NANOS;
    }
  }

  int waiting() {
    return queue.waiting();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
