package dev.kelvin.task;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Limits a warning whose cause can recur at any rate to one line a minute. Thread-safe. */
public final class RepeatedWarning {
  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final AtomicLong loggedNanos = new AtomicLong(System.nanoTime() - INTERVAL_NANOS);

  /** Whether the caller should log the warning now. */
  public boolean due() {
    long last = loggedNanos.get();
    long now = System.nanoTime();
    return now - last >= INTERVAL_NANOS && loggedNanos.compareAndSet(last, now);
  }
}
