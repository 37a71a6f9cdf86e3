package dev.kelvin.store.rocks;

import static dev.kelvin.store.Feed.bytes;
import static dev.kelvin.store.Feed.compaction;
import static dev.kelvin.store.Feed.delete;
import static dev.kelvin.store.Feed.put;
import static dev.kelvin.store.Feed.range;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.Feed;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.ChangeListener;
import dev.kelvin.store.model.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a store tells of its changes. */
class ChangesTest {
  private final SimStoreDirectory directory = new SimStoreDirectory();

  @Test
  void aRevisionThatIsStillBeingWrittenIsNotToldOf() throws Exception {
    long revision;
    try (var store = Store.open(directory, StoreConfig.simulated())) {
      new Feed(store).run(put("a", "1"));
      revision = store.revision();
      store.flush();
    }
    var unfinished = new Version(revision + 1, 0, revision + 1, 1, 0, bytes("2"));
    var database = Database.open(directory.env(), directory.live(), StoreConfig.simulated(), false);
    var rows = new RowBatch(database.events());
    rows.putEvent(
        RowFormat.event(revision + 1, 0),
        RowFormat.eventHead(bytes("b"), unfinished, null),
        unfinished.value());
    database.write(rows);
    database.flush();
    database.retire();
    try (var store = Store.open(directory, StoreConfig.simulated())) {
      var told = new ArrayList<String>();
      var read = store.changes(1, 0, (c, _) -> told.add(c.kv().getKey().toStringUtf8()));
      assertEquals(List.of("a"), told);
      assertEquals(revision, read.through());
    }
  }

  @Test
  void aScanGivesReplacedVersionsUntilTheyAreCompacted() {
    try (var store = Store.open(directory, StoreConfig.simulated())) {
      var feed = new Feed(store);
      for (int i = 0; i < 100; i++) {
        // Most replaced versions are neighbours.
        feed.run(put("k%02d".formatted(i % 30 == 29 ? i - 20 : i), "v" + i));
      }
      var replaced = feed.read(range("k", "l")).getKvsList();
      feed.run(delete("k", "l"));
      feed.run(compaction(store.revision() - 1));
      assertEquals(replaced, replacedByLastRevision(store));
      feed.run(compaction(store.revision()));
      assertEquals(Collections.nCopies(replaced.size(), null), replacedByLastRevision(store));
    }
  }

  private static List<KeyValue> replacedByLastRevision(Store store) {
    while (store.housekeep()) {
      // Until the compacted versions are gone.
    }
    var replaced = new ArrayList<KeyValue>();
    store.changes(store.revision(), 0, (change, previous) -> replaced.add(previous.apply(change)));
    return replaced;
  }

  /** Otherwise a short change that waits for a watcher would keep the whole entry in memory. */
  @Test
  void aShortChangeSharesNoMemoryWithALongEntryBeforeIt() {
    var oneBatch =
        new StoreConfig(
            8 << 20,
            1L << 30,
            1 << 20,
            8 << 20,
            4,
            4,
            4,
            600,
            false,
            CommandCodec.standard(),
            MemoryPlan.ofHeap(1 << 30));
    try (var store = Store.open(directory, oneBatch)) {
      var told = new ArrayList<Change>();
      store.listen(
          new ChangeListener() {
            @Override
            public boolean wanted() {
              return true;
            }

            @Override
            public void changed(List<Change> changes, long revision) {
              told.addAll(changes);
            }
          });
      var feed = new Feed(store);
      feed.add(
          TxnRequest.newBuilder()
              .addSuccess(RequestOp.newBuilder().setRequestPut(put("a", "1")))
              .addSuccess(RequestOp.newBuilder().setRequestPut(put("long", "x".repeat(10_000))))
              .build());
      feed.add(delete("a", "b"));
      for (var entry : feed.apply()) {
        Arrays.fill(entry.data(), (byte) 0);
      }
      assertEquals(3, told.size());
      assertEquals(bytes("a"), told.getLast().kv().getKey());
    }
  }
}
