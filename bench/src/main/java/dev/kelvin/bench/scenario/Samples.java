package dev.kelvin.bench.scenario;

import dev.kelvin.bench.report.Table;
import dev.kelvin.bench.report.Verdicts;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The numbers of one system, by row of the table. A row shows the median of its numbers. */
final class Samples {
  /** Adds a row to a table. */
  private interface Verdict {
    void add(Verdicts verdicts, double etcd, double kelvin);
  }

  private record Row(Verdict verdict, List<Double> numbers) {
    double median() {
      return Rounds.median(numbers.stream().mapToDouble(Double::doubleValue).toArray());
    }
  }

  private final Map<String, Row> rows = new LinkedHashMap<>();
  private final String system;
  private final PrintWriter progress;
  private boolean warmUp;

  Samples(String system, PrintWriter progress) {
    this.system = system;
    this.progress = progress;
  }

  /** Adds a number to a row that {@link Verdicts#atMost} judges. */
  void atMost(String what, double number, double factor, int digits) {
    add(what, number, (to, etcd, kelvin) -> to.atMost(what, etcd, kelvin, factor, digits));
  }

  /** Adds a number to a row that {@link Verdicts#atLeast} judges. */
  void atLeast(String what, double number, double factor, int digits) {
    add(what, number, (to, etcd, kelvin) -> to.atLeast(what, etcd, kelvin, factor, digits));
  }

  /** Adds a number to a row without a target. */
  void shown(String what, double number, int digits) {
    add(what, number, (to, etcd, kelvin) -> to.shown(what, etcd, kelvin, digits));
  }

  private void add(String what, double number, Verdict verdict) {
    if (!warmUp) {
      rows.computeIfAbsent(what, _ -> new Row(verdict, new ArrayList<>())).numbers.add(number);
    }
    var kind = warmUp ? " (warm-up)" : "";
    progress.printf("%-6s %s: %s%s%n", system, what, Table.plain(number, 2), kind);
    progress.flush();
  }

  /** The numbers of a warm-up are shown as progress, and are in no row. */
  void warmUp(boolean on) {
    warmUp = on;
  }

  /** Adds the rows to {@code verdicts}. These samples are etcd's. */
  void judge(Samples kelvin, Verdicts verdicts) {
    rows.forEach(
        (what, row) -> row.verdict.add(verdicts, row.median(), kelvin.rows.get(what).median()));
  }
}
