package dev.kelvin.log;

import java.security.SecureRandom;
import java.util.function.LongSupplier;

/**
 * The settings of a {@link DurableLog}.
 *
 * @param segmentBytes size of a segment file; an entry that does not fit gets a larger file
 * @param cacheBytes limit for the newest entries that are kept in memory, in bytes of {@link
 *     dev.kelvin.raft.Entry#size}
 * @param spareSegments number of dropped segment files that are kept for reuse
 * @param salts returns an unpredictable number for each segment
 */
public record LogConfig(long segmentBytes, long cacheBytes, int spareSegments, LongSupplier salts) {
  public static final LogConfig DEFAULT = new LogConfig(64L << 20, 2L << 20);

  public LogConfig {
    if (segmentBytes < 2 * SegmentHeader.SIZE || segmentBytes > 1L << 36) {
      throw new IllegalArgumentException("segmentBytes " + segmentBytes + " not in 1 KiB..64 GiB");
    }
    if (cacheBytes < 0 || spareSegments < 0) {
      throw new IllegalArgumentException("sizes cannot be negative");
    }
  }

  /** Keeps as many spares as a truncation drops with the default sizes. */
  public LogConfig(long segmentBytes, long cacheBytes) {
    this(segmentBytes, cacheBytes, 3, new SecureRandom()::nextLong);
  }
}
