package dev.kelvin.bench.scenario;

import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.cluster.Programs;
import dev.kelvin.bench.report.Verdicts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;

/**
 * Runs etcd's own load generator, {@code benchmark}, on both systems in alternating rounds. Users
 * of etcd know its numbers.
 */
public final class EtcdBenchmark {
  public static final String PROGRAM = "benchmark";

  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      etcd's `tools/%s` runs 1,000 clients on 100 connections, with values of 256 bytes. \
      `watch-latency` has 100 streams and 500 puts a second."""
          .formatted(PROGRAM);

  private static final Pattern PER_SECOND = Pattern.compile("Requests/sec:\\s+([0-9.]+)");
  private static final Pattern P99 = Pattern.compile("\\s99% in ([0-9.]+) secs");

  /** The arguments of {@code benchmark}. The sizes are those in etcd's documentation. */
  private enum Workload {
    PUT("put", "put --sequential-keys --key-size=8 --val-size=256 --total=100000"),
    RANGE("range", "range key --consistency=l --total=100000"),
    SERIALIZABLE_RANGE("serializable range", "range key --consistency=s --total=100000"),
    TXN_MIXED(
        "txn-mixed",
        "txn-mixed --key-space-size=10000 --limit=10 --key-size=8 --val-size=256 --total=50000"),
    LEASE_KEEPALIVE("lease-keepalive", "lease-keepalive --total=100000"),
    WATCH_LATENCY(
        "watch-latency", "watch-latency --streams=100 --put-rate=500 --put-total=2000", 100, 100);

    final String title;
    final List<String> arguments = new ArrayList<>();

    Workload(String title, String arguments) {
      this(title, arguments, 100, 1000);
    }

    Workload(String title, String arguments, int connections, int clients) {
      this.title = title;
      Collections.addAll(this.arguments, "--conns=" + connections, "--clients=" + clients);
      Collections.addAll(this.arguments, arguments.split(" "));
    }
  }

  /**
   * The result of a run. If {@code benchmark} reports two results, this has the lower rate and the
   * higher latency.
   */
  record Summary(double perSecond, double p99Millis) {
    /** Sorts as the worst of all rounds. */
    private static final Summary FAILED = new Summary(0, Double.NaN);

    /**
     * Parses the output of {@code benchmark}.
     *
     * @throws IllegalStateException if requests failed, or if there is no result
     */
    static Summary parse(String output) {
      var rates = numbers(PER_SECOND, output);
      var latencies = numbers(P99, output);
      if (rates.isEmpty() || latencies.isEmpty() || output.contains("Error distribution")) {
        throw new IllegalStateException("etcd's benchmark did not succeed:\n" + output);
      }
      return new Summary(Collections.min(rates), 1000 * Collections.max(latencies));
    }

    private static List<Double> numbers(Pattern pattern, String text) {
      return pattern.matcher(text).results().map(found -> Double.valueOf(found.group(1))).toList();
    }
  }

  private final Path program;
  private final PrintWriter progress;
  private final Map<Workload, List<Summary>> ofEtcd = new EnumMap<>(Workload.class);
  private final Map<Workload, List<Summary>> ofKelvin = new EnumMap<>(Workload.class);

  private EtcdBenchmark(Path program, PrintWriter progress) {
    this.program = program;
    this.progress = progress;
  }

  /**
   * Measures two clusters that are empty and serve requests, and adds the results to {@code
   * verdicts}.
   */
  public static void run(
      Path program,
      LocalCluster etcd,
      LocalCluster kelvin,
      int rounds,
      Verdicts verdicts,
      PrintWriter progress)
      throws InterruptedException {
    var benchmark = new EtcdBenchmark(program, progress);
    // The first round is the warm-up.
    for (int round = 0; round <= rounds; round++) {
      for (var workload : Workload.values()) {
        benchmark.measure(round, workload, etcd, benchmark.ofEtcd);
        benchmark.measure(round, workload, kelvin, benchmark.ofKelvin);
      }
    }
    for (var workload : Workload.values()) {
      benchmark.judge(workload, verdicts);
    }
  }

  private void measure(
      int round, Workload workload, LocalCluster cluster, Map<Workload, List<Summary>> summaries)
      throws InterruptedException {
    var summary = Summary.FAILED;
    try {
      summary = Summary.parse(output(workload, cluster));
    } catch (IllegalStateException e) {
      // The other numbers still count.
      progress.printf("%s: %s%n", cluster.title(), e.getMessage());
    }
    progress.printf(
        "round %d  %-6s benchmark %s: %.0f/s  p99 %.2f ms%n",
        round, cluster.title(), workload.title, summary.perSecond, summary.p99Millis);
    progress.flush();
    if (round > 0) {
      summaries.computeIfAbsent(workload, _ -> new ArrayList<>()).add(summary);
    }
  }

  private String output(Workload workload, LocalCluster cluster) throws InterruptedException {
    var command = new ArrayList<String>();
    command.add(program.toString());
    command.add("--endpoints=" + String.join(",", cluster.endpoints()));
    command.addAll(cluster.security().clientOptions());
    command.addAll(workload.arguments);
    try {
      // The error stream contains only a progress bar.
      var process =
          Programs.start(
              new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD));
      var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      process.waitFor();
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void judge(Workload workload, Verdicts verdicts) {
    var what = "benchmark " + workload.title + ", ";
    if (workload != Workload.WATCH_LATENCY) {
      verdicts.atLeast(
          what + "per second",
          median(ofEtcd, workload, Summary::perSecond),
          median(ofKelvin, workload, Summary::perSecond),
          1,
          0);
    }
    verdicts.atMost(
        what + "p99 ms",
        median(ofEtcd, workload, Summary::p99Millis),
        median(ofKelvin, workload, Summary::p99Millis),
        1,
        2);
  }

  private static double median(
      Map<Workload, List<Summary>> summaries, Workload workload, ToDoubleFunction<Summary> number) {
    return Rounds.median(summaries.get(workload).stream().mapToDouble(number).toArray());
  }
}
