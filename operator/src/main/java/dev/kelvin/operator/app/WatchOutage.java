package dev.kelvin.operator.app;

import java.time.Duration;
import java.time.Instant;

/**
 * Tells an outage of the watches from a reconnect. The API server ends each watch after some
 * minutes, and the SDK reports the watch as unhealthy until it is connected again. Thread-safe.
 */
final class WatchOutage {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** When the operator stops being ready. At first, it has never watched. */
  private Instant end = Instant.MIN;

  /**
   * @param watches whether the watches work at this moment
   */
  synchronized boolean isReady(boolean watches, Instant now) {
    if (watches) {
      end = Instant.MAX;
    } else if (end.equals(Instant.MAX)) {
      end = now.plus(PATIENCE);
    }
    return now.isBefore(end);
  }
}
