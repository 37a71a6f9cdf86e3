package dev.kelvin.owner;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Holds a total to a rate. A second's worth can be used at once. More than that is a debt, which
 * must be waited out. Not thread-safe.
 */
@NullMarked
public final class RateLimit {
  private final LongSupplier clock;

  /** What may be used at once, as of {@link #seenNanos}. */
  private double balanceBytes;

  private long seenNanos;
  private long seenTotalBytes;
  private long seenRate;

  public RateLimit(LongSupplier clock) {
    this.clock = clock;
  }

  /**
   * Returns for how many seconds nothing more may be used; 0 if it may now.
   *
   * @param rate bytes a second; 0 for no limit
   * @param pendingBytes what will be added to the total soon
   */
  public long waitSeconds(long rate, long totalBytes, long pendingBytes, long maxDebtBytes) {
    long nowNanos = clock.getAsLong();
    double earnedBytes =
        (nowNanos - seenNanos) / 1e9 * rate - Math.max(0, totalBytes - seenTotalBytes);
    balanceBytes =
        rate == seenRate
            ? Math.clamp(balanceBytes + earnedBytes, -((double) rate + maxDebtBytes), (double) rate)
            : rate;
    seenNanos = nowNanos;
    seenTotalBytes = totalBytes;
    seenRate = rate;
    double missingBytes = pendingBytes - balanceBytes;
    return rate == 0 || missingBytes < 0 ? 0 : (long) (missingBytes / rate) + 1;
  }
}
