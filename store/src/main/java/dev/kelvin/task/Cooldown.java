package dev.kelvin.task;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** A pause in which something is not done again, as after a failure. Thread-safe. */
@NullMarked
public final class Cooldown {
  private final long nanos;
  private volatile long endNanos = System.nanoTime();

  public Cooldown(int seconds) {
    nanos = TimeUnit.SECONDS.toNanos(seconds);
  }

  public void begin() {
    endNanos = System.nanoTime() + nanos;
  }

  public boolean isOver() {
    return System.nanoTime() - endNanos >= 0;
  }
}
