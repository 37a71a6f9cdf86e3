package dev.kelvin.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.EtcdProcess;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.TestCa;
import dev.kelvin.proto.etcdserverpb.MemberAddRequest;
import dev.kelvin.proto.etcdserverpb.MemberRemoveRequest;
import dev.kelvin.proto.etcdserverpb.MemberUpdateRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.testing.Tmpfs;
import dev.kelvin.testing.Tools;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What people do with an etcd has the same effect on Kelvin's program of that name. */
@Tag("beside-others")
@Tag("slow")
class RunbooksIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir Path dir;

  private EtcdProcess node(String name) throws IOException {
    var link = dir.resolve("etcd");
    if (Files.notExists(link)) {
      Files.createSymbolicLink(link, NodeProcess.KELVIN);
    }
    return new EtcdProcess(link, dir, name);
  }

  private static void put(EtcdProcess node, String key) {
    node.kv().put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  private static boolean has(EtcdProcess node, String key) {
    return node.kv().range(Kv.range(key)).getCount() == 1;
  }

  private void shell(String line) throws Exception {
    assertEquals("", Tmpfs.run(List.of("sh", "-ec", "cd '%s'; %s".formatted(dir, line))));
  }

  @Test
  void theFolderMemberIsRestoredMovedAndWiped() throws Exception {
    Tools.assumeOnPath("etcdutl");
    try (var node = node("n1")) {
      var alone = EtcdProcess.initialCluster(List.of(node));
      node.start(alone).awaitServing();
      put(node, "saved");
      new Etcdctl(node.clientAddress()).ok("snapshot", "save", dir + "/s.db");
      put(node, "later");
      node.stop();
      shell("test $(ls -A n1) = member; mv n1/member before");
      shell(
          "etcdutl snapshot restore s.db --data-dir new --wal-dir wal >utl.log 2>&1; mv new/member n1/");
      node.start(alone, "--wal-dir=" + dir + "/wal").awaitServing();
      assertTrue(has(node, "saved") && !has(node, "later"));

      node.stop();
      shell("rm -r n1/member");
      node.start(alone).awaitServing();
      assertFalse(has(node, "saved"));

      node.stop();
      shell("rm -r n1/member; mv before n1/member");
      node.start(alone).awaitServing();
      assertTrue(has(node, "later"));
    }
  }

  private static MemberAddRequest learner(String address) {
    return MemberAddRequest.newBuilder()
        .setIsLearner(true)
        .addPeerURLs("http://" + address)
        .build();
  }

  @Test
  void twoLearnersJoinAndAreNotHealthyForReadsThatTheyRefuse() throws Exception {
    try (var first = node("n1");
        var second = node("n2")) {
      first.start("--max-learners=2").awaitReady();
      long absent = first.members().memberAdd(learner("127.0.0.1:1")).getMember().getID();
      first.members().memberAdd(learner(second.peerAddress()));
      var refusal =
          assertThrows(
              StatusRuntimeException.class,
              () -> first.members().memberAdd(learner("127.0.0.1:2")));
      assertTrue(refusal.getMessage().contains("too many learner"), refusal::toString);
      second.start(
          EtcdProcess.initialCluster(List.of(first, second)), "--initial-cluster-state=existing");
      second.await(
          "local reads", PATIENCE, () -> second.httpStatus("/health?serializable=true") == 200);
      assertEquals(503, second.httpStatus("/health"));
      first.members().memberRemove(MemberRemoveRequest.newBuilder().setID(absent).build());
    }
  }

  @Test
  void peersMoveToHttpsOneAtATime() throws Exception {
    var ca = new TestCa(dir, "ca");
    var issued = ca.issue("node");
    var certificates =
        List.of(
            "--peer-cert-file=" + issued.certificate(),
            "--peer-key-file=" + issued.key(),
            "--peer-trusted-ca-file=" + ca.file());
    try (var a = node("a");
        var b = node("b")) {
      var both = List.of(a, b);
      var cluster = EtcdProcess.initialCluster(both);
      both.forEach(node -> node.start(cluster));
      both.forEach(EtcdProcess::awaitReady);
      var flags = new ArrayList<>(certificates);
      flags.add(cluster);
      for (var node : both) {
        node.stop();
        node.start(flags.toArray(String[]::new)).awaitServing();
        node.awaitOutput("takes connections without TLS");
      }
      for (var node : both) {
        var url = "https://" + node.peerAddress();
        long id = node.status().getHeader().getMemberId();
        node.members()
            .memberUpdate(MemberUpdateRequest.newBuilder().setID(id).addPeerURLs(url).build());
        node.stop();
        flags.replaceAll(flag -> flag.replace("http://" + node.peerAddress(), url));
        var urls = Stream.of("--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url);
        node.start(Stream.concat(flags.stream(), urls).toArray(String[]::new)).awaitServing();
        put(node, node.name);
      }
      assertTrue(has(a, "b"));
    }
  }

  /** Returns the answer to a request for the gateway. */
  private static String call(EtcdProcess node, String method, String host, String origin)
      throws IOException {
    try (var socket = new Socket(node.place.host(), node.place.clientPort())) {
      var request =
          "%s /v3/maintenance/status HTTP/1.1\r\nHost: %s\r\nOrigin: %s\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}"
              .formatted(method, host, origin);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void browsersLogsAndMetricsFollowEtcdsFlags() throws Exception {
    Tools.assumeOnPath("etcdctl");
    var log = dir.resolve("etcd.log");
    try (var node = node("n1")) {
      node.start(
              "--cors=https://app.example",
              "--host-whitelist=store",
              "--log-level=info",
              "--log-outputs=" + log)
          .awaitReady();
      for (var method : List.of("OPTIONS", "POST")) {
        var answer = call(node, method, "store:2379", "https://app.example");
        assertTrue(answer.matches("(?s)HTTP/1.1 200.*Origin: https://app.example.*"), answer);
      }
      assertTrue(call(node, "POST", "store", "https://other.example").startsWith("HTTP/1.1 403"));
      assertTrue(call(node, "POST", "rebound", "http://rebound").startsWith("HTTP/1.1 421"));
      assertTrue(Files.readString(log).contains("Opening the data directory"));
      assertFalse(node.output().contains("Opening"));

      var watcher =
          new ProcessBuilder("etcdctl", "--endpoints", node.clientAddress(), "watch", "k").start();
      awaitMetric(node, "etcd_debugging_mvcc_watcher_total 1");
      watcher.destroyForcibly().waitFor();
      awaitMetric(node, "grpc_server_handled_total\\{grpc_code=.Canceled.,grpc_method=.Watch.* 1");
      var page = node.get("/metrics").body();
      for (var waiting : List.of("Lock", "Campaign")) {
        assertFalse(page.contains("handling_seconds_count{grpc_method=\"" + waiting + '"'));
        assertTrue(page.contains("long_call_seconds_count{grpc_method=\"" + waiting + '"'));
      }
    }
  }

  private static void awaitMetric(EtcdProcess node, String line) {
    node.await(
        line,
        PATIENCE,
        () -> {
          try {
            return node.get("/metrics").body().lines().anyMatch(found -> found.matches(line));
          } catch (IOException e) {
            return false;
          }
        });
  }
}
