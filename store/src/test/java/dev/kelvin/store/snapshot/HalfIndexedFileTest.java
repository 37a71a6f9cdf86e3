package dev.kelvin.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.format.Feature;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.store.Feed;
import dev.kelvin.store.Store;
import dev.kelvin.store.etcd.EtcdExport;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.ClosedStore;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files that an earlier release made in the middle of a large command. */
class HalfIndexedFileTest {
  private static final StoreConfig CONFIG = StoreConfig.sized(4 << 20, 4 << 20);
  private static final Member MEMBER =
      new Member(1, "a", List.of("a:1"), List.of(), false, 1, Feature.NEWEST_COMMAND_VERSION);
  private static final int KEYS = 10;

  @TempDir Path directory;

  /** The keys of revision 2 lack their index rows, or revision 3 has only its first event. */
  private Path file(boolean published, boolean forEtcd) throws IOException {
    var stored = FileStoreDirectory.open(directory.resolve("source"));
    try (var store = Store.open(stored, CONFIG)) {
      var feed = new Feed(store);
      feed.run(new MemberChange.Found(7, MEMBER));
      feed.run(Feed.grant(5, 60));
      var txn = TxnRequest.newBuilder();
      for (int i = 0; i < KEYS; i++) {
        txn.addSuccessBuilder().setRequestPut(Feed.put("key" + i, "value", 5));
      }
      feed.run(txn.build());
    }
    var key = Feed.bytes("key9");
    ClosedStore.change(
        stored,
        CONFIG,
        (meta, rows) -> {
          if (published) {
            rows.delete(RowFormat.now(key));
            rows.delete(RowFormat.attached(5, key));
          } else {
            rows.putVersion(Feed.bytes("half"), new Version(3, 0, 3, 1, 0, key), null);
          }
          return meta.withIndexed(!published);
        });
    var path = Path.of(stored.live());
    var header = SnapshotHeaders.of(path, 0, "old", () -> false);
    var file = directory.resolve("snapshot.db");
    // The export checks the number of keys, which that release did not.
    var origin = header.origin().toBuilder().setKeys(published ? KEYS : KEYS + 1).build();
    var content =
        forEtcd
            ? new EtcdExport(path, origin, () -> false)
            : new NativeExport(header, path, _ -> {});
    try (var export =
            new SnapshotExport(header, HistoryStatus.getDefaultInstance(), content, _ -> {});
        var out = Files.newOutputStream(file)) {
      export.writeTo(out);
    }
    return file;
  }

  @ParameterizedTest
  @CsvSource({"true,false", "false,false", "true,true", "false,true"})
  void opensWholeAlsoWithABump(boolean published, boolean forEtcd) throws IOException {
    var founded = FileStoreDirectory.open(directory.resolve("founded"));
    var result =
        new Restoration(file(published, forEtcd), 100, true)
            .restore(founded, CONFIG, new NewCluster(new MemberChange.Found(9, MEMBER)));

    assertEquals(KEYS, result.header().keys());
    try (var store = Store.open(founded, CONFIG)) {
      var feed = new Feed(store);
      assertEquals(102, store.revision());
      feed.run(Feed.put("later", ""));
      for (long revision : new long[] {0, 102}) {
        var range = Feed.range("a", "l").toBuilder().setRevision(revision).build();
        assertEquals(KEYS, feed.read(range).getKvsCount());
      }
      assertEquals(KEYS, store.leaseKeys(5).keys().size());
    }
  }

  @Test
  void aStoreWhoseIndexLacksKeysIsNotExportedForEtcd() throws IOException {
    file(true, false);
    var stored = FileStoreDirectory.open(directory.resolve("source"));
    ClosedStore.change(stored, CONFIG, (meta, _) -> meta.withIndexed(true));
    try (var store = Store.open(stored, CONFIG)) {
      var refusal =
          assertThrows(
              BadSnapshotFileException.class,
              () -> store.export(SnapshotExport.Format.ETCD, 0, ""));
      assertTrue(refusal.getMessage().contains("has 9 keys"), refusal.getMessage());
    }
  }
}
