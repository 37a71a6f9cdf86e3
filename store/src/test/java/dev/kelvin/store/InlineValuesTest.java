package dev.kelvin.store;

import static dev.kelvin.store.rocks.RowFormat.INLINE_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.raft.Entry;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.ReadBudget;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.rocks.StoreConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/** Every way to read, while small values move into the rows of their keys, and out again. */
class InlineValuesTest {
  /** More than an event loop scans, and than one piece converts. */
  private static final int KEYS = 700;

  /** Both sides of the limits for rows, for the block cache, for batches and for caches. */
  private static final int[] VALUE_BYTES = {
    0,
    1,
    20,
    20,
    100,
    100,
    100,
    INLINE_BYTES - 1,
    INLINE_BYTES,
    INLINE_BYTES + 1,
    2047,
    2048,
    4095,
    4096
  };

  private static final int LARGE_BYTES = 66 << 10;
  private static final RangeRequest ALL = Feed.range("k", "l");

  private final SimStoreDirectory directory = new SimStoreDirectory();
  private final Model model = new Model();
  private final List<Entry> log = new ArrayList<>();
  private Store store = open();
  private Feed feed = new Feed(store);
  private int onEventLoop;
  private int handedOver;

  private static final class Requests extends RandomRequests {
    private final Random random;

    Requests(Random random) {
      super(random);
      this.random = random;
    }

    @Override
    public ByteString key() {
      return name(random.nextInt(KEYS));
    }

    @Override
    ByteString value() {
      var value =
          new byte
              [random.nextInt(50) == 0
                  ? LARGE_BYTES
                  : VALUE_BYTES[random.nextInt(VALUE_BYTES.length)]];
      Arrays.fill(value, (byte) random.nextInt(3));
      return ByteString.copyFrom(value);
    }
  }

  private static ByteString name(int key) {
    return Feed.bytes("k%03d".formatted(key));
  }

  private Store open() {
    var opened = Store.open(directory, StoreConfig.simulated());
    opened.files().inlineValues(true);
    return opened;
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void run(MessageLite request) {
    long number = feed.add(request);
    log.addAll(feed.apply());
    assertEquals(model.run(request), feed.outcomes.remove(number));
  }

  private void put(int key, ByteString value) {
    run(PutRequest.newBuilder().setKey(name(key)).setValue(value).build());
  }

  /** Returns how many rows had their values. */
  private int visitEarlierRelease(Random random) throws RocksDBException {
    store.flush();
    store.close();
    int inline = EarlierRows.removeValues(directory, random);
    store = open();
    feed = new Feed(store);
    return inline;
  }

  private void crash() {
    store.close();
    store = open();
    store.apply(
        log.subList((int) store.applied().index(), log.size()), StateMachine.Listener.NOBODY);
    feed = new Feed(store);
  }

  private void finishHousekeeping() {
    while (store.hasHousekeeping()) {
      store.housekeep();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void everyReadAnswersLikeTheModel(long seed) throws RocksDBException {
    var random = new Random(seed);
    var requests = new Requests(random);
    for (int round = 0; round < 60; round++) {
      for (int i = round % 30 == 0 ? KEYS : 5; i > 0; i--) {
        put(random.nextInt(random.nextBoolean() ? KEYS : 3), requests.value());
      }
      run(requests.command(model.revision()));
      switch (random.nextInt(12)) {
        case 0 -> visitEarlierRelease(random);
        case 1 -> crash();
        case 2 -> store.flush();
        case 3, 4, 5, 6 -> store.housekeep();
        default -> {}
      }
      for (int i = 0; i < 6; i++) {
        compare(requests.range(model.revision()), random);
      }
      compare(requests.readOnlyTxn(model.revision()));
      if (round % 20 == 19) {
        compare(ALL, random);
        compareWithUnconvertedStore(random);
      }
    }
    assertTrue(onEventLoop > 20 && handedOver > 20, onEventLoop + " and " + handedOver);
  }

  private void compare(RangeRequest range, Random random) {
    var expected = model.range(range);
    assertEquals(
        expected,
        Cursors.read(store.cursor(range, 0), 1 + random.nextInt(KEYS), 1 << 14),
        range::toString);
    var quick = store.lookup(range);
    assertTrue(quick == null || quick.equals(expected), range::toString);
    if (!range.getRangeEnd().isEmpty()) {
      onEventLoop += quick == null ? 0 : 1;
      handedOver += quick == null ? 1 : 0;
    }
    StoreModelTest.partsAddUp(model, store, range, 1 + random.nextInt(1 << 18));
  }

  private void compare(TxnRequest txn) {
    var expected = model.run(txn);
    var whole = store.txn(txn);
    assertEquals(
        expected, whole instanceof Outcome.Unread unread ? unread.read() : whole, txn::toString);
    for (var budget : List.of(ReadBudget.EVENT_LOOP, ReadBudget.THREAD)) {
      var quick = store.txn(txn, budget);
      assertTrue(quick == null || quick.equals(expected), txn::toString);
    }
  }

  private void compareWithUnconvertedStore(Random random) throws RocksDBException {
    var otherDirectory = new SimStoreDirectory();
    try (var other = Store.open(otherDirectory, StoreConfig.simulated())) {
      other.apply(log, StateMachine.Listener.NOBODY);
      other.flush();
    }
    EarlierRows.removeValues(otherDirectory, random);
    try (var other = Store.open(otherDirectory, StoreConfig.simulated())) {
      assertEquals(other.hash(), store.hash());
      assertEquals(other.digest(), store.digest());
      for (long revision :
          List.of(model.revision(), Math.max(1, model.revision() - random.nextInt(20)))) {
        assertEquals(other.historyHash(revision), store.historyHash(revision));
        assertEquals(other.keysHash(revision), store.keysHash(revision));
      }
    }
    otherDirectory.discard(otherDirectory.live());
  }

  private Random fillAsEarlierRelease() throws RocksDBException {
    for (int key = 0; key < KEYS; key++) {
      put(key, Feed.bytes("old"));
    }
    var random = new Random(1);
    assertEquals(KEYS, visitEarlierRelease(random));
    return random;
  }

  @Test
  void oneReadConvertsAllKeysIfThereIsRoom() throws RocksDBException {
    var random = fillAsEarlierRelease();
    store.files().inlineValues(false);
    feed.read(Feed.range("k500", ""));
    finishHousekeeping();
    assertEquals(0, visitEarlierRelease(random));

    feed.read(Feed.range("k500", ""));
    finishHousekeeping();
    assertEquals(model.range(ALL), Cursors.range(store, ALL));
    assertFalse(store.hasHousekeeping());
    assertEquals(KEYS, visitEarlierRelease(random));
  }

  @Test
  void aConversionNeverUndoesAWriteBesideIt() throws Exception {
    var random = fillAsEarlierRelease();
    for (int round = 0; round < 10; round++) {
      feed.read(ALL);
      var conversion = CompletableFuture.runAsync(this::finishHousekeeping);
      for (int key = 0; key < KEYS && !conversion.isDone(); key += 1 + random.nextInt(20)) {
        if (random.nextInt(4) == 0) {
          run(DeleteRangeRequest.newBuilder().setKey(name(key)).build());
        } else {
          put(key, Feed.bytes("new" + round));
        }
      }
      conversion.get();
      assertEquals(model.range(ALL), Cursors.page(store, ALL, 0));
      visitEarlierRelease(random);
    }
  }
}
