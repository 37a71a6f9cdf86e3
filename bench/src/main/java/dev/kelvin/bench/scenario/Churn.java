package dev.kelvin.bench.scenario;

import com.google.protobuf.ByteString;
import dev.kelvin.bench.cluster.Cost;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.BulkPuts;
import dev.kelvin.bench.load.Connections;
import dev.kelvin.bench.report.Verdicts;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** Measures short ranges in a store whose keys have changed often. */
public final class Churn {
  private static final int CHANGES = 20_000;
  private static final int DELETED_AT_ONCE = 1000;
  private static final int SERVICES = 20;
  private static final int LISTED_KEYS = 2000;
  private static final int BEHIND = 10_000;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[100]);
  private static final Duration WARM_UP = Duration.ofSeconds(15);
  private static final Duration MEASURE = Duration.ofSeconds(3);

  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      Both systems run three nodes with default options. One client sends one request at a time. \
      A row shows the CPU time of the three nodes together, as the median of alternating rounds. \
      Each pattern has %d s of warm-up.

      Before, %,d keys were created and deleted in the range of the queue, and as many in those of \
      the lock and of the services. The hot key was overwritten as often. Then both stores were \
      compacted.

      - **Queue:** the client adds a key, reads the first one and deletes it.
      - **Lock:** one transaction adds a key and reads the oldest, as clientv3's `Mutex` does. Then \
      the client deletes the key.
      - **Page:** each request names a random revision."""
          .formatted(WARM_UP.toSeconds(), CHANGES);

  private record Pattern(String title, Runnable cycle) {}

  private final LocalCluster cluster;
  private final Connections connections;
  private final KVGrpc.KVBlockingStub kv;
  private final Samples samples;
  private final SplittableRandom random = new SplittableRandom(42);
  private long queued = CHANGES;
  private long revision;

  private Churn(LocalCluster cluster, Connections connections, PrintWriter progress) {
    this.cluster = cluster;
    this.connections = connections;
    kv = KVGrpc.newBlockingStub(connections.get(0));
    samples = new Samples(cluster.title(), progress);
  }

  /**
   * Measures two clusters that are empty and serve requests, and adds the results to {@code
   * verdicts}.
   */
  public static void run(
      LocalCluster etcd, LocalCluster kelvin, int rounds, Verdicts verdicts, PrintWriter progress)
      throws InterruptedException {
    try (var toEtcd = etcd.connect(1);
        var toKelvin = kelvin.connect(1)) {
      var systems =
          List.of(new Churn(etcd, toEtcd, progress), new Churn(kelvin, toKelvin, progress));
      for (var system : systems) {
        system.prepare();
        system.patterns().forEach(pattern -> repeat(pattern, WARM_UP));
      }
      for (int round = 0; round < rounds; round++) {
        for (var system : systems) {
          system.measure();
        }
      }
      systems.getFirst().samples.judge(systems.getLast().samples, verdicts);
    }
  }

  private void prepare() throws InterruptedException {
    for (var prefix : List.of("queue", "lock", "services")) {
      BulkPuts.all(connections, 0, CHANGES, number -> put(prefix, number));
      for (int first = 0; first < CHANGES; first += DELETED_AT_ONCE) {
        kv.deleteRange(
            delete(key(prefix, first)).setRangeEnd(key(prefix, first + DELETED_AT_ONCE)).build());
      }
    }
    BulkPuts.all(connections, 0, SERVICES, number -> put("services", number * CHANGES / SERVICES));
    BulkPuts.all(connections, 0, LISTED_KEYS, number -> put("listed", number));
    for (int i = 0; i < CHANGES; i++) {
      revision = write(put("hot", 0));
    }
    kv.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
    for (int i = 0; i < 2 * BEHIND; i++) {
      revision = write(put("other", i));
    }
  }

  private List<Pattern> patterns() {
    return List.of(
        new Pattern("queue", this::queue),
        new Pattern("lock", this::lock),
        new Pattern("a list of %d services".formatted(SERVICES), () -> read(range("services"))),
        new Pattern(
            "the range of the hot key, one revision behind",
            () -> read(range("hot").setRevision(revision - 1))),
        new Pattern(
            "a page of %d among %,d keys, at least %,d revisions behind"
                .formatted(Pages.KEYS, LISTED_KEYS, BEHIND),
            () ->
                read(
                    range("listed")
                        .setLimit(Pages.KEYS)
                        .setRevision(revision - BEHIND - random.nextInt(BEHIND)))));
  }

  private void queue() {
    write(put("queue", queued++));
    var first = kv.range(range("queue").setLimit(1).build()).getKvs(0).getKey();
    revision = kv.deleteRange(delete(first).build()).getHeader().getRevision();
  }

  private void lock() {
    var claim = put("lock", random.nextLong(Long.MAX_VALUE));
    var txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().setRequestPut(claim);
    txn.addSuccessBuilder()
        .setRequestRange(
            range("lock")
                .setSortTarget(SortTarget.CREATE)
                .setSortOrder(SortOrder.ASCEND)
                .setLimit(1));
    kv.txn(txn.build());
    revision = kv.deleteRange(delete(claim.getKey()).build()).getHeader().getRevision();
  }

  private void read(RangeRequest.Builder range) {
    if (kv.range(range.build()).getKvsCount() == 0) {
      throw new IllegalStateException("no keys in " + range.getKey().toStringUtf8());
    }
  }

  private void measure() throws InterruptedException {
    for (var pattern : patterns()) {
      var cycles = new long[1];
      var cost = Cost.of(cluster, () -> cycles[0] = repeat(pattern, MEASURE));
      samples.atMost(pattern.title + ", server CPU µs", cost.cpuSeconds() * 1e6 / cycles[0], 1, 0);
    }
  }

  /** Returns the number of cycles. */
  private static long repeat(Pattern pattern, Duration time) {
    long cycles = 0;
    for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() < end; cycles++) {
      pattern.cycle.run();
    }
    return cycles;
  }

  private long write(PutRequest.Builder put) {
    return kv.put(put.build()).getHeader().getRevision();
  }

  private static PutRequest.Builder put(String prefix, long number) {
    return PutRequest.newBuilder().setKey(key(prefix, number)).setValue(VALUE);
  }

  private static DeleteRangeRequest.Builder delete(ByteString key) {
    return DeleteRangeRequest.newBuilder().setKey(key);
  }

  private static RangeRequest.Builder range(String prefix) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix + "/"))
        .setRangeEnd(ByteString.copyFromUtf8(prefix + "0"));
  }

  private static ByteString key(String prefix, long number) {
    return ByteString.copyFromUtf8("%s/%016x".formatted(prefix, number));
  }
}
