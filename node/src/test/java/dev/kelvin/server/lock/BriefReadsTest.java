package dev.kelvin.server.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kelvin.memory.Plans;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.Handlers;
import dev.kelvin.server.RecordedExchange;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.check.Limits;
import dev.kelvin.store.Feed;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.rocks.StoreConfig;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Single keys, locks and updates while lists take all their threads or all their memory. */
class BriefReadsTest {
  private static final int VALUE_BYTES = 20_000;
  private static final int LISTED_KEYS = 10;
  private static final int CONTENDERS = 1000;

  private final Store store = Store.open(new SimStoreDirectory(), StoreConfig.simulated());
  private final Feed feed = new Feed(store);
  private final FakeNode node = new FakeNode();
  private final ReadPool pool = new ReadPool(1, 4);

  /** Has memory for one list. */
  private final RequestHandler requests =
      Handlers.of(
          node,
          new Limits(1 << 20, 8),
          pool,
          new ResponseLimits(
              Plans.fixed(LISTED_KEYS * (VALUE_BYTES + 100)), Duration.ofSeconds(20)));

  @BeforeEach
  void fill() {
    for (int i = 0; i < LISTED_KEYS; i++) {
      feed.add(Feed.put("object/" + i, "v".repeat(VALUE_BYTES)));
    }
    for (int i = 0; i < CONTENDERS; i++) {
      feed.add(Feed.put("crowded/" + i, ""));
    }
    feed.add(Feed.put("lock/holder", ""));
    feed.apply();
    node.reader = store;
    node.replica.store = feed::run;
  }

  @AfterEach
  void close() {
    pool.close();
    store.close();
  }

  private RecordedExchange range(RangeRequest request) {
    var exchange = new RecordedExchange(false);
    requests.reads().range(request, exchange);
    return exchange;
  }

  private static RangeResponse response(RecordedExchange exchange) {
    return (RangeResponse) assertInstanceOf(Outcome.Done.class, exchange.answer()).response();
  }

  /** Does it so often that memory must have been given back. */
  private void getAndUpdate() {
    for (int i = 0; i < LISTED_KEYS; i++) {
      var key = Feed.range("object/" + i, "");
      var get = range(key.toBuilder().setRevision(store.revision() - 1).build());
      assertEquals(VALUE_BYTES, response(get).getKvs(0).getValue().size());
      get.whenLeft.run();
      var txn = TxnRequest.newBuilder();
      txn.addSuccessBuilder().setRequestRange(key);
      var update = new RecordedExchange(false);
      requests.writes().txn(txn.build(), txn.build().toByteArray(), update);
      assertInstanceOf(Outcome.Done.class, update.answer());
      update.whenLeft.run();
    }
  }

  @Test
  void theyNeedNoneOfTheThreadsOfLists() {
    var gate = new Semaphore(0);
    try {
      while (pool.offer(Effort.SHORT, gate::acquireUninterruptibly)) {
        continue;
      }
      getAndUpdate();
      assertEquals(1, response(range(LockKeys.first(Feed.bytes("lock")))).getCount());
    } finally {
      gate.release(100);
    }
  }

  @Test
  void aQueueThatIsTooLongForABriefReadIsReadAllTheSame() {
    var first = LockKeys.first(Feed.bytes("crowded"));
    assertEquals(CONTENDERS, response(range(first)).getCount());
  }

  @Test
  void theyNeedNoneOfTheMemoryOfLists() {
    var list = Feed.range("object/", "object0");
    assertEquals(LISTED_KEYS, response(range(list)).getCount());
    var waiting = range(list);
    getAndUpdate();
    waiting.runDue();
    assertEquals(List.of(), waiting.answers());
  }

  @Test
  void aListThatWaitsBehindAnotherIsReadOnce() {
    var list = Feed.range("object/", "object0");
    var unread = range(list);
    response(unread);
    var waiting = range(list);
    // The only thread for lists takes them in order, and this one needs no memory.
    var few = Feed.range("lock/", "lock0");
    response(range(few));
    long before = store.meter().ranges();

    var behind = range(list);
    assertEquals(1, response(range(few)).getCount());
    unread.whenLeft.run();
    response(waiting);
    waiting.whenLeft.run();

    assertEquals(LISTED_KEYS, response(behind).getKvsCount());
    assertEquals(3, store.meter().ranges() - before, "the few keys, and each of the two lists");
  }

  @Test
  void aListThatHasWaitedKeepsOnlyTheMemoryOfItsResponse() {
    var list = Feed.range("object/", "object0");
    var unread = range(list);
    response(unread);
    var quarter = list.toBuilder().setLimit(LISTED_KEYS / 4).build();
    var waiting = List.of(range(quarter), range(quarter));
    response(range(Feed.range("lock/", "lock0")));

    unread.whenLeft.run();
    response(waiting.getFirst());
    waiting.getFirst().whenLeft.run();
    response(waiting.getLast());

    assertEquals(LISTED_KEYS / 4, response(range(quarter)).getKvsCount());
  }

  @Test
  void aListKeepsItsTurnAlthoughItHasGrownWhileItWaited() {
    var list = Feed.range("object/", "object0");
    var unread = range(list);
    response(unread);
    var waiting = range(list);
    range(list);
    response(range(Feed.range("lock/", "lock0")));
    feed.run(Feed.put("object/new", "v"));
    unread.whenLeft.run();
    assertEquals(LISTED_KEYS + 1, response(waiting).getKvsCount());
  }
}
