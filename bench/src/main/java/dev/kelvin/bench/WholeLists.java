package dev.kelvin.bench;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** Measures clients that read all of a million keys: a list in pages, and etcd's mirror. */
final class WholeLists {
  private static final int KEYS = 1_000_000;
  private static final int VALUE_LENGTH = 100;
  private static final ByteString FROM = key(0);
  private static final ByteString TO = key(KEYS);

  /** What the page of a run says about the measurement. */
  static final String DESCRIPTION =
      """
      Both systems run three nodes with default options, and have a million keys with values of %d \
      bytes, written in their order. One system is measured after the other, once.

      - **List:** all pages have the revision of the first. Meanwhile another client overwrites %d \
      of the keys a second.
      - **Mirror:** `%s make-mirror` puts one key after the other, which takes most of the time. Its \
      destination is the load generator, which only counts the keys. A tenth of the keys is \
      mirrored before, as a warm-up."""
          .formatted(VALUE_LENGTH, Pages.PUTS_PER_SECOND, Mirror.PROGRAM);

  private WholeLists() {}

  /**
   * Measures a cluster that is empty and serves requests.
   *
   * @param etcdctl the program that mirrors
   */
  static Samples measure(LocalCluster cluster, Path etcdctl, PrintWriter progress)
      throws IOException, InterruptedException {
    var samples = new Samples(cluster.title(), progress);
    var random = new SplittableRandom(42);
    var value = new byte[VALUE_LENGTH];
    try (var connections = cluster.connect(LocalCluster.NODES);
        var others = cluster.connect(LocalCluster.NODES)) {
      BulkPuts.all(
          connections,
          0,
          KEYS,
          number -> {
            random.nextBytes(value);
            return PutRequest.newBuilder().setKey(key(number)).setValue(ByteString.copyFrom(value));
          });
      var what = "%,d keys in pages of %d".formatted(KEYS, Pages.KEYS);
      var puts =
          PacedPuts.run(
              others,
              Pages.PUTS_PER_SECOND,
              () -> {
                var cost = Cost.of(cluster, () -> list(connections));
                samples.atMost(what + ", s", cost.seconds(), Pages.TARGET, 1);
              });
      samples.shown("… puts meanwhile, p99 ms", puts.millis(99), 1);
      samples.shown("… failed puts", puts.failed(), 0);
    }
    try (var warmUp = new Mirror(etcdctl, cluster, KEYS / 10)) {
      warmUp.run();
    }
    try (var mirror = new Mirror(etcdctl, cluster, KEYS)) {
      var cost = Cost.of(cluster, mirror::run);
      samples.atMost("make-mirror of them, s", cost.seconds(), 1, 1);
      samples.shown("… server CPU s", cost.cpuSeconds(), 1);
    }
    return samples;
  }

  private static void list(Connections connections) {
    var remaining = new long[] {KEYS};
    Pages.read(
        connections.get(0),
        FROM,
        TO,
        0,
        KEYS / Pages.KEYS,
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
