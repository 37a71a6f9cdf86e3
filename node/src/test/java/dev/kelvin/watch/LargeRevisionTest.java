package dev.kelvin.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.sim.SimStoreDirectory;
import dev.kelvin.store.Change;
import dev.kelvin.store.Feed;
import dev.kelvin.store.Reader;
import dev.kelvin.store.Store;
import dev.kelvin.store.StoreConfig;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Revisions with more in them than an answer takes, or than all clients' answers may together. */
class LargeRevisionTest {
  private static final int VALUE_BYTES = 1000;
  private static final WatchLimits LIMITS =
      new WatchLimits(1 << 20, 10_000, 10_000, 100_000, 500_000, 1 << 30);
  private static final long PART_BYTES = 40_000;

  /** The lists of all watches together hold 3000 events. */
  private static final WatchLimits SHORT_LISTS =
      new WatchLimits(
          1 << 20, 256 << 10, 1 << 20, 3000L * PendingEvent.REFERENCE_BYTES, 1L << 30, 1 << 30);

  /** The first key, or the end of a range that has none. */
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  private final Store store = Store.open(new SimStoreDirectory(), StoreConfig.simulated());
  private final Feed feed = new Feed(store);
  private final AtomicInteger walks = new AtomicInteger();
  private final Watches watches = new Watches(counting(store), LIMITS);

  /** A client that takes its answers when it is told to. */
  private final class Client implements WatchSink {
    private final WatchStream stream;
    private final List<String> heard = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();
    private long held;
    private boolean refused;

    Client(Watches watches) {
      stream = watches.open(this).orElseThrow();
    }

    void watch(long start) {
      watch(ALL, start);
    }

    /** Watches all keys from the given one on. */
    void watch(ByteString from, long start) {
      stream.create(new WatchRequest(0, from, ALL, start, false, false, true, false, PART_BYTES));
    }

    /** Reads all that it was told. */
    void read() {
      held = 0;
      stream.taken();
      if (refused) {
        refused = false;
        stream.room();
      }
    }

    @Override
    public boolean events(long watch, long revision, List<Event> told, boolean more) {
      if (held > 0) {
        refused = true;
        return false;
      }
      held = told.stream().mapToLong(Event::getSerializedSize).sum();
      events.addAll(told);
      heard.add(more ? "part" : "whole");
      return true;
    }

    @Override
    public long held() {
      return held;
    }

    @Override
    public void created(long watch, long revision) {
      heard.add("created " + watch);
    }

    @Override
    public void refused(long revision, String reason) {
      heard.add("refused");
    }

    @Override
    public void progress(long watch, long revision) {
      heard.add("progress");
    }

    @Override
    public void canceled(long watch, long revision) {
      heard.add("canceled " + watch);
    }

    @Override
    public void compacted(long watch, long revision, long compacted) {
      heard.add("compacted " + watch);
    }

    @Override
    public void ended() {
      heard.add("ended");
    }
  }

  private Reader counting(Reader reader) {
    return (Reader)
        Proxy.newProxyInstance(
            Reader.class.getClassLoader(),
            new Class<?>[] {Reader.class},
            (_, method, arguments) -> {
              if (method.getName().equals("changes")) {
                walks.incrementAndGet();
              }
              return method.invoke(reader, arguments);
            });
  }

  @BeforeEach
  void listen() {
    store.listen(watches);
  }

  @AfterEach
  void close() {
    watches.close();
    store.close();
  }

  /** Returns the revision that deletes them all. */
  private long deleteAtOnce(int keys) {
    for (int i = 0; i < keys; i++) {
      feed.add(Feed.put("key%05d".formatted(i), "v".repeat(VALUE_BYTES)));
    }
    feed.apply();
    feed.add(Feed.delete("key", "kez"));
    feed.apply();
    return store.revision();
  }

  private void catchUp() {
    while (watches.dispatch() || watches.catchUp()) {
      continue;
    }
  }

  private static List<String> keys(List<Event> events) {
    return events.stream().map(event -> event.getKv().getKey().toStringUtf8()).toList();
  }

  @Test
  void aLargeRevisionIsSentInPartsAsFastAsTheClientReads() {
    long revision = deleteAtOnce(1000);
    var client = new Client(watches);
    client.watch(revision);
    for (int i = 0; i < 1000 && client.events.size() < 1000; i++) {
      int before = client.heard.size();
      catchUp();
      assertEquals(before + 1, client.heard.size());
      assertTrue(client.held <= LIMITS.answer() + 2 * VALUE_BYTES, "one part: " + client.held);
      client.read();
    }
    assertEquals("whole", client.heard.removeLast());
    assertEquals("created 0", client.heard.removeFirst());
    assertTrue(client.heard.stream().allMatch("part"::equals));
    assertEquals(
        IntStream.range(0, 1000).mapToObj("key%05d"::formatted).toList(), keys(client.events));
    assertTrue(client.events.stream().allMatch(e -> e.getPrevKv().getValue().size() == 1000));
  }

  @Test
  void aSmallRevisionIsSentInOneResponse() {
    long revision = deleteAtOnce(30);
    var client = new Client(watches);
    client.watch(revision);
    catchUp();
    assertEquals(List.of("created 0", "whole"), client.heard);
    assertEquals(30, client.events.size());
  }

  @Test
  void nothingComesBetweenTheParts() {
    long revision = deleteAtOnce(100);
    var client = new Client(watches);
    client.watch(revision);
    catchUp();
    client.watch(0);
    client.watch(revision);
    client.stream.progress();
    client.stream.cancel(1);
    for (int i = 0; i < 100 && client.events.size() < 200; i++) {
      client.read();
      catchUp();
    }
    int last = client.heard.indexOf("whole");
    assertTrue(client.heard.subList(1, last).stream().allMatch("part"::equals));
    assertEquals(
        List.of("created 1", "created 2", "canceled 1"), client.heard.subList(last + 1, last + 4));
  }

  @Test
  void cancellingAWatchStopsTheRemainingParts() {
    long revision = deleteAtOnce(100);
    var client = new Client(watches);
    client.watch(revision);
    catchUp();
    client.watch(0);
    client.stream.cancel(0);
    client.read();
    catchUp();
    assertEquals(List.of("created 0", "part", "canceled 0", "created 1"), client.heard);
  }

  @Test
  void aCompactionInItsMidstEndsTheWatch() {
    long revision = deleteAtOnce(100);
    var client = new Client(watches);
    client.watch(revision);
    catchUp();
    feed.add(Feed.put("later", "v"));
    feed.add(Feed.compaction(revision + 1));
    feed.apply();
    client.read();
    catchUp();
    assertEquals(List.of("created 0", "part", "compacted 0"), client.heard);
  }

  @Test
  void theMemoryOfClientsThatDoNotReadIsLimitedUntilTheyAreDisconnected() {
    long revision = deleteAtOnce(1000);
    var stuck = IntStream.range(0, 300).mapToObj(_ -> new Client(watches)).toList();
    stuck.forEach(client -> client.watch(revision));
    catchUp();
    long held = stuck.stream().mapToLong(Client::held).sum();
    assertTrue(held <= LIMITS.held() + PART_BYTES, "held: " + held);
    assertTrue(watches.starved());
    var reading = new Client(watches);
    reading.watch(revision);
    for (int i = 0; i < 200 && reading.events.size() < 1000; i++) {
      stuck.stream().filter(client -> client.held > 0).forEach(client -> client.stream.close());
      catchUp();
      reading.read();
    }
    assertEquals(1000, reading.events.size());
  }

  @Test
  void aFewLargeResponsesThatNobodyReadsDoNotHoldUpSmallOnes() {
    long revision = deleteAtOnce(35);
    var stuck = IntStream.range(0, 20).mapToObj(_ -> new Client(watches)).toList();
    stuck.forEach(client -> client.watch(revision));
    catchUp();
    assertTrue(watches.starved());
    var reading = new Client(watches);
    reading.watch(0);
    feed.add(Feed.put("small", "v"));
    feed.apply();
    catchUp();
    assertEquals(List.of("small"), keys(reading.events));
    reading.read();
    assertTrue(watches.starved(), "the large responses still wait");
    for (int i = 0; i < 10; i++) {
      stuck.forEach(Client::read);
      catchUp();
    }
    stuck.forEach(client -> assertEquals(36, client.events.size()));
  }

  @Test
  void aStreamGoesOnWhenItsWatchOfALargeResponseIsCanceled() {
    long revision = deleteAtOnce(35);
    var stuck = IntStream.range(0, 20).mapToObj(_ -> new Client(watches)).toList();
    stuck.forEach(client -> client.watch(revision));
    catchUp();
    var last = stuck.getLast();
    last.stream.cancel(0);
    last.watch(0);
    feed.add(Feed.put("small", "v"));
    feed.apply();
    catchUp();
    assertEquals(List.of("small"), keys(last.events));
  }

  @Test
  void manySmallResponsesDoNotHoldUpALargeOne() {
    var slow = IntStream.range(0, 400).mapToObj(_ -> new Client(watches)).toList();
    slow.forEach(client -> client.watch(0));
    feed.add(Feed.put("small", "v".repeat(VALUE_BYTES)));
    feed.apply();
    catchUp();
    var reading = new Client(watches);
    reading.watch(0);
    feed.add(Feed.put("large", "v".repeat(30 * VALUE_BYTES)));
    feed.apply();
    catchUp();
    assertEquals(List.of("large"), keys(reading.events));
  }

  /** The check of a client's rights can end after the client has gone. */
  @Test
  void aClosedStreamGetsNoWatch() {
    var client = new Client(watches);
    client.stream.close();
    client.watch(0);
    assertEquals(0, watches.watchers());
  }

  @Test
  void aClientThatHoldsItsOwnShareDoesNotWaitForOthers() {
    long revision = deleteAtOnce(100);
    var client = new Client(watches);
    client.watch(revision);
    catchUp();
    assertEquals(List.of("created 0", "part"), client.heard);
    assertFalse(watches.starved());
  }

  @Test
  void aSmallEventThatNobodyTakesDoesNotKeepTheLargeRequestItCameWith() {
    var client = new Client(watches);
    var txn = TxnRequest.newBuilder();
    for (var put : List.of(Feed.put("head", "1"), Feed.put("unseen", "v".repeat(100_000)))) {
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
    }
    client.stream.create(
        new WatchRequest(
            1, Feed.bytes("head"), ByteString.EMPTY, 0, false, false, false, false, PART_BYTES));
    feed.add(txn.build());
    var entry = new WeakReference<>(feed.apply().getFirst().data());
    catchUp();
    feed.add(Feed.put("next", "2"));
    feed.apply();
    System.gc();
    assertEquals(List.of("head"), keys(client.events));
    assertTrue(entry.refersTo(null), "the request is kept");
  }

  @Test
  void aHerdReadsTheStoreOnceAndIsInSyncAgain() {
    try (var others = new Watches(counting(store), WatchLimits.STANDARD)) {
      var herd = IntStream.range(0, 2000).mapToObj(_ -> new Client(others)).toList();
      herd.forEach(client -> client.watch(0));
      others.changed(null, deleteAtOnce(5));
      assertTrue(others.dispatch());
      assertEquals(2000, others.lagging());
      assertTrue(others.catchUp());
      assertEquals(0, others.lagging());
      assertEquals(1, walks.get());
      herd.forEach(client -> assertEquals(10, client.events.size()));
    }
  }

  /** Returns everything that the store has changed. */
  private List<Change> changes() {
    var changes = new ArrayList<Change>();
    store.changes(1, 0, (change, _) -> changes.add(change));
    return changes;
  }

  @Test
  void watchesWithTheSameRangeShareOneList() {
    try (var others = new Watches(store, SHORT_LISTS)) {
      var herd = IntStream.range(0, 1000).mapToObj(_ -> new Client(others)).toList();
      herd.forEach(client -> client.watch(0));
      long revision = deleteAtOnce(15);
      others.changed(changes(), revision);
      assertTrue(others.dispatch());
      assertEquals(0, others.lagging());
      herd.forEach(client -> assertEquals(30, client.events.size()));
    }
  }

  @Test
  void watchesThatFilterEventsOutDoNotMakeOthersLag() {
    try (var others = new Watches(store, SHORT_LISTS)) {
      var filtering = new Client(others);
      for (int i = 0; i < 5000; i++) {
        filtering.stream.create(
            new WatchRequest(0, ALL, ALL, 0, true, true, false, false, PART_BYTES));
      }
      long revision = deleteAtOnce(15);
      others.changed(changes(), revision);
      assertTrue(others.dispatch());
      assertEquals(0, others.lagging());
      assertEquals(List.of(), filtering.events);
    }
  }

  @Test
  void watchesOfFutureRevisionsDoNotMakeOthersLag() {
    try (var others = new Watches(store, SHORT_LISTS)) {
      var early = new Client(others);
      for (int i = 0; i < 5000; i++) {
        early.watch(1_000_000);
      }
      long revision = deleteAtOnce(15);
      others.changed(changes(), revision);
      assertTrue(others.dispatch());
      assertEquals(0, others.lagging());
      assertEquals(List.of(), early.events);
    }
  }

  /** Collecting the events for each stream, only to refuse them, would take 140 million steps. */
  @Test
  void aLargeResponseIsNotBuiltForEachStreamThatHasToWait() {
    int keys = 14_000;
    var limits = new WatchLimits(16 << 20, 16 << 10, 1 << 20, 16 << 20, 32 << 20, 1 << 30);
    try (var others = new Watches(store, limits)) {
      var clients = IntStream.range(0, 10_000).mapToObj(_ -> new Client(others)).toList();
      for (var client : clients) {
        client.stream.create(new WatchRequest(0, ALL, ALL, 0, false, false, false, false, 4 << 20));
      }
      var deletions = new ArrayList<Change>();
      for (int i = 0; i < keys; i++) {
        var kv = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("key" + i)).setModRevision(2);
        deletions.add(new Change(kv.build(), true, i, 1, i));
      }
      others.changed(deletions, 2);
      var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
      long before = threads.getCurrentThreadAllocatedBytes();
      assertTrue(others.dispatch());
      long bytes = threads.getCurrentThreadAllocatedBytes() - before;
      assertTrue(bytes < 100 << 20, bytes + " bytes were allocated while all watches waited");
      long served = clients.stream().filter(client -> client.events.size() == keys).count();
      assertTrue(served > 0);
      assertEquals(clients.size() - served, others.lagging());
    }
  }

  /** Asking each of these watches about each change would take a billion steps. */
  @Test
  void laggingWatchesCostNothingBeforeTheirRevision() {
    int keys = 20_000;
    try (var others = new Watches(store, WatchLimits.STANDARD)) {
      for (int i = 0; i < keys; i++) {
        feed.add(Feed.put("key" + i, ""));
      }
      feed.apply();
      var early = new Client(others);
      early.watch(1);
      var late = new Client(others);
      for (int i = 0; i < 50_000; i++) {
        late.watch(store.revision() + 1);
      }
      others.changed(null, store.revision());
      assertTrue(others.dispatch());
      assertTimeout(
          Duration.ofSeconds(5),
          () -> {
            while (others.catchUp()) {
              early.read();
            }
          });
      assertEquals(keys, early.events.size());
      assertEquals(0, others.lagging());
    }
  }

  @Test
  void watchesWhoseEventsDoNotFitReadThemFromTheStore() {
    try (var others = new Watches(store, SHORT_LISTS)) {
      var herd = IntStream.range(0, 200).mapToObj(_ -> new Client(others)).toList();
      for (int i = 0; i < herd.size(); i++) {
        herd.get(i).watch(Feed.bytes("a%03d".formatted(i)), 0);
      }
      long revision = deleteAtOnce(15);
      others.changed(changes(), revision);
      assertTrue(others.dispatch());
      assertEquals(200, others.lagging());
      herd.forEach(client -> assertEquals(List.of(), client.events));
      for (int i = 0; i < 1000 && others.lagging() > 0; i++) {
        herd.forEach(Client::read);
        others.catchUp();
      }
      var expected = changes().stream().map(change -> change.kv().getKey().toStringUtf8()).toList();
      herd.forEach(client -> assertEquals(expected, keys(client.events)));
    }
  }

  @Test
  void laggingWatchesWhoseEventsDoNotFitTogetherTakeTurns() {
    long revision = deleteAtOnce(15);
    try (var others = new Watches(store, SHORT_LISTS)) {
      var herd = IntStream.range(0, 1000).mapToObj(_ -> new Client(others)).toList();
      herd.forEach(client -> client.watch(revision));
      assertTrue(others.catchUp());
      int served = 1000 - others.lagging();
      assertTrue(served > 1 && served < 1000, "served: " + served);
      for (int i = 0; i < 1000 && others.lagging() > 0; i++) {
        others.catchUp();
      }
      herd.forEach(client -> assertEquals(15, client.events.size()));
    }
  }
}
