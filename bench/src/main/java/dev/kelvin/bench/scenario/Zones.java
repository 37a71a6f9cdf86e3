package dev.kelvin.bench.scenario;

import dev.kelvin.bench.cluster.Delays;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.Load;
import dev.kelvin.bench.load.LoadResult;
import dev.kelvin.bench.load.Op;
import dev.kelvin.bench.report.Verdicts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Measures clusters whose nodes are far from each other, or have slow disks. */
@NullMarked
public final class Zones {
  private static final Delays NEAR = new Delays(2, 0);

  /** Each of these needs a pair of clusters. */
  public static final List<Delays> DELAYS = List.of(new Delays(20, 0), NEAR, new Delays(2, 5));

  private static final int KEYS = 1000;
  private static final int KEY_BYTES = 16;
  private static final int VALUE_BYTES = 128;
  private static final int CLIENTS = 32;
  private static final int MAX_PAUSE_MILLIS = 50;
  private static final int LARGE_VALUE_BYTES = 20_000;
  private static final int BUSY_CLIENTS = 64;
  private static final int CONNECTIONS = 6;
  private static final Duration MEASURE = Duration.ofSeconds(5);

  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      Each row begins with the round trip that proxies add between the nodes. Clients have no \
      delay. *fsync* is the time that `%s` adds to each sync. %d clients put or get %d bytes, and \
      pause for up to %d ms after each answer. The puts of %d kB come from %d clients that do not \
      pause."""
          .formatted(
              Delays.TRACER,
              CLIENTS,
              VALUE_BYTES,
              MAX_PAUSE_MILLIS,
              LARGE_VALUE_BYTES / 1000,
              BUSY_CLIENTS);

  private Zones() {}

  /** Measures two clusters that have these delays, and adds the results to {@code verdicts}. */
  public static void run(
      Delays delays,
      LocalCluster etcd,
      LocalCluster kelvin,
      Comparison.Settings settings,
      Verdicts verdicts,
      PrintWriter progress) {
    for (var cluster : List.of(etcd, kelvin)) {
      for (var op : List.of(Op.FILL, Op.PUT, Op.GET)) {
        load(cluster, op, settings.clients(), settings.firstWarmUp());
      }
    }
    var rounds = new AlternatingRounds(etcd, kelvin, settings.rounds(), verdicts, progress);
    var where = delays.title() + ": ";
    rounds.run(
        0,
        (cluster, samples) -> {
          for (var op : List.of(Op.PUT, Op.GET)) {
            var result = load(cluster, op, CLIENTS, MEASURE);
            var what = where + op.name().toLowerCase(Locale.ROOT);
            samples.atMost(what + ", p50 ms", result.millis(50), 1, 1);
            samples.atMost(what + ", p99 ms", result.millis(99), 1, 1);
          }
        });
    if (delays.equals(NEAR)) {
      LargeValues.run(rounds, where, LARGE_VALUE_BYTES, BUSY_CLIENTS);
    }
  }

  private static LoadResult load(LocalCluster cluster, Op op, int clients, Duration time) {
    var plan =
        new Load.Plan(
            op,
            KEYS,
            KEY_BYTES,
            VALUE_BYTES,
            clients,
            0,
            Duration.ofMillis(500),
            time,
            cluster.pids());
    try (var connections = cluster.connect(CONNECTIONS)) {
      return Load.run(plan, connections, MAX_PAUSE_MILLIS).requireNoFailure();
    }
  }
}
