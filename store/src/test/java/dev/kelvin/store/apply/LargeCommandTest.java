package dev.kelvin.store.apply;

import static dev.kelvin.store.Feed.bytes;
import static dev.kelvin.store.Feed.delete;
import static dev.kelvin.store.Feed.grant;
import static dev.kelvin.store.Feed.put;
import static dev.kelvin.store.Feed.range;
import static dev.kelvin.store.Feed.revoke;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.auth.Users;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.Feed;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.ChangeListener;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.DatabaseSource;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that change more keys than one write holds: the store's bound is a few keys here. */
class LargeCommandTest {
  private static final int KEYS = 200;

  private final SimStoreDirectory directory = new SimStoreDirectory();
  private Store store = Store.open(directory, StoreConfig.simulated());
  private Feed feed = new Feed(store);

  @AfterEach
  void close() {
    store.close();
  }

  private void fill(long lease) {
    for (int i = 0; i < KEYS; i++) {
      feed.add(put("k%03d".formatted(i), "v" + i, lease));
    }
    feed.apply();
  }

  /** As a power loss leaves the store: what was not flushed is gone. */
  private void reopen() {
    store.close();
    store = Store.open(directory, StoreConfig.simulated());
    feed = new Feed(store);
  }

  /** Makes the deletion of all keys one that needs a third step, because their leases differ. */
  private void attachOneKey() {
    feed.run(grant(8, 100));
    feed.run(put("k100", "", 8));
  }

  private long count() {
    return feed.read(range("k", "l")).getCount();
  }

  private List<String> keys() {
    return feed.read(range("a", "z")).getKvsList().stream()
        .map(kv -> kv.getKey().toStringUtf8())
        .toList();
  }

  /** Has something done as soon as a revision is the current one. */
  private void whenChanged(BiConsumer<List<Change>, Long> action) {
    store.listen(
        new ChangeListener() {
          @Override
          public boolean wanted() {
            return true;
          }

          @Override
          public void changed(List<Change> changes, long revision) {
            action.accept(changes, revision);
          }
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readersMeetAllOfItOrNothing(boolean thirdStep) {
    fill(0);
    if (thirdStep) {
      attachOneKey();
    }
    long before = store.revision();
    var counts = new ArrayList<Long>();
    whenChanged(
        (changes, revision) -> {
          // The newest versions may not be indexed yet; whoever reads now must not notice.
          counts.add(count());
          assertEquals(0, feed.read(range("k007", "")).getCount());
          assertEquals(
              KEYS, feed.read(range("k", "l").toBuilder().setRevision(before).build()).getCount());
          assertNull(changes);
          assertEquals(before + 1, revision);
        });
    var outcome = feed.run(delete("k", "l"));
    assertEquals(KEYS, ((DeleteRangeResponse) ((Outcome.Done) outcome).response()).getDeleted());
    assertEquals(List.of(0L), counts);
    assertEquals(0, count());
    assertEquals(before + 1, store.revision());
  }

  @Test
  void theKeysOfALeaseAreRightAsSoonAsItsRevisionIsTheCurrentOne() {
    feed.run(grant(7, 100));
    fill(7);
    feed.run(put("moved", "", 0));
    var keys = new ArrayList<List<ByteString>>();
    var within = new ArrayList<Boolean>();
    whenChanged(
        (_, _) -> {
          keys.add(store.leaseKeys(7).keys());
          within.add(store.leasesWithin(List.of(7L), readable("k", "l")) == 1);
          within.add(store.leasesWithin(List.of(7L), readable("m", "n")) == 1);
        });
    feed.run(
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete("k", "l")))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put("moved", "", 7)))
            .build());
    assertEquals(List.of(List.of(bytes("moved"))), keys);
    assertEquals(List.of(false, true), within);
    assertEquals(List.of(bytes("moved")), store.leaseKeys(7).keys());
  }

  @Test
  void theRightToALeaseIsCheckedWithoutLoadingItsKeys() {
    feed.run(grant(7, 100));
    for (int i = 0; i < 100; i++) {
      feed.run(put("a" + i + "x".repeat(100_000), "", 7));
    }
    fill(0);
    attachOneKey();
    var ranges = readable("a", "b");
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    var allocated = new AtomicLong(Long.MAX_VALUE);
    whenChanged(
        (_, _) -> {
          long before = threads.getCurrentThreadAllocatedBytes();
          assertEquals(1, store.leasesWithin(List.of(7L), ranges));
          allocated.set(threads.getCurrentThreadAllocatedBytes() - before);
        });
    feed.run(delete("k", "l"));
    assertTrue(allocated.get() < 5_000_000, allocated + " bytes");
  }

  private static KeyRanges readable(String from, String end) {
    var auth =
        Users.after(
            AuthState.NONE,
            Users.addRole("r"),
            Users.permit("r", Permission.Type.READ, from, end),
            Users.add("root", ""),
            Users.grant("root", "root"),
            Users.add("u", ""),
            Users.grant("u", "r"),
            Users.ENABLE);
    return auth.readable(Users.client(auth, "u"));
  }

  @ParameterizedTest
  @CsvSource({"false, other", "true, other", "false, k100 among them", "true, k100 among them"})
  void aCrashAfterItsRevisionBecameTheCurrentOneLosesNothing(boolean flushed, String other) {
    feed.run(grant(7, 100));
    fill(7);
    feed.run(put(other, "stays"));
    store.flush();
    long applied = store.applied().index();
    whenChanged(
        (_, _) -> {
          if (flushed) {
            store.flush();
          }
          throw new IllegalStateException("power loss");
        });
    var command = revoke(7);
    assertThrows(IllegalStateException.class, () -> feed.run(command));
    reopen();
    if (flushed) {
      assertEquals(applied + 1, store.applied().index());
    } else {
      assertEquals(applied, store.applied().index());
      assertEquals(KEYS + 1, feed.read(range("a", "z")).getCount());
      feed.run(command);
    }
    assertEquals(List.of(other), keys());
    assertNull(store.lease(7));
    assertNull(store.leaseKeys(7));
    feed.run(grant(7, 100));
    assertEquals(List.of(), store.leaseKeys(7).keys());
  }

  @Test
  void keysBesideDeletedOnesStayWithTheirLeaseAndDeletedOnesCanReturn() {
    feed.run(grant(7, 100));
    fill(7);
    feed.run(put("k198\0", "", 7));
    feed.run(delete("k001", "k198\0"));
    feed.run(put("k050", "again", 7));
    store.flush();
    reopen();
    var left = List.of("k000", "k050", "k198\0", "k199");
    assertEquals(left, keys());
    assertEquals(left.stream().map(Feed::bytes).toList(), store.leaseKeys(7).keys());
    assertEquals(1, feed.read(range("k050", "")).getKvs(0).getVersion());
  }

  /** The first and the last deleted key are as far apart as if all were neighbours. */
  @Test
  void aKeyBetweenRangesThatAreDeletedInAnyOrderStays() {
    fill(0);
    var txn = TxnRequest.newBuilder();
    for (var range : List.of(delete("k000", "k100"), delete("k199", "l"), delete("k101", "k199"))) {
      txn.addSuccess(RequestOp.newBuilder().setRequestDeleteRange(range));
    }
    feed.run(txn.build());
    assertEquals(List.of("k100"), keys());
  }

  @Test
  void anInterruptedLargeCommandIsCompletedWithoutAnotherEntry() {
    fill(0);
    attachOneKey();
    whenChanged(
        (_, _) -> {
          throw new IllegalStateException("broken off, as by a full disk");
        });
    assertThrows(IllegalStateException.class, () -> feed.run(delete("k", "l")));
    assertThrows(NoSpaceException.class, store::checkpoint);
    store.apply(List.of(), StateMachine.Listener.NOBODY);
    store.discard(store.checkpoint());
    assertEquals(0, count());
  }

  @Test
  void rowsOfAnIncompleteCommandAreRemovedAfterACrash() throws Exception {
    fill(0);
    store.flush();
    var hash = store.hash(HashKVRequest.getDefaultInstance());
    store.close();
    var database =
        new CachedDatabase(directory.env(), directory.live(), StoreConfig.simulated(), false);
    var meta = Meta.decode(database.get(Meta.ROW));
    try (var base = DatabaseSource.latest(database, meta);
        var write =
            new StreamedWrite(
                database,
                meta,
                new LeaseBatch(base, new LeaseTable(), new RowBatch(database.events())),
                new RowBatch(database.events()),
                1 << 10)) {
      for (int i = 0; i < KEYS / 2; i++) {
        var key = bytes("k%03d".formatted(i));
        write.write(key, Version.tombstone(meta.revision() + 1, i), write.current(key));
      }
      write.flush();
      database.flush();
    }
    database.retire();
    reopen();
    assertEquals(KEYS, count());
    assertEquals(hash, store.hash(HashKVRequest.getDefaultInstance()));
    // The revision is free for another change: nothing of the half written one may show in it.
    feed.run(put("other", "new"));
    var changes = new ArrayList<Change>();
    store.changes(store.revision(), 0, (change, _) -> changes.add(change));
    assertEquals(List.of(bytes("other")), changes.stream().map(c -> c.kv().getKey()).toList());
    assertEquals(KEYS, count());
  }
}
