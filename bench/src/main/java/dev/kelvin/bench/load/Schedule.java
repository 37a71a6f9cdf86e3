package dev.kelvin.bench.load;

/**
 * The send times of an open loop with a fixed rate. They depend on the start alone, and not on
 * answers. So if a server stalls, the latency of every request that had to wait includes the wait
 * (no coordinated omission).
 *
 * @param startNanos when request 0 is due, as a time of {@link System#nanoTime}
 * @param perSecond requests per second; must be positive
 */
record Schedule(long startNanos, double perSecond) {
  Schedule {
    if (!(perSecond > 0)) {
      throw new IllegalArgumentException("a rate must be positive, not " + perSecond);
    }
  }

  /** When request {@code i}, from 0, is due. */
  long intended(long i) {
    return startNanos + (long) (i * (1e9 / perSecond));
  }
}
