package dev.kelvin.checker.process;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.NullMarked;

/** Waits for a state that no event announces. */
@NullMarked
public final class Poll {
  private static final Duration PAUSE = Duration.ofMillis(10);

  private Poll() {}

  /**
   * Returns as soon as the condition holds.
   *
   * @param what describes the condition, and what was seen instead
   * @throws IllegalStateException if it does not hold in time
   */
  public static void until(Supplier<String> what, Duration limit, Callable<Boolean> condition) {
    try {
      Awaitility.await()
          .pollInSameThread()
          .dontCatchUncaughtExceptions()
          .pollDelay(Duration.ZERO)
          .pollInterval(PAUSE)
          .atMost(limit)
          .until(condition);
    } catch (ConditionTimeoutException e) {
      throw new IllegalStateException("not within " + limit + ": " + what.get(), e);
    }
  }
}
