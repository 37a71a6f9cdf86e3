package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.EtcdProcess;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.ServerProcess;
import dev.kelvin.checker.process.TestCa;
import dev.kelvin.checker.process.TestCa.Issued;
import dev.kelvin.proto.etcdserverpb.MemberRemoveRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that are started like etcd, by a program with this name. */
@Tag("beside-others")
@Tag("slow")
class EtcdCommandIT {
  @TempDir Path dir;
  private TestCa ca;
  private Issued issued;

  @BeforeEach
  void certify() throws Exception {
    ca = new TestCa(dir, "ca");
    issued = ca.issue("node");
  }

  /** Starts a node with etcd's flags. The nodes use TLS among themselves. */
  private void start(EtcdProcess node, List<EtcdProcess> all) {
    var peer = "https://" + node.peerAddress();
    node.start(
        EtcdProcess.initialCluster(all).replace("http://", "https://"),
        "--initial-cluster-state=new",
        "--listen-metrics-urls=http://127.0.0.1:0",
        "--listen-peer-urls=" + peer,
        "--initial-advertise-peer-urls=" + peer,
        "--peer-cert-file=" + issued.certificate(),
        "--peer-key-file=" + issued.key(),
        "--peer-trusted-ca-file=" + ca.file(),
        "--peer-client-cert-auth",
        "--log-level=info");
  }

  private static String read(ServerProcess node, String key) {
    return node.kv().range(Kv.range(key)).getKvs(0).getValue().toStringUtf8();
  }

  @Test
  void threeNodesFormOneClusterAndALostDiskDoesNotFoundAnother() throws Exception {
    var program = Files.createSymbolicLink(dir.resolve("etcd"), NodeProcess.KELVIN);
    var nodes =
        Stream.of("n1", "n2", "n3").map(name -> new EtcdProcess(program, dir, name)).toList();
    try {
      nodes.reversed().forEach(node -> start(node, nodes));
      nodes.forEach(ServerProcess::awaitReady);
      var founder = Collections.min(nodes, Comparator.comparing(ServerProcess::peerAddress));
      var other = nodes.stream().filter(node -> node != founder).findFirst().orElseThrow();
      checkClientPort(founder);
      var key = ByteString.copyFromUtf8("k");
      founder.kv().put(PutRequest.newBuilder().setKey(key).setValue(key).build());
      assertEquals("k", read(other, "k"));

      other.kill();
      start(other, nodes);
      other.awaitReady();
      assertEquals("k", read(other, "k"));

      long member = founder.status().getHeader().getMemberId();
      founder.kill();
      founder.wipe();
      start(founder, nodes);
      founder.await(
          "refused by the others",
          Duration.ofSeconds(30),
          () -> founder.output().contains("etcdserver: Peer URLs already exists"));
      // A node asks to join before it opens its ports.
      founder.await("alive", Duration.ofSeconds(30), () -> founder.httpStatus("/livez") == 200);
      assertEquals(503, founder.httpStatus("/readyz"));
      other.members().memberRemove(MemberRemoveRequest.newBuilder().setID(member).build());
      founder.awaitReady();
      assertEquals("k", read(founder, "k"));
    } finally {
      nodes.forEach(ServerProcess::close);
    }
  }

  /** What tools wait for, and where they look. */
  private static void checkClientPort(ServerProcess node) throws Exception {
    assertEquals("{\"health\":\"true\",\"reason\":\"\"}", node.get("/health").body());
    assertTrue(node.get("/version").body().startsWith("{\"etcdserver\":\"3."));
    assertTrue(node.get("/metrics").body().contains("\netcd_server_has_leader 1\n"));
    var ready = "\"msg\":\"ready to serve client requests\"}";
    node.await("the ready line", Duration.ofSeconds(10), () -> node.output().contains(ready));
    var line = node.output().lines().filter(l -> l.endsWith(ready)).findFirst().orElseThrow();
    assertTrue(line.startsWith("{\"level\":\"info\",\"ts\":\""), line);

    // The port for metrics has no keys. Clients find them here.
    assertEquals(200, node.httpStatus("/v1/kv"));
    var metrics = Pattern.compile("HTTP on ([\\d.:]+)").matcher(node.output());
    assertTrue(metrics.find(), node.output());
    assertEquals(404, status("http://" + metrics.group(1) + "/v1/kv"));
    assertEquals(200, status("http://" + metrics.group(1) + "/metrics/jvm"));
  }

  private static int status(String url) throws IOException {
    return ((HttpURLConnection) URI.create(url).toURL().openConnection()).getResponseCode();
  }
}
