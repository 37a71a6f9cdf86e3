package dev.kelvin.bench.scenario;

import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.Load;
import dev.kelvin.bench.load.LoadResult;
import dev.kelvin.bench.load.Op;
import dev.kelvin.bench.report.Verdicts;
import java.io.PrintWriter;
import java.time.Duration;

/**
 * Measures puts right after a start of all nodes, when the JVM still compiles. Each round restarts
 * both clusters, one after the other.
 */
final class ColdStart {
  private static final Duration MEASURE = Duration.ofSeconds(30);

  private ColdStart() {}

  /** Measures two clusters that serve requests, and adds the results to {@code verdicts}. */
  static void run(
      Comparison.Settings settings,
      LocalCluster etcd,
      LocalCluster kelvin,
      Verdicts verdicts,
      PrintWriter progress)
      throws InterruptedException {
    var ofEtcd = new Rounds.Medians();
    var ofKelvin = new Rounds.Medians();
    for (int round = 1; round <= settings.rounds(); round++) {
      progress.printf("round %d  puts after a start%n", round);
      progress.flush();
      ofEtcd.add(puts(settings, etcd));
      ofKelvin.add(puts(settings, kelvin));
    }
    var what = "put in the first %d s after a start, ".formatted(MEASURE.toSeconds());
    verdicts.shown(
        what + "server CPU µs",
        ofEtcd.of(LoadResult::serverCpuMicros),
        ofKelvin.of(LoadResult::serverCpuMicros),
        1);
    verdicts.shown(
        what + "per second",
        ofEtcd.of(LoadResult::perSecond),
        ofKelvin.of(LoadResult::perSecond),
        0);
  }

  private static LoadResult puts(Comparison.Settings settings, LocalCluster cluster)
      throws InterruptedException {
    for (var node : cluster.nodes) {
      node.stop();
    }
    for (int i = 0; i < LocalCluster.NODES; i++) {
      cluster.restart(i);
    }
    for (int i = 0; i < LocalCluster.NODES; i++) {
      cluster.awaitServing(i);
    }
    var plan =
        new Load.Plan(
            Op.PUT,
            settings.keys(),
            settings.keyLength(),
            settings.valueLength(),
            settings.clients(),
            0,
            Duration.ZERO,
            MEASURE,
            cluster.pids());
    try (var connections = cluster.connect(settings.connections())) {
      return Load.run(plan, connections);
    }
  }
}
