package dev.kelvin.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import dev.kelvin.memory.Plans;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.Feed;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.Change;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What thousands of watches cost together, in time and in memory. */
class ManyWatchesTest extends WatchFixture {
  /** The lists of all watches together hold 3000 events. */
  private static final WatchLimits SHORT_LISTS =
      new WatchLimits(
          1 << 20, 256 << 10, 1 << 20, 3000L * PendingEvent.REFERENCE_BYTES, Plans.fixed(1L << 30));

  private final AtomicInteger walks = new AtomicInteger();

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

  @Test
  void aHerdReadsTheStoreOnceAndIsInSyncAgain() {
    try (var watches = new Watches(counting(store), WatchLimits.STANDARD)) {
      var herd = IntStream.range(0, 2000).mapToObj(_ -> new Client(watches)).toList();
      herd.forEach(client -> client.watch(0));
      watches.changed(null, deleteAtOnce(5));
      assertTrue(watches.dispatch());
      assertEquals(2000, watches.lagging());
      assertTrue(watches.catchUp());
      assertEquals(0, watches.lagging());
      assertEquals(1, walks.get());
      herd.forEach(client -> assertEquals(10, client.events.size()));
    }
  }

  @Test
  void watchesThatResumeFarApartShareTheirScans() {
    var limits = new WatchLimits(1 << 20, 256 << 10, VALUE_BYTES, 1 << 20, Plans.fixed(1L << 30));
    int revisions = 200;
    deleteAtOnce(revisions);
    feed.run(Feed.put("quiet", ""));
    try (var watches = new Watches(counting(store), limits)) {
      var clients = new ArrayList<Client>();
      for (long start = revisions; start > 0; start -= 4) {
        clients.add(new Client(watches));
        clients.getLast().watch(Feed.bytes("quiet"), start);
      }
      while (watches.catchUp()) {
        assertTrue(walks.get() < 3 * revisions, "too many scans");
      }
      clients.forEach(client -> assertEquals(List.of("quiet"), keys(client.events)));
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
    try (var watches = new Watches(store, SHORT_LISTS)) {
      var herd = IntStream.range(0, 1000).mapToObj(_ -> new Client(watches)).toList();
      herd.forEach(client -> client.watch(0));
      long revision = deleteAtOnce(15);
      watches.changed(changes(), revision);
      assertTrue(watches.dispatch());
      assertEquals(0, watches.lagging());
      herd.forEach(client -> assertEquals(30, client.events.size()));
    }
  }

  @Test
  void watchesThatFilterEventsOutDoNotMakeOthersLag() {
    try (var watches = new Watches(store, SHORT_LISTS)) {
      var filtering = new Client(watches);
      for (int i = 0; i < 5000; i++) {
        filtering.stream.create(
            new WatchRequest(0, ALL, ALL, 0, true, true, false, false, PART_BYTES));
      }
      long revision = deleteAtOnce(15);
      watches.changed(changes(), revision);
      assertTrue(watches.dispatch());
      assertEquals(0, watches.lagging());
      assertEquals(List.of(), filtering.events);
    }
  }

  @Test
  void watchesOfFutureRevisionsDoNotMakeOthersLag() {
    try (var watches = new Watches(store, SHORT_LISTS)) {
      var early = new Client(watches);
      for (int i = 0; i < 5000; i++) {
        early.watch(1_000_000);
      }
      long revision = deleteAtOnce(15);
      watches.changed(changes(), revision);
      assertTrue(watches.dispatch());
      assertEquals(0, watches.lagging());
      assertEquals(List.of(), early.events);
    }
  }

  /** Collecting the events for each stream, only to refuse them, would take 140 million steps. */
  @Test
  void aLargeResponseIsNotBuiltForEachStreamThatHasToWait() {
    int keys = 14_000;
    var limits = new WatchLimits(16 << 20, 16 << 10, 1 << 20, 16 << 20, Plans.fixed(32 << 20));
    try (var watches = new Watches(store, limits)) {
      var clients = IntStream.range(0, 10_000).mapToObj(_ -> new Client(watches)).toList();
      for (var client : clients) {
        client.stream.create(new WatchRequest(0, ALL, ALL, 0, false, false, false, false, 4 << 20));
      }
      var deletions = new ArrayList<Change>();
      for (int i = 0; i < keys; i++) {
        var kv = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("key" + i)).setModRevision(2);
        deletions.add(new Change(kv.build(), true, i, 1, i));
      }
      watches.changed(deletions, 2);
      var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
      long before = threads.getCurrentThreadAllocatedBytes();
      assertTrue(watches.dispatch());
      long bytes = threads.getCurrentThreadAllocatedBytes() - before;
      assertTrue(bytes < 100 << 20, bytes + " bytes were allocated while all watches waited");
      long served = clients.stream().filter(client -> client.events.size() == keys).count();
      assertTrue(served > 0);
      assertEquals(clients.size() - served, watches.lagging());
    }
  }

  /** Asking each of these watches about each change would take a billion steps. */
  @Test
  void laggingWatchesCostNothingBeforeTheirRevision() {
    int keys = 20_000;
    try (var watches = new Watches(store, WatchLimits.STANDARD)) {
      for (int i = 0; i < keys; i++) {
        feed.add(Feed.put("key" + i, ""));
      }
      feed.apply();
      var early = new Client(watches);
      early.watch(1);
      var late = new Client(watches);
      for (int i = 0; i < 50_000; i++) {
        late.watch(store.revision() + 1);
      }
      watches.changed(null, store.revision());
      assertTrue(watches.dispatch());
      assertTimeout(
          Duration.ofSeconds(5),
          () -> {
            while (watches.catchUp()) {
              early.read();
            }
          });
      assertEquals(keys, early.events.size());
      assertEquals(0, watches.lagging());
    }
  }

  @Test
  void watchesWhoseEventsDoNotFitReadThemFromTheStore() {
    try (var watches = new Watches(store, SHORT_LISTS)) {
      var herd = IntStream.range(0, 200).mapToObj(_ -> new Client(watches)).toList();
      for (int i = 0; i < herd.size(); i++) {
        herd.get(i).watch(Feed.bytes("a%03d".formatted(i)), 0);
      }
      long revision = deleteAtOnce(15);
      watches.changed(changes(), revision);
      assertTrue(watches.dispatch());
      assertEquals(200, watches.lagging());
      herd.forEach(client -> assertEquals(List.of(), client.events));
      for (int i = 0; i < 1000 && watches.lagging() > 0; i++) {
        herd.forEach(Client::read);
        watches.catchUp();
      }
      var expected = changes().stream().map(change -> change.kv().getKey().toStringUtf8()).toList();
      herd.forEach(client -> assertEquals(expected, keys(client.events)));
    }
  }

  @Test
  void laggingWatchesWhoseEventsDoNotFitTogetherTakeTurns() {
    long revision = deleteAtOnce(15);
    try (var watches = new Watches(store, SHORT_LISTS)) {
      var herd = IntStream.range(0, 1000).mapToObj(_ -> new Client(watches)).toList();
      herd.forEach(client -> client.watch(revision));
      assertTrue(watches.catchUp());
      int served = 1000 - watches.lagging();
      assertTrue(served > 1 && served < 1000, "served: " + served);
      for (int i = 0; i < 1000 && watches.lagging() > 0; i++) {
        watches.catchUp();
      }
      herd.forEach(client -> assertEquals(15, client.events.size()));
    }
  }
}
