package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.RevisionClock;
import dev.kelvin.proto.care.Continuity;
import dev.kelvin.proto.care.RecoverRequest;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.testing.Finished;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members come back on copies of their disks. */
@Tag("slow")
@Tag("beside-others")
class RestoredDisksIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static final String[] SMALL_LOG = {
    "--log-segment-size=1MiB", "--log-retention-size=2MiB"
  };

  @TempDir Path dir;

  @Test
  void aLeaderThatWentBackWaitsForTheMemberWithTheLastWrite() throws Exception {
    try (var cluster = LocalCluster.start(dir)) {
      var restored = cluster.leader();
      var others = cluster.nodes.stream().filter(node -> !node.equals(restored)).toList();
      var witness = others.getFirst();
      var holder = others.getLast();
      var copy = restored.copyData();
      writeUntilSeen(cluster, "day");
      witness.stop();
      Kv.put(holder, "balance", "500");
      holder.kill();
      restored.restoreData(copy);

      restored.start();
      witness.start();
      restored.awaitOutput("the cluster waits for " + holder.name);
      witness.awaitOutput("the cluster waits for " + holder.name);
      assertTrue(status(restored).getAbstention().contains("as " + witness.name + " has noticed"));
      assertEquals(0, status(witness).getLeader());
      assertTrue(status(witness).getQuorumWait().contains("waits for " + holder.name));
      awaitAbstention(restored);

      holder.start();
      assertEquals("500", Kv.read(restored.awaitReady(), "balance"));
      assertTrue(status(restored).getRevision() < RevisionClock.MIN_SKIP, "nothing was lost");
      cluster.awaitEqualHashes();
    }
  }

  @Test
  void copiesFromDifferentMomentsGoOnFromTheNewest() throws Exception {
    try (var cluster = LocalCluster.start(dir)) {
      long lostRevision = restoreAll(cluster);
      var newest = cluster.nodes.getLast();
      var oldest = cluster.nodes.getFirst();
      cluster.nodes.get(1).start();
      newest.start().awaitOutput("the cluster waits for " + oldest.name);
      awaitClientPort(newest);

      try (var watcher = new WatchClient(newest.clientAddress(), true, false)) {
        watcher.watch("", lostRevision + 1);
        assertTrue(watcher.answers.poll(60, TimeUnit.SECONDS).getCreated());
        oldest.start();
        assertTrue(watcher.answers.poll(60, TimeUnit.SECONDS).getCompactRevision() > lostRevision);
      }
      for (var node : cluster.nodes) {
        assertEquals("v", Kv.read(node.awaitReady(), "before " + newest.name));
        assertEquals(0, node.kv().range(Kv.range("lost")).getCount());
      }
      cluster.awaitEqualHashes();
    }
  }

  @Test
  void aRecoveryGoesOnWithoutAMissingCopy() throws Exception {
    try (var cluster = LocalCluster.start(dir)) {
      long lostRevision = restoreAll(cluster);
      var survivor = cluster.nodes.get(1);
      var awaited = "the cluster waits for " + cluster.nodes.getLast().name;
      survivor.start();
      cluster.nodes.getFirst().start().awaitOutput(awaited);

      var before = status(survivor);
      survivor
          .care()
          .recover(
              RecoverRequest.newBuilder()
                  .setMemberId(before.getMemberId())
                  .setClusterId(before.getClusterId())
                  .setNewClusterId(77)
                  .setBestOnly(true)
                  .build());
      assertEquals("v", Kv.read(survivor.awaitReady(), "before " + survivor.name));
      assertTrue(status(survivor).getRevision() > lostRevision);
    }
  }

  @Test
  void aMemberWithAnotherHistoryKeepsItAsideAndFollows() throws Exception {
    var wal = "--wal-dir=" + dir.resolve("wal");
    try (var cluster = LocalCluster.alone(dir, SMALL_LOG)) {
      var first = cluster.nodes.getFirst();
      cluster
          .add("n2")
          .start("--join", first.peerAddress(), SMALL_LOG[0], SMALL_LOG[1])
          .awaitReady();
      var late = cluster.add("n3").start("--join", first.peerAddress(), wal).awaitReady();
      var restored = cluster.nodes.subList(0, 2);
      Kv.put(late, "shared", "v");
      long shared = status(late).getRevision();
      cluster.awaitEqualHashes();
      var copies = List.of(restored.getFirst().copyData(), restored.getLast().copyData());
      Kv.put(late, "only", "here");
      Kv.put(late, "also", "here");
      late.stop();
      for (int i = 0; i < 2; i++) {
        restored.get(i).restoreData(copies.get(i));
      }
      restored.forEach(node -> node.start(SMALL_LOG));
      first.awaitReady();
      for (int i = 0; i < 20; i++) {
        Kv.put(first, "long", "v".repeat(500_000));
      }
      Kv.put(first, "new", "v");

      late.start(wal).awaitOutput("have different histories");
      assertEquals("v", Kv.read(late.awaitReady(), "new"));
      late.awaitOutput("took over a snapshot");
      assertEquals(0, late.kv().range(Kv.range("only")).getCount());
      assertTrue(status(late).getRevision() > RevisionClock.MIN_SKIP);
      cluster.awaitEqualHashes();
      var folder = dir.resolve("n3/set-aside-history-1");
      assertEquals(
          List.of(
              "another history is kept in %s: only it has the revisions %d to %d"
                  .formatted(folder, shared + 1, shared + 2)),
          status(late).getOtherHistoriesList());

      try (var reader = new NodeProcess(dir.resolve("n3"), "set-aside-history-1")) {
        assertEquals("here", Kv.read(reader.start(wal).awaitReady(), "only"));
        assertEquals(shared + 2, status(reader).getRevision());
      }
      late.stop();
      assertEquals("v", Kv.read(late.start(wal).awaitReady(), "new"));
    }
  }

  @Test
  void aMemberWhoseLogIsCutShortCatchesUp() throws Exception {
    try (var cluster = LocalCluster.start(dir)) {
      var node = cluster.nodes.getLast();
      writeUntilSeen(cluster, "k");
      node.stop();
      try (var files = Files.list(dir.resolve(node.name).resolve("raft"))) {
        var segment = files.filter(file -> file.toString().endsWith(".seg")).findFirst();
        try (var file = new RandomAccessFile(segment.orElseThrow().toFile(), "rw")) {
          file.setLength(1000);
        }
      }
      node.start().awaitOutput("this member's log has lost its end");
      assertEquals("v", Kv.read(node.awaitReady(), "k"));
      cluster.awaitEqualHashes();
    }
  }

  @Test
  void aCopyDoesNotStartBesideItsOriginal() throws Exception {
    try (var original = new NodeProcess(dir, "n1").start("--bootstrap").awaitReady();
        var other = new NodeProcess(dir, "n2")) {
      Kv.put(original, "k", "v");
      Files.move(original.copyData(), dir.resolve(other.name));
      assertEquals(1, other.start().awaitExit());
      assertTrue(other.output().contains("is a copy of the data of member"), other.output());

      original.stop();
      assertEquals("v", Kv.read(other.start().awaitReady(), "k"));
    }
  }

  @Test
  void somebodyOutsideCanTellThatASingleMemberWentBack() throws Exception {
    try (var node = new NodeProcess(dir, "n1").start("--bootstrap").awaitReady()) {
      var kept = status(node).getLogPosition();
      var copy = node.copyData();
      Kv.put(node, "lost", "v");
      var lost = status(node).getLogPosition();
      assertEquals(Continuity.KEPT, continuity(node, lost));
      node.restoreData(copy);
      node.start().awaitReady();
      for (int i = 0; i < 5; i++) {
        Kv.put(node, "overtakes", "v");
      }
      assertEquals(Continuity.KEPT, continuity(node, kept));
      assertEquals(Continuity.WENT_BACK, continuity(node, lost));
      assertEquals(Continuity.CONTINUITY_UNKNOWN, continuity(node, "1-2-3"));

      var skip =
          List.of(
              NodeProcess.KELVIN.toString(),
              "admin",
              "skip-revisions",
              "--node",
              node.peerAddress());
      assertEquals(0, Finished.run(NodeProcess.command(skip)).exit());
      assertTrue(status(node).getRevision() > RevisionClock.MIN_SKIP);
      assertEquals(Continuity.WENT_BACK_AND_SKIPPED, continuity(node, lost));
      assertFalse(node.output().contains("gone back in time"), node.output());
    }
  }

  /** Copies the members one after the other, and restores them all. Returns the last revision. */
  private static long restoreAll(LocalCluster cluster) throws IOException, InterruptedException {
    var copies = new ArrayList<Path>();
    for (var node : cluster.nodes) {
      writeUntilSeen(cluster, "before " + node.name);
      copies.add(node.copyData());
    }
    var first = cluster.nodes.getFirst();
    Kv.put(first, "lost", "v");
    long revision = status(first).getRevision();
    for (int i = 0; i < copies.size(); i++) {
      cluster.nodes.get(i).restoreData(copies.get(i));
    }
    return revision;
  }

  /**
   * Members store once a second what they have seen, so this writes until each has done so twice.
   */
  private static void writeUntilSeen(LocalCluster cluster, String key) {
    for (int save = 0; save < 2; save++) {
      var before = cluster.nodes.stream().map(RestoredDisksIT::witnessTime).toList();
      for (int i = 0; i < before.size(); i++) {
        var node = cluster.nodes.get(i);
        long time = before.get(i);
        node.await(
            "a save of its witness record",
            LIMIT,
            () -> {
              Kv.put(node, key, "v");
              return witnessTime(node) > time;
            });
      }
    }
  }

  private static long witnessTime(NodeProcess node) {
    return node.storeDirectory().resolveSibling("raft/witness").toFile().lastModified();
  }

  private static void awaitClientPort(NodeProcess node) {
    node.await("its ports", LIMIT, () -> node.httpStatus("/livez") == 200);
    node.awaitOutput("Serving: etcd API");
  }

  private static void awaitAbstention(NodeProcess node) {
    awaitClientPort(node);
    var read = Kv.range("day").toBuilder().setSerializable(true).build();
    var refusal = assertThrows(StatusRuntimeException.class, () -> node.kv().range(read));
    assertEquals(ApiError.ABSTAINING.text(), refusal.getStatus().getDescription());
  }

  private static StatusResponse status(NodeProcess node) {
    return node.care().status(StatusRequest.getDefaultInstance());
  }

  private static Continuity continuity(NodeProcess node, String position) {
    return node.care()
        .status(StatusRequest.newBuilder().setSeenPosition(position).build())
        .getContinuity();
  }
}
