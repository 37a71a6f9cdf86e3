package dev.kelvin.operator.facts;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Writes sizes as a spec has them. */
@NullMarked
public final class Sizes {
  private static final List<Map.Entry<String, Long>> UNITS =
      List.of(
          Map.entry("Ti", 1L << 40),
          Map.entry("Gi", 1L << 30),
          Map.entry("G", 1_000_000_000L),
          Map.entry("Mi", 1L << 20),
          Map.entry("M", 1_000_000L),
          Map.entry("Ki", 1L << 10));

  private Sizes() {}

  /** The exact quantity, in the largest unit that divides it. */
  public static String quantity(long bytes) {
    return UNITS.stream()
        .filter(unit -> bytes % unit.getValue() == 0)
        .findFirst()
        .map(unit -> bytes / unit.getValue() + unit.getKey())
        .orElse(Long.toString(bytes));
  }
}
