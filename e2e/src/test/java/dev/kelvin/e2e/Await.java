package dev.kelvin.e2e;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Looks again and again until something is so. */
final class Await {
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private Await() {}

  /**
   * @param what is waited for, in words
   * @return what was seen at last
   * @throws AssertionError when it is not so in time, with what was seen last
   */
  static <T> T until(String what, Duration patience, Supplier<T> look, Predicate<T> enough) {
    long deadline = System.nanoTime() + patience.toNanos();
    while (true) {
      long began = System.nanoTime();
      T seen = look.get();
      if (enough.test(seen)) {
        return seen;
      }
      if (System.nanoTime() > deadline) {
        throw new AssertionError("not within %s: %s; last: %s".formatted(patience, what, seen));
      }
      // A look that starts a program takes the cores from what is waited for.
      LockSupport.parkNanos(
          Math.clamp(3 * (System.nanoTime() - began), MIN_PAUSE_NANOS, MAX_PAUSE_NANOS));
    }
  }
}
