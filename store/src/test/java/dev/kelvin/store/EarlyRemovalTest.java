package dev.kelvin.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.rocks.StoreConfig;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A store that waits for a snapshot removes what the cluster has compacted meanwhile. */
@NullMarked
class EarlyRemovalTest {
  private static final Outcome COMPACTED = new Outcome.Failed(ApiError.COMPACTED);

  private final SimStoreDirectory directory = new SimStoreDirectory();
  private Store store = Store.open(directory, StoreConfig.simulated());

  @BeforeEach
  void remove() {
    var feed = new Feed(store);
    for (int revision = 2; revision <= 6; revision++) {
      feed.run(Feed.put("key", "of " + revision));
    }
    store.files().removeEarly(100);
    while (store.hasHousekeeping()) {
      store.housekeep();
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static RangeRequest at(long revision) {
    return Feed.range("key", "").toBuilder().setRevision(revision).build();
  }

  @Test
  void readersSeeTheCompactionAlsoAfterARestart() {
    assertEquals(4, store.meter().removedVersions());
    assertEquals(COMPACTED, Cursors.range(store, at(5)));

    store.flush();
    store.close();
    store = Store.open(directory, StoreConfig.simulated());

    assertEquals(COMPACTED, Cursors.range(store, at(5)));
    assertEquals(6, store.changes(2, 0, (_, _) -> true).firstKept(2));
    assertEquals("of 6", new Feed(store).read(at(6)).getKvs(0).getValue().toStringUtf8());
  }

  @Test
  void entriesHaveTheSameEffectAsOnOtherMembers() {
    var feed = new Feed(store);
    var txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().setRequestRange(at(3));
    txn.addSuccessBuilder().setRequestPut(Feed.put("other", "v"));

    assertEquals(new Outcome.Failed(ApiError.TIMEOUT), feed.run(txn.build()));
    assertEquals(1, feed.read(Feed.range("other", "")).getCount());
    assertInstanceOf(Outcome.Done.class, feed.run(Feed.compaction(3)));
  }
}
