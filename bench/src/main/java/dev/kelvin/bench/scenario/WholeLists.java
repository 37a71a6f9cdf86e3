package dev.kelvin.bench.scenario;

import com.google.protobuf.ByteString;
import dev.kelvin.bench.cluster.Cost;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.BulkPuts;
import dev.kelvin.bench.load.Connections;
import dev.kelvin.bench.load.PacedPuts;
import dev.kelvin.bench.load.Template;
import dev.kelvin.bench.report.Verdicts;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** Measures clients that read all of a million keys: a list in pages, and etcd's mirror. */
public final class WholeLists {
  private static final int KEYS = 1_000_000;
  private static final int VALUE_LENGTH = 100;
  private static final ByteString FROM = key(0);
  private static final ByteString TO = key(KEYS);
  private static final Duration WARM_UP = Duration.ofSeconds(45);

  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      Both systems run three nodes with default options, and have a million keys with values of %d \
      bytes, written in their order.

      - **List:** all pages have the revision of the first. Meanwhile another client overwrites %d \
      of the keys a second. Each system has %d s of this as a warm-up. Then the systems take turns, \
      and a row shows the median of the rounds.
      - **Mirror:** `%s make-mirror` runs once. It puts one key after the other, which takes most of \
      the time. Its destination is the load generator, which only counts the keys. A tenth of the \
      keys is mirrored before, as a warm-up."""
          .formatted(VALUE_LENGTH, Pages.PUTS_PER_SECOND, WARM_UP.toSeconds(), Mirror.PROGRAM);

  private final LocalCluster cluster;
  private final Samples samples;

  private WholeLists(LocalCluster cluster, PrintWriter progress) {
    this.cluster = cluster;
    samples = new Samples(cluster.title(), progress);
  }

  /**
   * Measures two clusters that are empty and serve requests, and adds the results to {@code
   * verdicts}.
   *
   * @param etcdctl the program that mirrors
   */
  public static void run(
      Path etcdctl,
      LocalCluster etcd,
      LocalCluster kelvin,
      int rounds,
      Verdicts verdicts,
      PrintWriter progress)
      throws IOException, InterruptedException {
    var systems = List.of(new WholeLists(etcd, progress), new WholeLists(kelvin, progress));
    for (var system : systems) {
      system.fill();
      system.warmUp();
    }
    for (int round = 0; round < rounds; round++) {
      for (var system : systems) {
        system.list();
      }
    }
    for (var system : systems) {
      system.mirror(etcdctl);
    }
    systems.getFirst().samples.judge(systems.getLast().samples, verdicts);
  }

  private void fill() throws InterruptedException {
    var random = new SplittableRandom(42);
    var value = new byte[VALUE_LENGTH];
    try (var connections = cluster.connect(LocalCluster.NODES)) {
      BulkPuts.all(
          connections,
          0,
          KEYS,
          number -> {
            random.nextBytes(value);
            return PutRequest.newBuilder().setKey(key(number)).setValue(ByteString.copyFrom(value));
          });
    }
  }

  private void warmUp() throws InterruptedException {
    long end = System.nanoTime() + WARM_UP.toNanos();
    try (var reader = cluster.connect(1);
        var others = cluster.connect(LocalCluster.NODES)) {
      PacedPuts.run(
          others,
          Pages.PUTS_PER_SECOND,
          () -> {
            while (System.nanoTime() < end) {
              read(reader, KEYS / 20);
            }
          });
    }
  }

  private void list() throws InterruptedException {
    var what = "%,d keys in pages of %d".formatted(KEYS, Pages.KEYS);
    try (var reader = cluster.connect(1);
        var others = cluster.connect(LocalCluster.NODES)) {
      var puts =
          PacedPuts.run(
              others,
              Pages.PUTS_PER_SECOND,
              () -> {
                var cost = Cost.of(cluster, () -> read(reader, KEYS));
                samples.atMost(what + ", s", cost.seconds(), Pages.TARGET, 1);
              });
      samples.shown("… puts meanwhile, p99 ms", puts.millis(99), 1);
      samples.shown("… failed puts", puts.failed(), 0);
    }
  }

  private void mirror(Path etcdctl) throws IOException, InterruptedException {
    try (var warmUp = new Mirror(etcdctl, cluster, KEYS / 10)) {
      warmUp.run();
    }
    try (var mirror = new Mirror(etcdctl, cluster, KEYS)) {
      var cost = Cost.of(cluster, mirror::run);
      samples.atMost("make-mirror of them, s", cost.seconds(), 1, 1);
      samples.shown("… server CPU s", cost.cpuSeconds(), 1);
    }
  }

  /** Reads the pages with the first keys of the whole list. */
  private static void read(Connections connections, int keys) {
    var remaining = new long[] {KEYS};
    Pages.read(
        connections.get(0),
        FROM,
        TO,
        0,
        keys / Pages.KEYS,
        page -> {
          if (page.getCount() != remaining[0]) {
            throw new IllegalStateException(
                "a page counts %d keys, not %d".formatted(page.getCount(), remaining[0]));
          }
          remaining[0] -= page.getKvsCount();
        });
  }

  private static ByteString key(int number) {
    return ByteString.copyFrom(Template.key(number, PacedPuts.KEY_LENGTH));
  }
}
