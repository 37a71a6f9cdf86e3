package dev.kelvin.store;

import static dev.kelvin.store.Feed.bytes;
import static dev.kelvin.store.Feed.compaction;
import static dev.kelvin.store.Feed.delete;
import static dev.kelvin.store.Feed.grant;
import static dev.kelvin.store.Feed.put;
import static dev.kelvin.store.Feed.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.model.ReadBudget;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** How much of the database a read touches, as RocksDB counts it. */
class ReadCostTest {
  private final Store store = Store.open(new SimStoreDirectory(), StoreConfig.simulated());
  private final Feed feed = new Feed(store);

  /** RocksDB counts for each thread, in all databases. This one only gives access to the counts. */
  private RocksDB counting;

  private PerfContext counts;

  @BeforeEach
  void count(@TempDir Path path) throws RocksDBException {
    store.files().inlineValues(true);
    counting = RocksDB.open(path.toString());
    counting.setPerfLevel(PerfLevel.ENABLE_COUNT);
    counts = counting.getPerfContext();
  }

  @AfterEach
  void close() {
    counting.close();
    store.close();
  }

  private void fill(String prefix, int keys, String value) {
    for (int i = 0; i < keys; i++) {
      feed.add(put(prefix + i, value));
    }
    feed.apply();
  }

  /** Takes a tenth of the revisions that {@link #fill} takes. */
  private void fillInTens(String prefix, int keys, String value) {
    for (int first = 0; first < keys; first += 10) {
      var txn = TxnRequest.newBuilder();
      for (int i = first; i < first + 10; i++) {
        txn.addSuccessBuilder().setRequestPut(put(prefix + i, value));
      }
      feed.run(txn.build());
    }
  }

  private void compact() {
    feed.run(compaction(store.revision()));
    housekeep();
  }

  private void housekeep() {
    while (store.hasHousekeeping()) {
      store.housekeep();
    }
  }

  private void assertFewRowsPassed() {
    long rows = counts.getInternalKeySkippedCount() + counts.getInternalDeleteSkippedCount();
    assertTrue(rows < 100, rows + " rows");
  }

  /** Returns the number of keys. Afterwards, {@link #counts} has the cost of this read. */
  private long read(RangeRequest request, long revision) {
    counts.reset();
    return feed.read(request.toBuilder().setRevision(revision).build()).getCount();
  }

  @Test
  void aRangeOfSmallValuesReadsNoEvent() {
    fill("k", 2000, "v".repeat(RowFormat.INLINE_BYTES));
    long revision = store.revision();
    fill("x", 1000, "v");
    for (long at : new long[] {0, revision}) {
      assertEquals(111, read(range("k2", "k3"), at));
      assertTrue(counts.getFromMemtableCount() <= 1, "only the row of the state");
    }
    counts.reset();
    store.keysHash(0);
    assertEquals(1, counts.getFromMemtableCount());
  }

  /** An event loop makes these calls. */
  @Test
  void aLookupGivesUpAtWhateverTakesLong() {
    fill("a", 100, "v");
    long revision = store.revision();
    fill("many", 1000, "v");
    fill("large", 3, "v".repeat(100_000));
    fill("long".repeat(20_000), 10, "v");
    fill("queue", 1000, "v");
    for (int i = 0; i < 1000; i++) {
      feed.run(delete("queue" + i, ""));
    }
    assertNotNull(store.lookup(range("a", "b")));
    for (var costly :
        List.of(
            range("many", "manz").toBuilder().setCountOnly(true),
            range("large", "largf").toBuilder(),
            range("long", "lonh").toBuilder().setCountOnly(true),
            range("queue", "queuf").toBuilder(),
            range("a", "b").toBuilder().setRevision(revision))) {
      counts.reset();
      assertNull(store.lookup(costly.build()), costly::toString);
      var txn = TxnRequest.newBuilder();
      txn.addSuccessBuilder().setRequestRange(costly);
      assertNull(store.txn(txn.build(), ReadBudget.EVENT_LOOP), costly::toString);
      long rows = counts.getInternalKeySkippedCount() + counts.getInternalDeleteSkippedCount();
      assertTrue(rows < 600, rows + " rows");
    }
  }

  @Test
  void aLookupDoesNotReadTheDisk() {
    fill("a", 100, "v");
    store.flush();
    assertNull(store.lookup(range("a", "b")));
    assertEquals(100, read(range("a", "b"), 0));
    assertNotNull(store.lookup(range("a", "b")));
  }

  @Test
  void aMissingKeyCostsNothingForCompactedKeysBeforeIt() {
    fill("d", 1000, "v");
    feed.run(delete("d", "e"));
    feed.run(put("z", "v"));
    long revision = store.revision();
    compact();
    for (int i = 0; i < 20; i++) {
      feed.run(put("e", "v"));
    }
    for (var end : new String[] {"", "f"}) {
      assertEquals(0, read(range("e", end), revision));
      assertEquals(0, counts.getInternalDeleteSkippedCount(), "up to '" + end + "'");
    }
  }

  /** As with a lock, a queue or the registrations of services. */
  @Test
  void aRangeCostsNothingForTheKeysThatWereDeletedInIt() {
    feed.run(put("a5", "stays"));
    var random = new Random(1);
    for (int i = 0; i < 1000; i++) {
      var key = "a" + random.nextLong(Long.MAX_VALUE);
      feed.run(put(key, "v"));
      assertEquals(2, read(range("a", "b"), 0));
      assertFewRowsPassed();
      feed.run(delete(key, ""));
    }
    counts.reset();
    feed.run(delete("a", "b"));
    assertFewRowsPassed();
    assertEquals(0, read(range("a", "b"), 0));
  }

  @Test
  void aLeaseCostsNothingForTheKeysThatItHad() {
    feed.run(grant(1, 60));
    for (int i = 0; i < 1000; i++) {
      feed.run(put("a" + i, "v", 1));
      counts.reset();
      assertEquals(List.of(bytes("a" + i)), store.leaseKeys(1).keys());
      assertFewRowsPassed();
      feed.run(delete("a" + i, ""));
    }
  }

  @Test
  void aRangeCostsNothingForTheKeysThatALargeCommandDeleted() {
    fill("a", 1000, "v");
    feed.run(delete("a", "b"));
    housekeep();
    assertEquals(0, read(range("a", "b"), 0));
    assertTrue(counts.getNextOnMemtableCount() < 100, counts.getNextOnMemtableCount() + " rows");
  }

  @Test
  void anOldRevisionCostsNothingForCompactedVersions() {
    fill("a", 3, "v");
    for (int i = 0; i < 1000; i++) {
      feed.add(put("a1", "v"));
    }
    feed.apply();
    compact();
    feed.run(delete("a2", ""));
    assertEquals(3, read(range("a", "b"), store.revision() - 1));
    assertFewRowsPassed();
  }

  @Test
  void aShortListDoesNotReadManyRevisionsSince() {
    fill("a", 20, "v");
    long revision = store.revision();
    fill("b", 1000, "v");
    for (long limit : new long[] {0, 1}) {
      assertEquals(20, read(range("a", "b").toBuilder().setLimit(limit).build(), revision));
      assertFewRowsPassed();
    }
  }

  @Test
  void aLongListSomeRevisionsBehindIsNotCountedKeyByKey() {
    fill("a", 10_000, "v");
    var page = range("a", "b").toBuilder().setLimit(1).build();
    read(page, 0);
    housekeep();
    long revision = store.revision();
    fill("b", 10, "v");
    assertEquals(10_000, read(page, revision));
    assertFewRowsPassed();
  }

  @Test
  void aShortListDoesNotReadAllValuesThatWereWrittenSince() {
    fill("a", 20, "v");
    long revision = store.revision();
    fillInTens("b", 150, "v".repeat(1 << 20));
    assertEquals(20, read(range("a", "b"), revision));
    assertTrue(
        counts.getInternalKeySkippedCount() < 150, counts.getInternalKeySkippedCount() + " rows");
  }

  @Test
  void twoListsDoNotReadTheChangesAgainForEachPage() {
    fill("a", 20, "v");
    long revision = store.revision();
    // The changed keys of one revision can be remembered, but not those of two.
    fillInTens("b".repeat(30_000), 100, "v");
    for (int page = 0; page < 3; page++) {
      for (int list = 0; list < 2; list++) {
        assertEquals(20 - list, read(range("a", "b"), revision - list));
        assertTrue(
            page == 0 || counts.getInternalKeySkippedCount() < 100,
            counts.getInternalKeySkippedCount() + " rows");
      }
    }
  }
}
