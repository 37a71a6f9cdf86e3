package dev.kelvin.owner;

import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** The work that one owner has caused on this member, and how long it has waited. Thread-safe. */
@NullMarked
public final class Usage {
  /** Recent work fades by the factor e in this time. */
  private static final double FADE_NANOS = 3e9;

  private final Owner owner;
  private final LongSupplier clock;
  private final LongAdder workNanos = new LongAdder();
  private final LongAdder waitNanos = new LongAdder();
  private final LongAdder readBytes = new LongAdder();
  private final long epochNanos;
  private double recentNanos;
  private long seenWorkNanos;
  private long seenAtNanos;

  Usage(Owner owner, LongSupplier clock, long epochNanos) {
    this.owner = owner;
    this.clock = clock;
    this.epochNanos = epochNanos;
    seenAtNanos = clock.getAsLong();
  }

  public Owner owner() {
    return owner;
  }

  public void charge(long nanos) {
    workNanos.add(nanos);
  }

  void waited(long nanos) {
    waitNanos.add(nanos);
  }

  /** Counts the bytes of a response that has keys. */
  public void read(long bytes) {
    readBytes.add(bytes);
  }

  public long workNanos() {
    return workNanos.sum();
  }

  /** The time that the owner's requests have waited for their turn, added up. */
  public long waitNanos() {
    return waitNanos.sum();
  }

  public long readBytes() {
    return readBytes.sum();
  }

  /**
   * Returns a number that is the lower, the less work the owner has caused in the last seconds. It
   * does not change while the owner is idle, so ranks that were taken at different times compare.
   */
  public synchronized double rank() {
    long nowNanos = clock.getAsLong();
    long work = workNanos.sum();
    double age = Math.max(1, nowNanos - seenAtNanos) / FADE_NANOS;
    // What was charged since the last call counts as spread evenly over that time.
    recentNanos = recentNanos * Math.exp(-age) - (work - seenWorkNanos) * Math.expm1(-age) / age;
    seenWorkNanos = work;
    seenAtNanos = nowNanos;
    return Math.log1p(recentNanos) + (nowNanos - epochNanos) / FADE_NANOS;
  }
}
