package dev.kelvin.e2e;

import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/** Looks again and again until something is so. */
final class Await {
  /** A look that starts a program takes the cores from what is waited for. */
  private static final Duration PAUSE = Duration.ofMillis(500);

  private Await() {}

  /**
   * @param what is waited for, in words
   * @return what was seen at last
   * @throws org.awaitility.core.ConditionTimeoutException when it is not so in time, with what was
   *     seen last
   */
  static <T> T until(String what, Duration patience, Supplier<T> look, Predicate<T> enough) {
    return Awaitility.await(what)
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .pollDelay(Duration.ZERO)
        .pollInterval(PAUSE)
        .atMost(patience)
        .until(look::get, enough);
  }
}
