package dev.kelvin.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.proto.care.State;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.MemberAddRequest;
import dev.kelvin.proto.etcdserverpb.MemberRemoveRequest;
import io.grpc.ConnectivityState;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** How a node becomes a member, and how it does not. */
@Tag("beside-others")
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MembershipIT {
  @TempDir static Path together;

  /** The numbered tests replace two of its members, add one and remove one. */
  private static LocalCluster cluster;

  @TempDir Path dir;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.start(together);
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void aNodeWithAnEmptyDiskWaitsAndSaysSo() throws Exception {
    try (var node = new NodeProcess(dir, "n1").start()) {
      node.await(
          "waits and says so",
          Duration.ofSeconds(20),
          () -> node.output().contains("waiting to be told what to do"));
      node.await("alive", Duration.ofSeconds(10), () -> node.httpStatus("/livez") == 200);
      assertEquals(503, node.httpStatus("/readyz"));
      // What a JVM says that ended in order on SIGTERM.
      assertEquals(143, node.stop());
    }
  }

  @Test
  void joinOnAnEmptyDiskNeverFounds() throws Exception {
    try (var node = new NodeProcess(dir, "n1").start("--join", "127.0.0.1:1")) {
      node.await(
          "asks in vain",
          Duration.ofSeconds(20),
          () -> node.output().contains("did not let this node in"));
      node.await("alive", Duration.ofSeconds(10), () -> node.httpStatus("/livez") == 200);
      assertEquals(503, node.httpStatus("/readyz"));
    }
  }

  @Test
  void bootstrapIsRefusedWhereDataExistAndRestartNeedsNoFlag() throws Exception {
    try (var node = new NodeProcess(dir, "n1").start("--bootstrap").awaitReady()) {
      Kv.put(node, "a", "1");
      node.kill();
      node.start("--bootstrap");
      assertNotEquals(0, node.awaitExit());
      assertTrue(node.output().contains("--bootstrap refused"), node.output());
      node.start().awaitReady();
      assertEquals("1", Kv.read(node, "a"));
    }
  }

  @Test
  @Order(2)
  void aFourthNodeJoinsAsLearnerAndBecomesAVoter() throws Exception {
    Kv.put(cluster.nodes.getFirst(), "before", "join");
    var fourth = cluster.add("n4").start("--join", cluster.nodes.get(1).peerAddress());
    fourth.awaitReady();
    assertEquals("join", Kv.read(fourth, "before"));
    fourth.awaitOutput("caught up");
    cluster.awaitEqualHashes();
    for (var node : cluster.nodes) {
      var log = node.output();
      assertTrue(log.lines().noneMatch(line -> line.matches(".*WARN.*no stream to n4.*")), log);
    }
  }

  @Test
  void aSecondVoterThatWasAddedByHandJoinsAClusterOfOne() throws Exception {
    try (var first = new NodeProcess(dir, "n1").start("--bootstrap").awaitReady();
        var second = new NodeProcess(dir, "n2")) {
      Kv.put(first, "before", "join");
      first
          .members()
          .memberAdd(
              MemberAddRequest.newBuilder().addPeerURLs("http://" + second.peerAddress()).build());
      second.start("--join", first.peerAddress()).awaitReady();
      assertEquals("join", Kv.read(second, "before"));
      Kv.put(second, "after", "join");
      assertEquals("join", Kv.read(first, "after"));
    }
  }

  /** Containers can have names that are not valid in URLs, such as services of Docker Compose. */
  @Test
  void nodesFindEachOtherByTheNamesOfContainers() throws Exception {
    var hosts = dir.resolve("hosts");
    Files.writeString(hosts, "127.0.0.1 localhost kv_node_1 3f2a91\n");
    var launcher = List.of("env", "KELVIN_JAVA_OPTS=-Djdk.net.hosts.file=" + hosts);
    try (var first = new NodeProcess(dir, "n1", Place.onLoopback().startedBy(launcher));
        var second = new NodeProcess(dir, "n2", Place.onLoopback().startedBy(launcher))) {
      var seed = "kv_node_1:" + first.place.peerPort();
      first.start("--bootstrap", "--advertise-peer", seed).awaitReady();
      second
          .start("--join", seed, "--advertise-peer", "3f2a91:" + second.place.peerPort())
          .awaitReady();
      Kv.put(first, "a", "1");
      assertEquals("1", Kv.read(second, "a"));
    }
  }

  @Test
  @Order(1)
  void aMemberThatWasAwayWhileAllOthersWereReplacedCatchesUp() throws Exception {
    var away = cluster.nodes.getLast();
    away.kill();
    for (var old : List.of(cluster.nodes.get(0), cluster.nodes.get(1))) {
      var fresh = cluster.add(old.name + "-successor");
      fresh.start("--join", old.peerAddress()).awaitReady();
      long id = old.status().getHeader().getMemberId();
      fresh.members().memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
      old.await("removed", Duration.ofSeconds(20), () -> old.inState(State.REMOVED));
      old.close();
      cluster.nodes.remove(old);
    }
    Kv.put(cluster.nodes.getLast(), "a", "1");
    // It knows none of those who are members now.
    away.start().awaitReady();
    assertEquals("1", Kv.read(away, "a"));
    cluster.awaitEqualHashes();
  }

  @Test
  @Order(3)
  void aMemberThatStoppedBeforeItNotedItsRemovalStartsAsRemoved() throws Exception {
    var leader = cluster.leader();
    var removed = cluster.nodes.stream().filter(n -> n != leader).findFirst().orElseThrow();
    long id = removed.status().getHeader().getMemberId();
    var channel = removed.connect();
    KVGrpc.newBlockingStub(channel).range(Kv.range("any"));
    leader.members().memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
    removed.await(
        "noted", Duration.ofSeconds(20), () -> removed.output().contains("of no further use"));
    try (var http = new Socket(removed.place.host(), removed.place.httpPort())) {
      http.getOutputStream()
          .write("GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
      var answer = new BufferedReader(new InputStreamReader(http.getInputStream(), UTF_8)).lines();
      assertTrue(
          answer
              .takeWhile(line -> !line.isEmpty())
              .anyMatch("connection: close"::equalsIgnoreCase));
    }
    removed.await(
        "its clients have left",
        Duration.ofSeconds(20),
        () -> channel.getState(false) != ConnectivityState.READY);
    channel.shutdownNow();
    removed.stop();
    // As on a disk where only the log and the store know of it yet.
    var identity = together.resolve(removed.name).resolve("identity");
    var noted = Files.readString(identity);
    assertTrue(noted.contains("removed=true"), noted);
    Files.writeString(identity, noted.replace("removed=true", "removed=false"));
    removed.start();
    removed.await("removed", Duration.ofSeconds(20), () -> removed.inState(State.REMOVED));
  }
}
