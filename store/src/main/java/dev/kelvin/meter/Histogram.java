package dev.kelvin.meter;

import java.util.Arrays;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;

/** Counts values in fixed buckets. Thread-safe. Recording takes no lock and allocates nothing. */
public final class Histogram {
  private final double[] bounds;
  private final LongAdder[] counts;
  private final DoubleAdder sum = new DoubleAdder();

  /**
   * The values recorded so far. If another thread records a value at the same time, it may be in
   * the buckets but not yet in the sum.
   *
   * @param bounds inclusive upper bounds of the buckets, ascending. One more bucket has no upper
   *     bound.
   * @param cumulative number of values at or below each bound; the last element is the number of
   *     all values
   */
  public record Snapshot(double[] bounds, long[] cumulative, double sum) {
    /** Leaves out the buckets before that with a bound. */
    public Snapshot from(double bound) {
      int first = Arrays.binarySearch(bounds, bound);
      return new Snapshot(
          Arrays.copyOfRange(bounds, first, bounds.length),
          Arrays.copyOfRange(cumulative, first, cumulative.length),
          sum);
    }

    public long count() {
      return cumulative[cumulative.length - 1];
    }
  }

  /**
   * @param bounds inclusive upper bounds of the buckets, ascending, in the unit of the values
   */
  public Histogram(double... bounds) {
    this.bounds = bounds.clone();
    counts = new LongAdder[bounds.length + 1];
    Arrays.setAll(counts, i -> new LongAdder());
  }

  /** Creates a histogram in which each bound is {@code factor} times the one before. */
  public static Histogram exponential(double first, double factor, int count) {
    var bounds = new double[count];
    double next = first;
    for (int i = 0; i < count; i++) {
      bounds[i] = next;
      next *= factor;
    }
    return new Histogram(bounds);
  }

  public void record(double value) {
    int bucket = 0;
    while (bucket < bounds.length && value > bounds[bucket]) {
      bucket++;
    }
    counts[bucket].increment();
    sum.add(value);
  }

  /** Records the seconds that have passed since {@link System#nanoTime} was {@code begin}. */
  public void recordSince(long begin) {
    record((System.nanoTime() - begin) / 1e9);
  }

  public Snapshot snapshot() {
    var cumulative = new long[counts.length];
    long total = 0;
    for (int i = 0; i < counts.length; i++) {
      total += counts[i].sum();
      cumulative[i] = total;
    }
    return new Snapshot(bounds.clone(), cumulative, sum.sum());
  }
}
