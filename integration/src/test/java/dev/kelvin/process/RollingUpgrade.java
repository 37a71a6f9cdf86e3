package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.MemberUpdateRequest;
import dev.kelvin.proto.etcdserverpb.MoveLeaderRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.rocks.RowFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clusters of the last release and of this build at once. Not one of {@code *IT}: it builds that
 * release from its commit, which takes a while, so {@code make compatibility} runs it.
 */
class RollingUpgrade {
  private static final String LEASED = "leased";
  private static final String[] SMALL_LOG = {
    "--log-segment-size", "1MiB", "--log-retention-size", "2MiB"
  };

  @TempDir Path dir;

  @Test
  void aClusterIsUpgradedAndDowngradedNodeByNodeUnderLoad() throws Exception {
    var released = Releases.launcher(Releases.LAST);
    try (var cluster = LocalCluster.startDistant(released, dir)) {
      var nodes = cluster.nodes;
      long lease = grant(nodes.getFirst(), 10);
      nodes
          .getFirst()
          .kv()
          .put(
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8(LEASED))
                  .setLease(lease)
                  .build());
      long revision = nodes.getFirst().status().getHeader().getRevision();
      try (var keeper = new LeaseKeeper(nodes, 0, Set.of(lease));
          var watcher = new Watcher(nodes, revision);
          var check = new CheckingClient(nodes, dir.resolve("check.log"))) {
        awaitWrites(watcher);
        for (var node : leaderLast(cluster)) {
          node.stop();
          goOn(cluster, node.runs(NodeProcess.KELVIN), watcher);
        }
        for (var node : leaderLast(cluster)) {
          // What this build wrote last is read by the other one from the log.
          node.kill();
          goOn(cluster, node.runs(released), watcher);
        }
        for (var node : leaderLast(cluster)) {
          // What it has stored of itself and the others is out of date now.
          node.kill();
          goOn(cluster, node.runs(NodeProcess.KELVIN), watcher);
        }
        check.finish();
        watcher.finish(nodes.getFirst().status().getHeader().getRevision());
        assertEquals(Set.of(), keeper.lost);
      }
      for (var node : nodes) {
        assertEquals(lease, node.kv().range(Kv.range(LEASED)).getKvs(0).getLease());
        assertFalse(node.output().contains("neither votes"), node.output());
      }
    }
  }

  @Test
  void besideTheLastReleaseAnUndoIsOneTransactionOrRefused() throws Exception {
    var released = Releases.launcher(Releases.LAST);
    try (var cluster = LocalCluster.start(released, dir)) {
      var old = cluster.nodes.getFirst();
      var upgraded = cluster.nodes.getLast();
      upgraded.stop();
      upgraded.runs(NodeProcess.KELVIN).start().awaitReady();
      Kv.put(upgraded, "k1", "v");
      Kv.put(upgraded, "k2", "v");
      var undo = "undo --yes --prefix k --at 1 --endpoints " + old.clientAddress();
      InProcessCommand.run(Map.of(), 1, undo, "needs Kelvin 0.7.0");
      undo += "," + upgraded.clientAddress();
      InProcessCommand.run(
          Map.of(), 1, undo + " --max-txn-ops 1", "upgrade it first; nothing was written");
      InProcessCommand.run(Map.of(), 0, undo, "Restored 2 keys");
      cluster.awaitEqualHashes();
    }
  }

  @Test
  void eachReleaseReadsTheSmallAndLargeValuesOfTheOther() throws Exception {
    var released = Releases.launcher(Releases.LAST);
    var random = new Random(1);
    var written = new TreeMap<String, ByteString>();
    var all = Kv.range("k").toBuilder().setRangeEnd(ByteString.copyFromUtf8("l")).build();
    try (var cluster = LocalCluster.start(released, dir)) {
      var node = cluster.nodes.getFirst();
      for (var next : List.of(NodeProcess.KELVIN, released, NodeProcess.KELVIN)) {
        for (int i = 0; i < 300; i++) {
          var key = "k" + random.nextInt(400);
          var value = new byte[RowFormat.INLINE_BYTES * random.nextInt(2) + random.nextInt(3)];
          random.nextBytes(value);
          written.put(key, ByteString.copyFrom(value));
          node.kv()
              .put(
                  PutRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8(key))
                      .setValue(written.get(key))
                      .build());
        }
        node.stop();
        node.runs(next).start().awaitReady();
        // The first read starts the conversion.
        for (int i = 0; i < 2; i++) {
          assertEquals(
              List.copyOf(written.values()),
              node.kv().range(all).getKvsList().stream().map(KeyValue::getValue).toList());
          cluster.awaitEqualHashes();
        }
      }
    }
  }

  /** Starts a node again, and sees that everything works with it. */
  private static void goOn(LocalCluster cluster, NodeProcess node, Watcher watcher) {
    node.start().awaitReady();
    long unkept = grant(node, 2);
    long revision = awaitWrites(watcher);
    node.kv().compact(CompactionRequest.newBuilder().setRevision(revision).build());
    cluster.awaitEqualHashes();
    for (var each : cluster.nodes) {
      each.await(
          "an end of the lease that nobody kept",
          Duration.ofSeconds(20),
          () -> timeToLive(each, unkept) < 0);
    }
  }

  /** Returns up to which revision the watcher knew everything before. */
  private static long awaitWrites(Watcher watcher) {
    long revision = watcher.told;
    watcher
        .nodes
        .getFirst()
        .await(
            "more writes, and word of them",
            Duration.ofSeconds(30),
            () -> watcher.told > revision + 100);
    return revision;
  }

  @Test
  void aMemberThatWasAwayGetsItsSnapshotFromTheOtherRelease() throws Exception {
    var released = Releases.launcher(Releases.LAST);
    try (var cluster = LocalCluster.start(released, dir, SMALL_LOG)) {
      var upgraded = leaderLast(cluster).getFirst();
      catchUpBySnapshot(cluster, upgraded, NodeProcess.KELVIN);

      var leader = cluster.leader();
      long id = upgraded.status().getHeader().getMemberId();
      leader.maintenance().moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());
      upgraded.await("it leads", Duration.ofSeconds(10), upgraded::leads);
      catchUpBySnapshot(cluster, leader, released);
    }
  }

  @Test
  void aLockedClusterTakesTokensAndForwardedChangesAtEveryStep() throws Exception {
    var released = Releases.launcher(Releases.LAST);
    try (var cluster = LocalCluster.start(released, dir)) {
      var first = KelvinCommand.of(cluster.nodes.getFirst());
      first.ok("user", "add", "root:secret");
      first.ok("role", "add", "app");
      first.ok("role", "grant-permission", "app", "readwrite", "app");
      first.ok("user", "add", "app:secret");
      first.ok("user", "grant-role", "app", "app");
      first.ok("auth", "enable");
      for (var build : List.of(NodeProcess.KELVIN, released)) {
        for (var node : cluster.nodes) {
          node.stop();
          node.runs(build).start().awaitReady();
          node.await(
              "a token that all members take",
              Duration.ofSeconds(20),
              () -> allTakeTheTokenOf(node, cluster));
          aUserKeepsItsRights(node, cluster);
        }
      }
    }
  }

  private static void aUserKeepsItsRights(NodeProcess node, LocalCluster cluster) {
    var token = Logins.token(node, "app", "secret");
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("app")).build();
    long revision = Logins.with(token, node.kv()).put(put).getHeader().getRevision();
    for (var each : cluster.nodes) {
      var kv = Logins.with(token, each.kv());
      assertEquals(revision, kv.range(Kv.range("app")).getKvs(0).getModRevision());
      var refusal = assertThrows(StatusRuntimeException.class, () -> kv.range(Kv.range("k")));
      assertEquals(Status.Code.PERMISSION_DENIED, refusal.getStatus().getCode());
    }
  }

  private static boolean allTakeTheTokenOf(NodeProcess node, LocalCluster cluster) {
    try {
      var token = Logins.token(node, "root", "secret");
      long id = Logins.with(token, node.kv()).range(Kv.range("k")).getHeader().getMemberId();
      var update =
          MemberUpdateRequest.newBuilder()
              .setID(id)
              .addPeerURLs("http://" + node.peerAddress())
              .build();
      cluster.nodes.forEach(other -> Logins.with(token, other.members()).memberUpdate(update));
      return true;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  /** This build writes such a deletion in a way of its own. */
  @Test
  void keysThatALargeCommandDeletedStayDeletedAfterADowngrade() throws Exception {
    var released = Releases.launcher(Releases.LAST);
    try (var node = new NodeProcess(dir, "n1")) {
      node.start("--bootstrap").awaitReady();
      for (int i = 0; i < 20; i++) {
        // Together the keys are more than one write holds.
        Kv.put(node, "k" + i + "x".repeat(500_000), "deleted");
      }
      Kv.put(node, "l", "stays");
      var all = Kv.range("k").toBuilder().setRangeEnd(ByteString.copyFromUtf8("m")).build();
      node.kv()
          .deleteRange(
              DeleteRangeRequest.newBuilder()
                  .setKey(all.getKey())
                  .setRangeEnd(ByteString.copyFromUtf8("l"))
                  .build());
      Kv.put(node, "k5", "among them");
      var left = node.kv().range(all).getKvsList();
      assertEquals(2, left.size());
      node.stop();
      node.runs(released).start().awaitReady();
      assertEquals(left, node.kv().range(all).getKvsList());
    }
  }

  private static void catchUpBySnapshot(LocalCluster cluster, NodeProcess away, Path kelvin)
      throws Exception {
    away.stop();
    Bulk.write(cluster.nodes.stream().filter(node -> node != away).toList(), 16, 64);
    away.runs(kelvin).start(SMALL_LOG);
    away.await(
        "a snapshot", Duration.ofSeconds(60), () -> away.output().contains("took over a snapshot"));
    away.awaitReady();
    cluster.awaitEqualHashes();
  }

  private static List<NodeProcess> leaderLast(LocalCluster cluster) {
    var nodes = new ArrayList<>(cluster.nodes);
    var leader = cluster.leader();
    nodes.remove(leader);
    nodes.add(leader);
    return nodes;
  }

  private static long grant(NodeProcess node, long seconds) {
    return node.leases().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(seconds).build()).getID();
  }

  private static long timeToLive(NodeProcess node, long lease) {
    return node.leases()
        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
        .getTTL();
  }

  /** {@code kelvin-check} (docs/internals/testing.md), the only one that writes meanwhile. */
  private static final class CheckingClient implements AutoCloseable {
    private static final Path PROGRAM =
        Path.of("..", "checker", "target", "kelvin-check.jar").toAbsolutePath().normalize();

    private final Path log;
    private final Process process;

    CheckingClient(List<NodeProcess> nodes, Path log) throws IOException {
      this.log = log;
      var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      var endpoints = String.join(",", nodes.stream().map(NodeProcess::clientAddress).toList());
      process =
          new ProcessBuilder(
                  java,
                  "--sun-misc-unsafe-memory-access=allow",
                  "-XX:+UseSerialGC",
                  "-XX:TieredStopAtLevel=1",
                  "-jar",
                  PROGRAM.toString(),
                  "--endpoints",
                  endpoints)
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
    }

    /** Nothing is wrong, and no request failed for as long as clients try again. */
    void finish() throws Exception {
      process.destroy();
      assertTrue(process.waitFor(2, TimeUnit.MINUTES), "the checking client does not end");
      var said = Files.readString(log);
      assertEquals(0, process.exitValue(), said);
      said.lines()
          .filter(line -> line.contains("without an acknowledged write"))
          .forEach(line -> System.out.println("upgraded and taken back:" + line));
    }

    @Override
    public void close() {
      process.destroyForcibly();
    }
  }

  /**
   * Watches the checking client's keys as clients do: where a stream ends, it goes on elsewhere.
   */
  private static final class Watcher implements AutoCloseable {
    private final List<NodeProcess> nodes;
    private final Thread thread;

    /** Up to which revision it knows everything. */
    volatile long told;

    private volatile String wrong;
    private volatile boolean stopped;

    Watcher(List<NodeProcess> nodes, long revision) {
      this.nodes = nodes;
      told = revision;
      thread = Thread.ofPlatform().name("watcher").start(this::run);
    }

    private void run() {
      try {
        for (int at = 0; !stopped && wrong == null; at++) {
          try (var stream =
              new WatchClient(nodes.get(at % nodes.size()).clientAddress(), true, false)) {
            stream.watch("check/", told + 1);
            while (!stopped && stream.end == null) {
              var answer = stream.answers.poll(100, TimeUnit.MILLISECONDS);
              if (answer != null) {
                long before = told;
                long last = before;
                for (var event : answer.getEventsList()) {
                  long revision = event.getKv().getModRevision();
                  // Every revision is of these keys.
                  if (revision != last + 1 && (revision != last || last == before)) {
                    wrong = "after revision " + last + " it was told of " + revision;
                  }
                  last = revision;
                }
                told = last;
              }
            }
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    /** It was told of everything up to a revision, once. */
    void finish(long revision) {
      nodes
          .getFirst()
          .await(
              "all changes told", Duration.ofSeconds(20), () -> told >= revision || wrong != null);
      assertNull(wrong);
    }

    @Override
    public void close() {
      stopped = true;
      try {
        thread.join();
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
  }
}
