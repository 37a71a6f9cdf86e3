package dev.kelvin.task;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * A task that is repeated with a fixed delay. If it fails, the failure is logged and the task runs
 * again next time. An executor alone would stop repeating the task and log nothing.
 */
public final class PeriodicTask implements Runnable {
  private static final Logger LOG = Logger.getLogger("kelvin.task");

  private final String title;
  private final Runnable task;

  /** The last failure, so that the same one is not logged at every run. */
  private String failure = "";

  private PeriodicTask(String title, Runnable task) {
    this.title = title;
    this.task = task;
  }

  /**
   * Starts a task. Its first run is one period from now.
   *
   * @param title the name of the task in the log
   */
  public static ScheduledFuture<?> start(
      ScheduledExecutorService timer, long periodMillis, String title, Runnable task) {
    return timer.scheduleWithFixedDelay(
        new PeriodicTask(title, task), periodMillis, periodMillis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void run() {
    try {
      task.run();
      failure = "";
    } catch (RuntimeException e) {
      if (!e.toString().equals(failure)) {
        failure = e.toString();
        LOG.errorf(e, "%s failed; it is tried again", title);
      }
    }
  }
}
