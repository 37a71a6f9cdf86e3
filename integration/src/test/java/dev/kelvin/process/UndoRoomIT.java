package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.Feed;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** On a small volume, an undo brings all keys back, or writes nothing and leaves them readable. */
@NullMarked
@Tag("slow")
class UndoRoomIT {
  @TempDir Path dir;

  private static String kelvin(NodeProcess node, int exit, String line, String... parts) {
    var environment = Map.of("KELVIN_ENDPOINTS", node.clientAddress());
    return InProcessCommand.run(environment, exit, line + " --timeout 30s", parts);
  }

  /** Writes values that do not compress, and returns the revision after them. */
  private static long fill(NodeProcess node, int keys, int valueBytes) {
    var random = new Random(keys);
    int txnKeys = Math.clamp(500_000 / valueBytes, 1, 100);
    var txn = TxnRequest.newBuilder();
    long revision = 0;
    for (int i = 1; i <= keys; i++) {
      txn.addSuccessBuilder()
          .getRequestPutBuilder()
          .setKey(Feed.bytes("app/" + i))
          .setValue(Kv.incompressible(random, valueBytes));
      if (i % txnKeys == 0 || i == keys) {
        revision = node.kv().txn(txn.build()).getHeader().getRevision();
        txn.clear();
      }
    }
    return revision;
  }

  private static long count(NodeProcess node, long revision) {
    var all = Feed.range("app/", "app0").toBuilder().setCountOnly(true).setRevision(revision);
    return node.kv().range(all.build()).getCount();
  }

  @ParameterizedTest
  @CsvSource({"512MiB, 1600, 100000", "512MiB, 150, 1000000", "256MiB, 12000, 4000"})
  void allKeysComeBackIfTheyFitBesideTheirHistory(String volume, int keys, int valueBytes) {
    try (var cluster = LocalCluster.alone(dir, "--disk-size=" + volume)) {
      var node = cluster.nodes.getFirst();
      long before = fill(node, keys, valueBytes);
      kelvin(node, 0, "del --prefix app/");
      kelvin(node, 0, "undo --yes --prefix app/ --at " + before, "Restored " + keys + " keys");
      assertEquals(keys, count(node, 0));
    }
  }

  @ParameterizedTest
  @CsvSource({"--disk-size=256MiB, 1300, 100000", "--quota-backend-bytes=67108864, 45, 1000000"})
  void nothingIsWrittenOtherwise(String limit, int keys, int valueBytes) {
    try (var cluster = LocalCluster.alone(dir, limit)) {
      var node = cluster.nodes.getFirst();
      long before = fill(node, keys, valueBytes);
      var file = dir.resolve("app.jsonl");
      kelvin(node, 0, "export --prefix app/ " + file);
      kelvin(
          node,
          1,
          "import --yes --to-prefix copy/ " + file,
          "the members have room for",
          "nothing was written");
      kelvin(node, 0, "del --prefix app/");
      kelvin(
          node,
          1,
          "undo --yes --prefix app/ --at " + before,
          "the members have room for",
          "larger volumes or a higher quota",
          "nothing was written");
      assertEquals(0, count(node, 0));
      assertEquals(keys, count(node, before));

      kelvin(node, 0, "undo --yes --prefix app/2 --at " + before, "Restored");
    }
  }
}
