package dev.kelvin.request;

import dev.kelvin.proto.etcdserverpb.Compare;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Tells from a compare alone whether it can cost more than the lookup of a key. */
@NullMarked
public final class CompareCosts {
  private CompareCosts() {}

  /** Whether a compare can need all keys of a range. One that no key can meet ends at the first. */
  public static boolean scans(Compare compare) {
    long operand =
        switch (compare.getTarget()) {
          case CREATE -> compare.getCreateRevision();
          case MOD -> compare.getModRevision();
          case VERSION -> compare.getVersion();
          case VALUE, LEASE, UNRECOGNIZED -> Long.MAX_VALUE;
        };
    return !compare.getRangeEnd().isEmpty()
        && switch (compare.getResult()) {
          case EQUAL -> operand > 0;
          case LESS -> operand > 1;
          case NOT_EQUAL, GREATER, UNRECOGNIZED -> true;
        };
  }

  /** Returns the distinct compares of a request that {@link #scans scan}, in its order. */
  public static List<Compare> scanning(Description request) {
    return request.keys().stream()
        .flatMap(
            keys -> keys.part() instanceof Compare compare ? Stream.of(compare) : Stream.empty())
        .filter(CompareCosts::scans)
        .distinct()
        .toList();
  }

  /** Whether a compare reads a value of any length, and not only one as long as its own. */
  public static boolean ordersValue(Compare compare) {
    return readsValue(compare, Integer.MAX_VALUE);
  }

  /**
   * Whether a compare has to read a value. Values of different lengths are not equal.
   *
   * @param valueBytes -1 if it is not known
   */
  public static boolean readsValue(Compare compare, int valueBytes) {
    return compare.getTarget() == Compare.CompareTarget.VALUE
        && (valueBytes < 0
            || valueBytes == compare.getValue().size()
            || (compare.getResult() != Compare.CompareResult.EQUAL
                && compare.getResult() != Compare.CompareResult.NOT_EQUAL));
  }
}
