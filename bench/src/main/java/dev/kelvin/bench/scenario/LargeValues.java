package dev.kelvin.bench.scenario;

import com.google.protobuf.ByteString;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.Load;
import dev.kelvin.bench.load.Op;
import dev.kelvin.bench.load.Proc;
import dev.kelvin.bench.report.Verdicts;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Measures puts of values as large as the objects of Kubernetes. */
public final class LargeValues {
  private static final List<Integer> VALUE_BYTES = List.of(5_000, 50_000, 500_000);
  private static final int KEYS = 1000;
  private static final int KEY_BYTES = 16;
  private static final int CLIENTS = 32;
  private static final int CONNECTIONS = 6;
  private static final int WARM_UP_ROUNDS = 2;

  private static final Duration MEASURE = Duration.ofSeconds(10);

  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      %d clients overwrite %,d keys with random bytes for %d s. Then the store is compacted. Only \
      the bytes to disk include the compaction."""
          .formatted(CLIENTS, KEYS, MEASURE.toSeconds());

  private LargeValues() {}

  /** Measures two clusters that serve requests, and adds the results to {@code verdicts}. */
  public static void run(
      LocalCluster etcd, LocalCluster kelvin, int rounds, Verdicts verdicts, PrintWriter progress) {
    var turns = new AlternatingRounds(etcd, kelvin, rounds, verdicts, progress);
    VALUE_BYTES.forEach(valueBytes -> run(turns, "", valueBytes, CLIENTS));
  }

  /**
   * @param where the beginning of each row
   */
  static void run(AlternatingRounds rounds, String where, int valueBytes, int clients) {
    var what = where + "put of %d kB, ".formatted(valueBytes / 1000);
    rounds.run(
        WARM_UP_ROUNDS, (cluster, samples) -> measure(cluster, what, valueBytes, clients, samples));
  }

  private static void measure(
      LocalCluster cluster, String what, int valueBytes, int clients, Samples samples) {
    var pids = cluster.pids();
    var plan =
        new Load.Plan(
            Op.PUT, KEYS, KEY_BYTES, valueBytes, clients, 0, Duration.ZERO, MEASURE, pids);
    try (var connections = cluster.connect(CONNECTIONS)) {
      long before = Proc.writtenBytes(pids);
      var result = Load.run(plan, connections).requireNoFailure();
      samples.atLeast(what + "per second", result.perSecond(), 1, 0);
      samples.atMost(what + "p99 ms", result.millis(99), 1, 0);
      samples.atMost(what + "server CPU µs", result.serverCpuMicros(), 1, 0);
      compact(KVGrpc.newBlockingStub(connections.get(0)));
      awaitRest(pids);
      double writtenBytes = Proc.writtenBytes(pids) - before;
      samples.shown(what + "kB to each disk", writtenBytes / pids.size() / result.done() / 1000, 0);
    }
  }

  /** Waits for the writes that a round leaves behind, or the other system would pay for them. */
  private static void awaitRest(List<Long> pids) {
    long before;
    do {
      before = Proc.writtenBytes(pids);
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
    } while (Proc.writtenBytes(pids) - before > 1 << 20);
  }

  /** Keeps the store within etcd's space quota. */
  private static void compact(KVGrpc.KVBlockingStub kv) {
    var last = kv.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("last")).build());
    long revision = last.getHeader().getRevision();
    kv.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }
}
