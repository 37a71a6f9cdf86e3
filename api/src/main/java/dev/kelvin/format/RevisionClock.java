package dev.kelvin.format;

import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the revision at which a cluster goes on after it has gone back in time. That revision
 * follows the clock, so it is also beyond those of an earlier restore from the same state, of which
 * nothing is left to ask.
 */
@NullMarked
public final class RevisionClock {
  /** More than a cluster writes between two backups. */
  public static final long MIN_SKIP = 1_000_000_000;

  private static final long EPOCH_MILLIS = Instant.parse("2025-01-01T00:00:00Z").toEpochMilli();

  /** More than a cluster keeps up for long. */
  private static final long REVISIONS_PER_MILLI = 200;

  private RevisionClock() {}

  /**
   * Returns the revision at which to go on.
   *
   * @param highest the highest revision that is known to have been used
   */
  public static long nextRevision(long highest, long nowMillis) {
    long byClock = (nowMillis - EPOCH_MILLIS) * REVISIONS_PER_MILLI;
    return byClock > highest ? byClock : highest + Math.max(byClock, MIN_SKIP);
  }
}
