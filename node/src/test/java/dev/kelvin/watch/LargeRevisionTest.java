package dev.kelvin.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.memory.Plans;
import dev.kelvin.memory.Pool;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.Feed;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Revisions with more in them than an answer takes, or than all clients' answers may together. */
class LargeRevisionTest extends WatchFixture {
  private static final WatchLimits LIMITS =
      new WatchLimits(1 << 20, 10_000, 10_000, 100_000, Plans.fixed(500_000));

  private final Watches watches = new Watches(store, LIMITS);

  @BeforeEach
  void listen() {
    store.listen(watches);
  }

  @AfterEach
  void closeWatches() {
    watches.close();
  }

  private void catchUp() {
    while (watches.dispatch() || watches.catchUp()) {
      continue;
    }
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

  private void readAll(List<Client> clients) {
    for (int i = 0; i < 2000; i++) {
      catchUp();
      clients.forEach(client -> assertTrue(client.held <= PART_BYTES));
      clients.forEach(Client::read);
    }
  }

  @Test
  void thePiecesOfARevisionAddUpToTheLengthOfTheirResponse() {
    var synced = new Client(watches);
    synced.watchUnsplit(0);
    long first = deleteAtOnce(200);
    long second = deleteAtOnce(300);
    feed.add(Feed.put("last", ""));
    feed.apply();
    var clients = List.of(synced, new Client(watches), new Client(watches));
    clients.get(1).watchUnsplit(first);
    clients.get(2).watchUnsplit(second);
    readAll(clients);
    assertEquals(
        List.of(1001, 801, 301), clients.stream().map(client -> client.events.size()).toList());
    clients.forEach(client -> assertEquals(0, client.owedBytes));
    assertEquals(0, watches.lagging());
  }

  @Test
  void aWatchIsCanceledOnlyAfterTheLastPiece() {
    var client = new Client(watches);
    client.watchUnsplit(deleteAtOnce(200));
    catchUp();
    client.stream.cancel(0);
    readAll(List.of(client));
    assertEquals(200, client.events.size());
    assertEquals(List.of("whole", "canceled 0"), client.heard.reversed().subList(0, 2).reversed());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aCompactionBetweenThePiecesEndsTheStream(int laterRevisions) {
    long revision = deleteAtOnce(200);
    var client = new Client(watches);
    client.watchUnsplit(revision);
    catchUp();
    feed.add(Feed.put("last", ""));
    feed.add(Feed.compaction(revision + laterRevisions));
    feed.apply();
    readAll(List.of(client));
    assertEquals("ended", client.heard.getLast());
    assertFalse(client.heard.contains("whole"));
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
    assertTrue(held <= LIMITS.memory().pool(Pool.EVENTS).maxBytes() + PART_BYTES, "held: " + held);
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
  void aResponseIsLargeIfItsObjectsAre() {
    var stuck = IntStream.range(0, 20).mapToObj(_ -> new Client(watches)).toList();
    for (var client : stuck) {
      client.eventOverheadBytes = 50_000;
      client.watch(0);
    }
    feed.add(Feed.put("first", "v"));
    feed.apply();
    catchUp();
    var reading = new Client(watches);
    reading.watch(0);
    feed.add(Feed.put("second", "v"));
    feed.apply();
    catchUp();
    assertEquals(List.of("second"), keys(reading.events));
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
}
