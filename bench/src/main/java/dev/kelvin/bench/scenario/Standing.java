package dev.kelvin.bench.scenario;

import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.Connections;
import dev.kelvin.bench.load.Watchers;
import dev.kelvin.bench.report.Verdicts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Measures what long-lived watchers and leases cost. The watchers receive the events of puts, in
 * alternating rounds.
 */
public final class Standing {
  private static final int CONNECTIONS = 12;

  /** Paced puts are fewer than the calls of a closed loop, so their warm-up is longer. */
  public static final int FIRST_WARM_UP_FACTOR = 4;

  private static final Duration WARM_UP = Duration.ofSeconds(3);
  private static final Duration MEASURE = Duration.ofSeconds(8);

  private final LocalCluster cluster;
  private final Connections connections;
  private final List<Watchers.Result> rounds = new ArrayList<>();
  private Watchers watchers;
  private double watchersMib;

  private Standing(LocalCluster cluster) {
    this.cluster = cluster;
    this.connections = cluster.connect(CONNECTIONS);
  }

  /**
   * Measures two clusters that are empty and serve requests, and adds the results to {@code
   * verdicts}.
   *
   * @param firstWarmUp the warm-up that a closed loop gets before the first round
   */
  public static void watchers(
      Watchers.Pattern pattern,
      LocalCluster etcd,
      LocalCluster kelvin,
      int rounds,
      Duration firstWarmUp,
      Verdicts verdicts,
      PrintWriter progress)
      throws InterruptedException {
    var first = new Standing(etcd);
    var second = new Standing(kelvin);
    for (var side : List.of(first, second)) {
      progress.printf("%s: making %s%n", side.cluster.title(), pattern.title);
      progress.flush();
      double before = Comparison.largestMib(side.cluster);
      side.watchers = new Watchers(side.connections, pattern);
      side.watchersMib = Comparison.largestMib(side.cluster) - before;
      side.watchers.run(
          firstWarmUp.multipliedBy(FIRST_WARM_UP_FACTOR),
          Duration.ofMillis(1),
          side.cluster.pids());
    }
    for (int round = 1; round <= rounds; round++) {
      for (var side : List.of(first, second)) {
        var result = side.watchers.run(WARM_UP, MEASURE, side.cluster.pids());
        side.rounds.add(result);
        progress.printf(
            "round %d  %-6s delivery p50 %.2f ms  p99 %.2f ms  %.2f cores%n",
            round, side.cluster.title(), result.millis(50), result.millis(99), result.cores());
        progress.flush();
      }
    }
    for (var side : List.of(first, second)) {
      side.watchers.close();
      side.connections.close();
    }
    judge(pattern, first, second, verdicts);
  }

  private static void judge(
      Watchers.Pattern pattern, Standing etcd, Standing kelvin, Verdicts verdicts) {
    verdicts.shown(
        pattern.title + ", MiB more in the largest node", etcd.watchersMib, kelvin.watchersMib, 0);
    var watching = "%s, %,d puts/s: ".formatted(pattern.title, pattern.putsPerSecond);
    verdicts.shown(watching + "delivery p50, ms", etcd.millis(50), kelvin.millis(50), 2);
    verdicts.atMost(watching + "delivery p99, ms", etcd.millis(99), kelvin.millis(99), 0.6, 2);
    verdicts.atMost(
        watching + "server CPU, cores",
        etcd.median(Watchers.Result::cores),
        kelvin.median(Watchers.Result::cores),
        0.6,
        2);
    verdicts.none(watching + "events missing", etcd.missing(), kelvin.missing());
  }

  /** Measures the leases of two clusters, and adds the results to {@code verdicts}. */
  public static void leases(
      LocalCluster etcd, LocalCluster kelvin, Verdicts verdicts, PrintWriter progress)
      throws InterruptedException {
    var ofEtcd = leases(etcd, progress);
    var ofKelvin = leases(kelvin, progress);
    var leases = "%,d leases: ".formatted(Leases.LEASES);
    verdicts.shown(
        leases + "granted per second",
        ofEtcd.granted().perSecond(),
        ofKelvin.granted().perSecond(),
        0);
    verdicts.shown(
        leases + "server CPU µs to grant one",
        ofEtcd.granted().cpuMicros(),
        ofKelvin.granted().cpuMicros(),
        1);
    verdicts.shown(
        leases + "renewed per second",
        ofEtcd.renewed().perSecond(),
        ofKelvin.renewed().perSecond(),
        0);
    verdicts.shown(
        leases + "server CPU µs to renew one",
        ofEtcd.renewed().cpuMicros(),
        ofKelvin.renewed().cpuMicros(),
        1);
    verdicts.shown(leases + "MiB more in the largest node", ofEtcd.mib(), ofKelvin.mib(), 0);
    verdicts.none(leases + "failed", ofEtcd.failed(), ofKelvin.failed());
  }

  private static Leases.Result leases(LocalCluster cluster, PrintWriter progress)
      throws InterruptedException {
    progress.printf("%s: granting and renewing leases%n", cluster.title());
    progress.flush();
    try (var connections = cluster.connect(CONNECTIONS)) {
      return Leases.run(cluster, connections);
    }
  }

  private double millis(double percentile) {
    return median(result -> result.millis(percentile));
  }

  private double missing() {
    return rounds.stream().mapToDouble(Watchers.Result::missing).sum();
  }

  private double median(ToDoubleFunction<Watchers.Result> number) {
    return Rounds.median(rounds.stream().mapToDouble(number).toArray());
  }
}
