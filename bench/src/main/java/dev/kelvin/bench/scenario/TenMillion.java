package dev.kelvin.bench.scenario;

import com.google.protobuf.ByteString;
import dev.kelvin.bench.cluster.Cost;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.BulkPuts;
import dev.kelvin.bench.load.Proc;
import dev.kelvin.bench.load.Template;
import dev.kelvin.bench.report.Verdicts;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.SnapshotRequest;
import io.grpc.StatusRuntimeException;
import java.io.PrintWriter;
import java.util.Collections;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * Measures what ten million keys cost: to write them, to list them in pages, to save them in a
 * snapshot, and to restart a node that has them. The first million is measured before the others
 * are written, to compare the cost of a key.
 */
public final class TenMillion {
  private static final int KEYS = 10_000_000;
  private static final int FEWER_KEYS = 1_000_000;
  private static final int KEY_LENGTH = 24;
  private static final int VALUE_LENGTH = 100;
  private static final int CONNECTIONS = 6;
  private static final int QUIET_LIMIT_SECONDS = 300;

  /** A key may cost no more than among a million. Two measurements of equal costs can differ. */
  private static final double LIMIT = 1.1;

  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      Both systems run three nodes with default options, one system after the other. etcd has a \
      larger space quota. The keys are written in their order, by transactions. The first million \
      is measured before the others are written. Pages are read when the nodes have finished the \
      work that the writes left behind.""";

  /**
   * What a number of keys costs.
   *
   * @param mib the highest memory of the largest node until the snapshot was complete
   */
  private record Costs(
      double writeSeconds,
      double pageMillis,
      double snapshotSeconds,
      double restartSeconds,
      double mib) {}

  /** The costs on one system. */
  public record Result(Costs ofFewer, Costs ofAll) {
    private static final Costs UNKNOWN =
        new Costs(Double.NaN, Double.NaN, Double.NaN, Double.NaN, Double.NaN);

    /** The result of a system that cannot have so many keys. */
    private static final Result NONE = new Result(UNKNOWN, UNKNOWN);
  }

  private final LocalCluster cluster;
  private final PrintWriter progress;
  private final SplittableRandom random = new SplittableRandom(42);
  private int written;
  private double writeSeconds;

  private TenMillion(LocalCluster cluster, PrintWriter progress) {
    this.cluster = cluster;
    this.progress = progress;
  }

  /** Measures a cluster that is empty and serves requests. */
  public static Result measure(LocalCluster cluster, PrintWriter progress)
      throws InterruptedException {
    var measurement = new TenMillion(cluster, progress);
    try {
      return new Result(measurement.costs(FEWER_KEYS), measurement.costs(KEYS));
    } catch (IllegalStateException | StatusRuntimeException e) {
      // The numbers of the other system still count.
      progress.printf("%s: %s%n", cluster.title(), e.getMessage());
      progress.flush();
      return Result.NONE;
    }
  }

  /** Writes keys until there are as many as given, and measures what they cost. */
  private Costs costs(int keys) throws InterruptedException {
    progress.printf("%s: writing %,d keys%n", cluster.title(), keys - written);
    progress.flush();
    Proc.resetPeaks(cluster.pids());
    writeSeconds += Cost.of(cluster, () -> write(keys)).seconds();
    awaitQuiet();
    double pageMillis = Pages.millis(cluster, KEY_LENGTH, keys, 0);
    double snapshotSeconds = Cost.of(cluster, this::save).seconds();
    double mib = Collections.max(Proc.peakBytes(cluster.pids())) / 1048576.0;
    double restartSeconds = cluster.restartFollower().took().toMillis() / 1e3;
    var costs = new Costs(writeSeconds, pageMillis, snapshotSeconds, restartSeconds, mib);
    progress.printf("%s: %s%n", cluster.title(), costs);
    progress.flush();
    return costs;
  }

  private void write(int keys) throws InterruptedException {
    var value = new byte[VALUE_LENGTH];
    try (var connections = cluster.connect(CONNECTIONS)) {
      BulkPuts.all(
          connections,
          written,
          keys,
          number -> {
            random.nextBytes(value);
            return PutRequest.newBuilder()
                .setKey(ByteString.copyFrom(Template.key(number, KEY_LENGTH)))
                .setValue(ByteString.copyFrom(value));
          });
    }
    written = keys;
  }

  /** Waits until the nodes take less than a quarter of a core. */
  private void awaitQuiet() throws InterruptedException {
    for (int second = 0; second < QUIET_LIMIT_SECONDS; second++) {
      if (Cost.of(cluster, () -> TimeUnit.SECONDS.sleep(1)).cpuSeconds() < 0.25) {
        return;
      }
    }
    throw new IllegalStateException("still busy " + QUIET_LIMIT_SECONDS + " s after the writes");
  }

  private void save() {
    try (var connections = cluster.connect(1)) {
      MaintenanceGrpc.newBlockingStub(connections.get(0))
          .snapshot(SnapshotRequest.getDefaultInstance())
          .forEachRemaining(_ -> {});
    }
  }

  /** Adds the results of both systems to {@code verdicts}. */
  public static void judge(Result etcd, Result kelvin, Verdicts verdicts) {
    var keys = "%,d keys of %d bytes".formatted(KEYS, VALUE_LENGTH);
    add(verdicts, keys + " written, s", etcd, kelvin, Costs::writeSeconds);
    verdicts.shown(keys + ", a page of 500, ms", etcd.ofAll.pageMillis, kelvin.ofAll.pageMillis, 2);
    verdicts.under(
        "… in times of a page among a million",
        etcd.ofAll.pageMillis / etcd.ofFewer.pageMillis,
        kelvin.ofAll.pageMillis / kelvin.ofFewer.pageMillis,
        LIMIT,
        2);
    add(verdicts, keys + ", a snapshot, s", etcd, kelvin, Costs::snapshotSeconds);
    add(verdicts, keys + ", restart to serving, s", etcd, kelvin, Costs::restartSeconds);
    add(verdicts, keys + ", memory of the largest node, MiB", etcd, kelvin, Costs::mib);
  }

  /** Adds a cost of all keys, and that of one key beside the same among a million. */
  private static void add(
      Verdicts verdicts, String what, Result etcd, Result kelvin, ToDoubleFunction<Costs> cost) {
    verdicts.shown(what, cost.applyAsDouble(etcd.ofAll), cost.applyAsDouble(kelvin.ofAll), 1);
    verdicts.under(
        "… for each key, in times of that among a million",
        growth(etcd, cost),
        growth(kelvin, cost),
        LIMIT,
        2);
  }

  private static double growth(Result result, ToDoubleFunction<Costs> cost) {
    return cost.applyAsDouble(result.ofAll)
        / cost.applyAsDouble(result.ofFewer)
        * FEWER_KEYS
        / KEYS;
  }
}
