package dev.kelvin.bench.report;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The times of many operations in Kelvin beside etcd, and what they come to. */
@NullMarked
public record EverydayReport(List<Timing> rows) implements Report {
  private static final double MAX_TIME_RATIO = 1.1;
  private static final double MAX_FIRST_RATIO = 1.3;
  private static final double MAX_MEAN_CPU_RATIO = 0.5;

  @Override
  public String text() {
    return table().text()
        + summary()
        + "Targets: at most %s × the CPU, no such row, and no first round above %s × (%d are).\n"
            .formatted(MAX_MEAN_CPU_RATIO, MAX_FIRST_RATIO, slowFirstRounds());
  }

  @Override
  public String markdown() {
    return table().markdown() + summary();
  }

  @Override
  public Optional<String> svg() {
    var plot = new Plot();
    rows.forEach(row -> plot.add(row.what() + ", time", 1 / row.timeRatio()));
    return Optional.of(plot.svg());
  }

  @Override
  public int missed() {
    return slowRows() + slowFirstRounds() + (meanCpuRatio() > MAX_MEAN_CPU_RATIO ? 1 : 0);
  }

  private Table table() {
    var table =
        new Table(
            "what",
            "etcd, s",
            "Kelvin, s",
            "ratio",
            "etcd, CPU s",
            "Kelvin, CPU s",
            "ratio",
            "first round");
    rows.forEach(row -> table.row(row.cells(row.firstRatio())));
    return table;
  }

  private String summary() {
    return """

        In the geometric mean, Kelvin takes %s × etcd's CPU. It is more than a tenth slower in %d \
        of %d rows.
        """
        .formatted(Table.plain(meanCpuRatio(), 2), slowRows(), rows.size());
  }

  private double meanCpuRatio() {
    return Math.exp(rows.stream().mapToDouble(row -> Math.log(row.cpuRatio())).sum() / rows.size());
  }

  private int slowRows() {
    return (int) rows.stream().filter(row -> row.timeRatio() > MAX_TIME_RATIO).count();
  }

  private int slowFirstRounds() {
    return (int) rows.stream().filter(row -> row.firstRatio() > MAX_FIRST_RATIO).count();
  }
}
