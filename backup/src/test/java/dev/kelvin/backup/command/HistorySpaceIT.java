package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a small volume, history gives way to live data. */
@NullMarked
@Tag("slow")
class HistorySpaceIT {
  private static final long VOLUME_BYTES = 128 << 20;
  private static final String VOLUME = "--disk-size=" + VOLUME_BYTES;
  private static final int VALUE_BYTES = Integer.getInteger("kelvin.history.value", 500_000);
  private static final int MEMBERS = Integer.getInteger("kelvin.history.members", 1);

  @TempDir Path directory;

  private final Random random = new Random(1);

  /** Returns the last revision. No write is repeated, so a refusal fails the test. */
  private long overwrite(List<NodeProcess> nodes, long bytes) {
    var value = new byte[VALUE_BYTES];
    long revision = 0;
    for (long written = 0; written < bytes; written += VALUE_BYTES) {
      random.nextBytes(value);
      var put =
          Nodes.putRequest("key/" + random.nextInt(5), "").setValue(ByteString.copyFrom(value));
      revision =
          nodes.get(random.nextInt(nodes.size())).kv().put(put.build()).getHeader().getRevision();
    }
    return revision;
  }

  private NodeProcess node() {
    return new NodeProcess(directory, "node", Place.onLoopback().withHeap(256));
  }

  @Test
  void itTakesTwentyTimesItsSizeAndTheBackupStaysWhole() throws Exception {
    try (var nodes = new Nodes(directory, 1, VOLUME)) {
      var first = nodes.all.getFirst();
      for (int i = 1; i < MEMBERS; i++) {
        nodes.all.add(new NodeProcess(directory, "joined" + i, Place.onLoopback().withHeap(256)));
        nodes.all.getLast().start(VOLUME, "--join=" + first.peerAddress()).awaitReady();
      }
      var backup = Backup.inDirectory(directory, nodes.endpoints());
      try (var agent = new WriterProcess(backup, "--test-schedule=never")) {
        agent.awaitReason("Running");

        long revision = overwrite(nodes.all, 20 * VOLUME_BYTES);

        agent.awaitRevision(revision);
        assertEquals("[]", agent.status().get("gaps").toString());
        var recent = Nodes.rangeRequest("key/0", "");
        assertEquals(1, first.kv().range(recent.setRevision(revision - 20).build()).getCount());
      }
      assertEquals(nodes.state().keys(), backup.restore().keys());
      assertTrue(nodes.all.stream().anyMatch(node -> node.output().contains("to make room")));
      assertFalse(first.output().contains("disk short"), first::output);
    }
  }

  @Test
  void aBackupThatHasStoppedStopsNoWrite() throws Exception {
    try (var nodes = new Nodes(directory, 1, VOLUME)) {
      try (var agent = new WriterProcess(Backup.inDirectory(directory, nodes.endpoints()))) {
        agent.awaitReason("Running");
      }
      overwrite(nodes.all, 3 * VOLUME_BYTES);
    }
  }

  @Test
  void aQuotaRaisesNoAlarm() {
    try (var node = node().start("--bootstrap", "--quota-backend-bytes=32MiB").awaitReady()) {
      overwrite(List.of(node), 2 * VOLUME_BYTES);
      assertEquals(List.of(), node.status().getErrorsList());
    }
  }

  @Test
  void liveDataThatNearlyFillTheVolumeAreOverwrittenWithoutARefusal() {
    try (var node = node().start("--bootstrap", VOLUME).awaitReady()) {
      var value = new byte[VALUE_BYTES];
      long keys = VOLUME_BYTES * 9 / 16 / VALUE_BYTES;
      for (int i = 0; i < 3 * keys; i++) {
        random.nextBytes(value);
        var put = Nodes.putRequest("live/" + i % keys, "").setValue(ByteString.copyFrom(value));
        node.kv().put(put.build());
      }
      assertFalse(node.output().contains("disk short"), node::output);
    }
  }

  @Test
  void liveDataFillTheVolumeAndTheirDeletionFreesIt() {
    try (var node = node().start("--bootstrap", VOLUME).awaitReady()) {
      var value = new byte[VALUE_BYTES];
      assertRefused(
          () -> {
            for (int i = 0; i < VOLUME_BYTES / VALUE_BYTES; i++) {
              random.nextBytes(value);
              node.kv()
                  .put(
                      Nodes.putRequest("live/" + i, "")
                          .setValue(ByteString.copyFrom(value))
                          .build());
            }
          });
      assertFalse(node.output().contains("to make room"), node::output);

      node.kv().deleteRange(Nodes.deleteRequest("live/", "live0"));

      node.await("space", Duration.ofSeconds(30), () -> node.output().contains("has space again"));
      overwrite(List.of(node), VOLUME_BYTES);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 5000, 500_000})
  void aLargeDeletionOutlastsSmallWritesAndGivesWayToLargeOnes(int valueBytes) {
    try (var node = node().start("--bootstrap", VOLUME).awaitReady()) {
      long keys = 0;
      long before = 0;
      var value = new byte[valueBytes];
      while (node.status().getDbSize() < VOLUME_BYTES / (valueBytes < 1000 ? 8 : 2)) {
        var txn = TxnRequest.newBuilder();
        for (int i = 0; i < Math.clamp(500_000 / valueBytes, 1, 128); i++) {
          random.nextBytes(value);
          txn.addSuccessBuilder()
              .setRequestPut(
                  Nodes.putRequest("live/" + keys++, "").setValue(ByteString.copyFrom(value)));
        }
        before = node.kv().txn(txn.build()).getHeader().getRevision();
      }
      node.kv().deleteRange(Nodes.deleteRequest("live/", "live0"));
      for (int i = 0; i < 1000; i++) {
        node.kv().put(Nodes.putRequest("small", "write").build());
      }

      var deleted = Nodes.rangeRequest("live/", "live0").setCountOnly(true).setRevision(before);
      assertEquals(keys, node.kv().range(deleted.build()).getCount());
      overwrite(List.of(node), VOLUME_BYTES);
    }
  }

  /** The first start decides for a cluster whose later starts give no retention. */
  @Test
  void aClusterThatKeepsAllRefusesUntilItIsToldOtherwise() throws Exception {
    try (var node =
        node().start("--bootstrap", VOLUME, "--auto-compaction-retention=0").awaitReady()) {
      node.stop();
      node.start(VOLUME).awaitReady();
      assertRefused(() -> overwrite(List.of(node), VOLUME_BYTES));
      assertEquals(
          0, node.kv().range(Nodes.rangeRequest("none", "").setRevision(1).build()).getCount());

      node.stop();
      node.start(VOLUME, "--auto-compaction-mode=space").awaitReady();
      node.await("health", Duration.ofSeconds(30), () -> node.httpStatus("/health") == 200);
      assertFalse(node.output().contains("to make room"), "before a write needs the room");
      overwrite(List.of(node), VOLUME_BYTES);
    }
  }

  private static void assertRefused(Runnable writes) {
    assertEquals(
        ApiError.NO_SPACE.text(),
        assertThrows(StatusRuntimeException.class, writes::run).getStatus().getDescription());
  }
}
