package dev.kelvin.bench.load;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a given time of {@link System#nanoTime}. */
public final class Pause {
  private Pause() {}

  public static void until(long nanoTime) {
    until(nanoTime, () -> true);
  }

  /**
   * Waits until the given time. It ends earlier if the thread is unparked and {@code wanted} is
   * false.
   */
  static void until(long nanoTime, BooleanSupplier wanted) {
    for (long left = nanoTime - System.nanoTime();
        left > 0 && wanted.getAsBoolean();
        left = nanoTime - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }
}
