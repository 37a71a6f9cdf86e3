package dev.kelvin.server.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Plans;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.v3electionpb.CampaignRequest;
import dev.kelvin.proto.v3electionpb.LeaderKey;
import dev.kelvin.proto.v3electionpb.ProclaimRequest;
import dev.kelvin.replica.Replica;
import dev.kelvin.replica.Replica.Failure;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.Handlers;
import dev.kelvin.server.LeaseRequests;
import dev.kelvin.server.RecordedExchange;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.lock.ElectionRequests;
import dev.kelvin.server.lock.LockWaiters;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests that wait for the leader cannot fill the heap. */
class RequestMemoryTest {
  private static final int BUDGET = 8 << 20;

  private final FakeNode node = new FakeNode();
  private final ReadPool pool = new ReadPool(1, 1024);
  private final RequestHandler requests =
      Handlers.of(
          node,
          new Limits(1 << 20, 128),
          pool,
          new ResponseLimits(Plans.fixed(BUDGET), Duration.ofSeconds(20)));

  RequestMemoryTest() {
    node.replica.holdBack = true;
  }

  @AfterEach
  void close() {
    pool.close();
  }

  private RecordedExchange get(int keyBytes) {
    var key = ByteString.copyFromUtf8("k".repeat(keyBytes));
    var exchange = new RecordedExchange(false);
    requests.reads().range(RangeRequest.newBuilder().setKey(key).build(), exchange);
    return exchange;
  }

  /** Has 1.5 kB as bytes, and twenty times as much as objects. */
  private RecordedExchange scan() {
    var range =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setRangeEnd(ByteString.copyFromUtf8("b"))
            .setCountOnly(true);
    var txn = TxnRequest.newBuilder();
    for (int i = 0; i < 128; i++) {
      txn.addSuccessBuilder().setRequestRange(range);
    }
    var exchange = new RecordedExchange(false);
    requests.writes().txn(txn.build(), txn.build().toByteArray(), exchange);
    return exchange;
  }

  private RecordedExchange put() {
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setValue(ByteString.copyFrom(new byte[500_000]))
            .build();
    var exchange = new RecordedExchange(false);
    requests.hold(
        put.getSerializedSize(),
        exchange,
        held -> requests.writes().put(put, put.toByteArray(), held));
    return exchange;
  }

  /** Makes requests until one is refused, and returns the others. */
  private static List<RecordedExchange> fill(Supplier<RecordedExchange> request, int bytesEach) {
    var waiting = new ArrayList<RecordedExchange>();
    var next = request.get();
    while (next.answers().isEmpty()) {
      waiting.add(next);
      assertTrue(waiting.size() <= BUDGET / bytesEach, "too many requests wait");
      next = request.get();
    }
    assertEquals(ApiError.TOO_MANY_REQUESTS, next.answer());
    return waiting;
  }

  @Test
  void valuesOfElectionsCountWhileTheyWaitForANewLease() {
    var leases = new LeaseRequests(node, requests, Duration.ofSeconds(1));
    var waiters = new LockWaiters(node, requests, leases, _ -> ResponseHeader.getDefaultInstance());
    var elections = new ElectionRequests(waiters, requests);
    var value = ByteString.copyFrom(new byte[500_000]);
    var campaign = CampaignRequest.newBuilder().setValue(value).build();
    var proclaim =
        ProclaimRequest.newBuilder()
            .setLeader(LeaderKey.getDefaultInstance())
            .setValue(value)
            .build();
    node.replica.failure = Failure.TIMEOUT;
    for (var call :
        List.<Consumer<Exchange>>of(
            exchange -> elections.campaign(campaign, exchange),
            exchange -> elections.proclaim(proclaim, exchange))) {
      var waiting =
          fill(
              () -> {
                var exchange = new RecordedExchange(false);
                call.accept(exchange);
                return exchange;
              },
              value.size());
      assertEquals(BUDGET / value.size(), waiting.size());
      node.replica.release();
      waiting.forEach(RecordedExchange::answer);
    }
  }

  @Test
  void longKeysAreLimitedAndShortOnesStillServed() {
    var waiting = fill(() -> get(17_000), 17_000);
    var small = get(100);
    node.replica.release();
    assertInstanceOf(Outcome.Done.class, small.answer());
    waiting.forEach(exchange -> assertInstanceOf(Outcome.Done.class, exchange.answer()));
    assertEquals(waiting.size(), fill(() -> get(17_000), 17_000).size());
  }

  @Test
  void valuesCountUntilTheirPutsEndAlsoIfTheClientsAreGone() {
    var waiting = fill(this::put, 500_000);
    waiting.forEach(exchange -> exchange.gone = true);
    assertEquals(ApiError.TOO_MANY_REQUESTS, put().answer());
    node.replica.release();
    waiting.forEach(RecordedExchange::runDue);
    assertEquals(waiting.size(), fill(this::put, 500_000).size());
  }

  @Test
  void transactionsThatFailGiveTheirMemoryBack() {
    var waiting = fill(this::scan, 30_000);
    node.replica.failure = Replica.Failure.TIMEOUT;
    node.replica.release();
    waiting.forEach(exchange -> assertEquals(ApiError.TIMEOUT, exchange.answer()));
    assertEquals(waiting.size(), fill(this::scan, 30_000).size());
  }

  @Test
  void transactionsWhoseClientsAreGoneGiveTheirMemoryBack() {
    var waiting = fill(this::scan, 30_000);
    node.replica.release();
    for (var exchange : waiting) {
      exchange.gone = true;
      exchange.runDue();
    }
    var drained = new Semaphore(0);
    assertTrue(pool.offer(Effort.LONG, drained::release));
    drained.acquireUninterruptibly();
    // The pool's other thread may still have one of them.
    assertTrue(fill(this::scan, 30_000).size() >= waiting.size() - 1);
  }
}
