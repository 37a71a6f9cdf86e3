package dev.kelvin.runtime;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/** The threads that change a node itself: they found, join, leave or recover a cluster. */
final class AdminTasks implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  private static final int MAX_WAITING = 32;

  /** Runs changes one at a time. They may block. */
  final ExecutorService executor =
      new ThreadPoolExecutor(
          1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING), daemon("kelvin-admin"));

  /** Runs tasks that do not block. */
  final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(daemon("kelvin-admin-timer"));

  private static ThreadFactory daemon(String name) {
    return Thread.ofPlatform().name(name).daemon().factory();
  }

  /** Runs a change, unless too many wait or the node stops. */
  void offer(Runnable change) {
    try {
      executor.execute(change);
    } catch (RejectedExecutionException e) {
      LOG.debug("busy or stopping: the others say it again");
    }
  }

  /** Offers a change after a pause. */
  void offerAfter(Duration pause, Runnable change) {
    timer.schedule(() -> offer(change), pause.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    executor.shutdown();
    timer.shutdownNow();
  }
}
