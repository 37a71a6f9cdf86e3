package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.error.ApiError;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.proto.care.JoinRequest;
import dev.kelvin.proto.care.RemoveRequest;
import dev.kelvin.proto.care.SetAsideRequest;
import dev.kelvin.proto.care.State;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.store.rocks.Database;
import dev.kelvin.store.rocks.FileStoreDirectory;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Damage that no request meets is found in the background. */
@Tag("slow")
@Tag("beside-others")
class DamageIT {
  private static final String OFTEN = "--corrupt-check-time=1s";
  private static final String WAIT = "--wait-when-damaged";
  private static final String VALUE = "a value that is easy to find";

  @TempDir Path dir;

  /** Changes one bit of the value in its file; a second call with the result takes that back. */
  private static String flip(Path directory, String suffix, String text) throws IOException {
    try (var files = Files.walk(directory)) {
      for (var file : files.filter(path -> path.toString().endsWith(suffix)).toList()) {
        int at = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
        if (at >= 0) {
          try (var out = new RandomAccessFile(file.toFile(), "rws")) {
            out.seek(at);
            out.write(text.charAt(0) ^ 1);
          }
          return (char) (text.charAt(0) ^ 1) + text.substring(1);
        }
      }
    }
    throw new AssertionError("no file " + suffix + " has the value");
  }

  private static void awaitDamaged(NodeProcess node, String finding) {
    node.start(WAIT).awaitOutput("waiting to be replaced");
    node.await("its port", Duration.ofSeconds(60), () -> node.httpStatus("/livez") == 200);
    var status = node.care().status(StatusRequest.getDefaultInstance());
    assertEquals(State.DAMAGED, status.getState());
    assertTrue(status.getDamage().contains(finding), status.getDamage());
    var refusal = assertThrows(StatusRuntimeException.class, () -> Kv.read(node, "k"));
    assertEquals(ApiError.DAMAGED.text(), refusal.getStatus().getDescription());
  }

  @Test
  void aRottenFileEndsTheNodeWhichWaitsUntilItIsRepaired() throws Exception {
    try (var node =
        new NodeProcess(dir, "n1").start("--bootstrap", "--log-segment-size=1MiB").awaitReady()) {
      Kv.put(node, "k", VALUE);
      Kv.put(node, "later", "v");
      node.stop();
      // A check links the tables into a folder that is gone a moment later.
      var tables = FileStoreDirectory.liveDatabase(node.storeDirectory()).orElseThrow();
      settle(tables);
      for (var suffix : List.of(".sst", ".seg")) {
        var folder = suffix.equals(".sst") ? tables : dir.resolve("n1/raft");
        node.start(OFTEN, WAIT).awaitReady();
        assertEquals(VALUE, Kv.read(node, "k"));
        var rotten = flip(folder, suffix, VALUE);
        assertEquals(1, node.awaitExit());
        awaitDamaged(node, suffix);
        node.stop();
        flip(folder, suffix, rotten);
      }
    }
  }

  @Test
  void aMemberThatDiffersFromTheMajorityStopsAndCanBeReplaced() throws Exception {
    try (var cluster = LocalCluster.start(dir, OFTEN)) {
      var sound = cluster.nodes.getFirst();
      var odd = cluster.nodes.getLast();
      Kv.put(odd, "k", VALUE);
      odd.awaitOutput("2 other voters have the same keys at revision 2");
      long id = odd.status().getHeader().getMemberId();
      odd.stop();
      changeTheValue(FileStoreDirectory.liveDatabase(odd.storeDirectory()).orElseThrow());
      odd.start(OFTEN).awaitOutput("differ from those of 2 of 3 voters");
      assertEquals(1, odd.awaitExit());
      odd.start().awaitOutput("cannot start");
      assertEquals(1, odd.awaitExit());
      awaitDamaged(odd, "differ");

      sound.care().remove(RemoveRequest.newBuilder().setMemberId(id).build());
      var aside = SetAsideRequest.newBuilder().setMemberId(id).build();
      var stranger = odd.care();
      assertThrows(StatusRuntimeException.class, () -> stranger.setAside(aside));
      PeerCredentials.tokenIn(dir.resolve("n3/owner-token")).attachTo(odd.care()).setAside(aside);
      var kept =
          dir.resolve(
              "n3/set-aside-damaged-%016x-%016x"
                  .formatted(sound.status().getHeader().getClusterId(), id));
      assertTrue(Files.exists(kept));
      odd.care().join(JoinRequest.newBuilder().addMembers(sound.peerAddress()).build());
      assertEquals(VALUE, Kv.read(odd.awaitReady(), "k"));
      odd.await("the end of the damaged data", Duration.ofSeconds(20), () -> Files.notExists(kept));
      cluster.awaitEqualHashes();
    }
  }

  /**
   * Merges the table of values. RocksDB would do so after the first read, and could replace a
   * rotten file with a sound one from its cache.
   */
  private static void settle(Path database) throws RocksDBException {
    var families = new ArrayList<ColumnFamilyHandle>();
    try (var db = open(database, families);
        var options = new CompactRangeOptions()) {
      options.setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForce);
      db.compactRange(families.getLast(), null, null, options);
    }
  }

  /** Writes another value with right checksums, as a fault of the memory would. */
  private static void changeTheValue(Path database) throws RocksDBException {
    var families = new ArrayList<ColumnFamilyHandle>();
    try (var db = open(database, families);
        var events = db.newIterator(families.getLast())) {
      events.seekToFirst();
      var row = events.value();
      row[new String(row, StandardCharsets.ISO_8859_1).indexOf(VALUE)] = 'A';
      db.put(families.getLast(), events.key(), row);
    }
  }

  private static RocksDB open(Path database, List<ColumnFamilyHandle> families)
      throws RocksDBException {
    RocksDB.loadLibrary();
    var plain = new ColumnFamilyOptions().setCompressionType(CompressionType.NO_COMPRESSION);
    return RocksDB.open(database.toString(), Database.families(plain, plain), families);
  }
}
