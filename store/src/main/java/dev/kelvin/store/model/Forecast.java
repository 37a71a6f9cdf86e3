package dev.kelvin.store.model;

import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.journal.CheckedCompares;
import dev.kelvin.request.CompareCosts;
import dev.kelvin.request.Description;
import org.jspecify.annotations.NullMarked;

/**
 * What a write would cost beyond its own bytes, at one state of the store.
 *
 * @param copiedBytes values that puts with {@code ignore_value} write again
 * @param comparedBytes values that compares of single keys read
 * @param compares has no incarnation
 */
@NullMarked
public record Forecast(long copiedBytes, long comparedBytes, CheckedCompares compares) {
  /** For a write that says all that it costs. */
  public static final Forecast NONE = new Forecast(0, 0, CheckedCompares.getDefaultInstance());

  /** Scanning so many keys takes as long as looking one up. */
  public static final int LOOKUP_KEYS = 20;

  /** Returns what reading so many bytes costs, in scanned keys. */
  public static long keysOf(long bytes) {
    return bytes >> 10;
  }

  /** Whether the cost of a write depends on the store. */
  public static boolean isNeeded(Description write) {
    for (var keys : write.keys()) {
      if (keys.copiesValue()
          || (keys.part() instanceof Compare compare
              && (CompareCosts.scans(compare) || CompareCosts.ordersValue(compare)))) {
        return true;
      }
    }
    return false;
  }
}
