package dev.kelvin.bench.operation;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/**
 * How much a run does.
 *
 * @param rounds those that count; a first round precedes them
 * @param scale the share of the full data and work, up to 1
 * @param rows is found in the names of the rows that run
 */
public record Workload(int rounds, double scale, Pattern rows) {
  /** Shrinks an amount, but not to nothing. */
  public int scaled(int amount) {
    return Math.max(1, (int) Math.round(amount * scale));
  }

  /** The names of the rows that run. */
  public List<String> chosen(Collection<String> names) {
    var chosen = names.stream().filter(rows.asPredicate()).toList();
    if (chosen.isEmpty()) {
      throw new IllegalStateException("--rows matches none of these:\n" + String.join("\n", names));
    }
    return chosen;
  }
}
