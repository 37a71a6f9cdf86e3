package dev.kelvin.bench.scenario;

import com.google.protobuf.ByteString;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.Load;
import dev.kelvin.bench.load.Op;
import dev.kelvin.bench.report.Verdicts;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;

/** Measures puts of values as large as the objects of Kubernetes. */
public final class LargeValues {
  private static final List<Integer> VALUE_BYTES = List.of(5_000, 50_000, 500_000);
  private static final int KEYS = 1000;
  private static final int KEY_BYTES = 16;
  private static final int CLIENTS = 32;
  private static final int CONNECTIONS = 6;
  private static final int WARM_UP_ROUNDS = 3;
  private static final Duration WARM_UP = Duration.ofSeconds(2);
  private static final Duration MEASURE = Duration.ofSeconds(10);

  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      Both systems run three nodes. %d clients overwrite %,d keys for %d s. Then the store is \
      compacted, which is not measured. The systems take turns, and a row shows the median of the \
      rounds. %d rounds of warm-up come first."""
          .formatted(CLIENTS, KEYS, MEASURE.toSeconds(), WARM_UP_ROUNDS);

  private LargeValues() {}

  /** Measures two clusters that serve requests, and adds the results to {@code verdicts}. */
  public static void run(
      LocalCluster etcd, LocalCluster kelvin, int rounds, Verdicts verdicts, PrintWriter progress) {
    var ofEtcd = new Samples(etcd.title(), progress);
    var ofKelvin = new Samples(kelvin.title(), progress);
    for (int valueBytes : VALUE_BYTES) {
      for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
        ofEtcd.warmUp(round < 0);
        ofKelvin.warmUp(round < 0);
        measure(etcd, valueBytes, ofEtcd);
        measure(kelvin, valueBytes, ofKelvin);
      }
    }
    ofEtcd.judge(ofKelvin, verdicts);
  }

  private static void measure(LocalCluster cluster, int valueBytes, Samples samples) {
    var plan =
        new Load.Plan(
            Op.PUT, KEYS, KEY_BYTES, valueBytes, CLIENTS, 0, WARM_UP, MEASURE, cluster.pids());
    try (var connections = cluster.connect(CONNECTIONS)) {
      var result = Load.run(plan, connections);
      var what = "put of %d kB, ".formatted(valueBytes / 1000);
      samples.atLeast(what + "per second", result.perSecond(), 1, 0);
      samples.atMost(what + "server CPU µs", result.serverCpuMicros(), 1, 0);
      samples.shown(what + "failed", result.failed() + result.unanswered(), 0);
      compact(KVGrpc.newBlockingStub(connections.get(0)));
    }
  }

  /** Keeps the store within etcd's space quota. */
  private static void compact(KVGrpc.KVBlockingStub kv) {
    var last = kv.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("last")).build());
    long revision = last.getHeader().getRevision();
    kv.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }
}
