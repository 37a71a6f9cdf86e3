package dev.kelvin.app.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.app.ServerTestBase;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import io.grpc.StatusRuntimeException;
import io.quarkus.test.junit.QuarkusTest;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The metrics and the version that the HTTP port serves. */
@QuarkusTest
class MetricsTest extends ServerTestBase {
  @Test
  void versionAndMetricsHaveEtcdsNames() throws Exception {
    assertTrue(text(send("GET", "/version")).contains("\"etcdserver\":\"3.6.7\""));
    var metrics = text(send("GET", "/metrics"));
    for (var line :
        new String[] {
          "etcd_server_has_leader 1",
          "etcd_server_is_leader 1",
          "etcd_server_is_learner 0",
          "# TYPE etcd_server_proposals_committed_total gauge",
          "etcd_server_proposals_committed_total 10000",
          "etcd_server_proposals_applied_total 10000",
          "etcd_mvcc_db_total_size_in_bytes 4096",
          "etcd_debugging_mvcc_watcher_total 0",
          "etcd_debugging_mvcc_slow_watcher_total 0",
          "etcd_debugging_mvcc_watch_stream_total 0",
          "etcd_debugging_mvcc_events_total 0",
          "etcd_server_id{server_id=\"fedcba9876543210\"} 1"
        }) {
      assertTrue(metrics.contains("\n" + line + "\n"), () -> line + " is not in\n" + metrics);
    }
    assertTrue(metrics.contains("\njvm_memory_used_bytes{"), metrics);
  }

  @Test
  void callsAreCountedByMethodAndHowTheyEnd() throws Exception {
    var kv = KVGrpc.newBlockingStub(channel);
    double puts = sample("grpc_server_handled_total", "OK", "Put");
    double failed = sample("grpc_server_handled_total", "InvalidArgument", "Put");
    double bytes = sample("etcd_network_client_grpc_received_bytes_total");
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("counted")).build();
    kv.put(put);
    kv.put(put);
    assertThrows(
        StatusRuntimeException.class, () -> kv.put(PutRequest.getDefaultInstance()), "no key");
    // A call is over for its client before the server has counted it.
    await(() -> sample("grpc_server_handled_total", "OK", "Put") == puts + 2);
    await(() -> sample("grpc_server_handled_total", "InvalidArgument", "Put") == failed + 1);
    assertEquals(
        bytes + 2 * put.getSerializedSize(),
        sample("etcd_network_client_grpc_received_bytes_total"));
    assertTrue(sample("grpc_server_handling_seconds_count", "Put") >= puts + 2);
  }

  private interface Condition {
    boolean holds() throws Exception;
  }

  private static void await(Condition condition) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
    while (!condition.holds()) {
      assertTrue(System.nanoTime() < deadline, "in vain");
    }
  }

  /** The value of the only series of that name that has these values of labels. */
  private double sample(String name, String... labels) throws Exception {
    var found =
        text(send("GET", "/metrics"))
            .lines()
            .filter(l -> l.startsWith(name + "{") || l.startsWith(name + " "))
            .filter(l -> Stream.of(labels).allMatch(v -> l.contains("=\"" + v + "\"")))
            .toList();
    assertEquals(1, found.size(), () -> name + ": " + found);
    return Double.parseDouble(found.getFirst().substring(found.getFirst().lastIndexOf(' ')));
  }
}
