package dev.kelvin.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.membership.NodeState;
import dev.kelvin.memory.Plans;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.replica.Replica;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.check.Limits;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RequestHandlerTest {
  private static final int MAX_BYTES = 100;

  private final FakeNode node = new FakeNode();
  private final ReadPool pool = new ReadPool(1, 1);
  private final RequestHandler requests = Handlers.of(node, new Limits(MAX_BYTES, 4), pool);
  private final RecordedExchange exchange = new RecordedExchange(false);

  @AfterEach
  void close() {
    pool.close();
  }

  private static RangeRequest range(boolean serializable) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("k"))
        .setSerializable(serializable)
        .build();
  }

  private static PutRequest putRequest(int valueBytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("k"))
        .setValue(ByteString.copyFrom(new byte[valueBytes]))
        .build();
  }

  private Object put(int valueBytes) {
    var request = putRequest(valueBytes);
    requests.writes().put(request, request.toByteArray(), exchange);
    return exchange.answer();
  }

  @Test
  void theRequestsBytesAreProposedWithoutACopy() {
    var request = putRequest(0);
    var payload = request.toByteArray();
    requests.writes().put(request, payload, exchange);
    assertEquals(new Outcome.PutDone(2), exchange.answer());
    assertSame(payload, node.replica.lastPayload);
  }

  @Test
  void aRequestOfTheLimitPassesAndOneByteMoreDoesNot() {
    int envelope = putRequest(1).getSerializedSize() - 1;
    assertInstanceOf(Outcome.PutDone.class, put(MAX_BYTES - envelope));
    exchange.answers().clear();
    assertEquals(
        new ApiError(3, "etcdserver: request is too large"), put(MAX_BYTES - envelope + 1));
  }

  @ParameterizedTest
  @CsvSource({
    "TOO_MANY_REQUESTS, 8, etcdserver: too many requests",
    "TIMEOUT, 14, etcdserver: request timed out",
    "NO_LEADER, 14, etcdserver: no leader",
    "STOPPING, 14, etcdserver: server stopped"
  })
  void aFailureOfTheReplicaHasEtcdsCodeAndText(Replica.Failure failure, int code, String text) {
    node.replica.failure = failure;
    assertEquals(new ApiError(code, text), put(1));
    var read = new RecordedExchange(false);
    requests.reads().range(range(false), read);
    assertEquals(new ApiError(code, text), read.answer());
  }

  @Test
  void theReplicaLearnsThatAClientHasCanceledItsWrite() {
    exchange.gone = true;
    assertEquals(ApiError.TIMEOUT, put(1));
  }

  @Test
  void aRefusalOfTheStoreIsPassedOn() {
    node.replica.outcome = new Outcome.Failed(ApiError.LEASE_NOT_FOUND);
    assertEquals(ApiError.LEASE_NOT_FOUND, put(1));
  }

  @Test
  void aLinearizableRangeWaitsForItsBarrierAndASerializableOneDoesNot() {
    requests.reads().range(range(true), exchange);
    assertInstanceOf(Outcome.Done.class, exchange.answers().getFirst());
    assertEquals(0, node.replica.barriers);
    var linearizable = new RecordedExchange(false);
    requests.reads().range(range(false), linearizable);
    assertTrue(linearizable.answers().isEmpty(), "answered before the barrier");
    assertInstanceOf(Outcome.Done.class, linearizable.answer());
    assertEquals(1, node.replica.barriers);
  }

  @Test
  void aSerializableRangeNeedsNoLeaderUnlessTheClientSaysSo() {
    node.replica.leader = 0;
    requests.reads().range(range(true), exchange);
    assertInstanceOf(Outcome.Done.class, exchange.answer());
    var insisting = new RecordedExchange(true);
    requests.reads().range(range(true), insisting);
    assertEquals(new ApiError(14, "etcdserver: no leader"), insisting.answer());
  }

  @Test
  void anExceptionInAReadIsAnsweredWithAnInternalError() {
    node.store.broken = true;
    requests.reads().range(range(false), exchange);
    assertEquals(ApiError.INTERNAL_ERROR, exchange.answer());
    node.store.cold = true;
    var cold = new RecordedExchange(false);
    requests.reads().hash(HashKVRequest.getDefaultInstance(), cold);
    assertEquals(ApiError.INTERNAL_ERROR, cold.answer());
  }

  @Test
  void aReadThatFindsTheStoreClosedIsUnavailable() {
    node.store.hashing =
        () -> {
          node.state = NodeState.REMOVED;
          throw new IllegalStateException("the store is closed");
        };
    requests.reads().hash(HashKVRequest.getDefaultInstance(), exchange);
    assertEquals(ApiError.STOPPED, exchange.answer());
  }

  @Test
  void aColdReadIsAnsweredOnItsEventLoop() {
    node.store.cold = true;
    requests.reads().range(range(true), exchange);
    assertTrue(exchange.answers().isEmpty(), "answered by a thread of the read pool");
    assertInstanceOf(Outcome.Done.class, exchange.answer());
  }

  @Test
  void coldReadsBeyondThePoolAreRefused() throws Exception {
    node.store.cold = true;
    var busy = new CountDownLatch(1);
    var started = new CountDownLatch(1);
    try {
      assertTrue(
          pool.offer(
              Effort.BRIEF,
              () -> {
                started.countDown();
                try {
                  busy.await();
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                }
              }));
      started.await();
      var queued = new RecordedExchange(false);
      requests.reads().range(range(true), queued);
      requests.reads().range(range(true), exchange);
      assertEquals(new ApiError(8, "etcdserver: too many requests"), exchange.answer());
      busy.countDown();
      assertInstanceOf(Outcome.Done.class, queued.answer());
    } finally {
      busy.countDown();
    }
  }

  @Test
  void aLargePageWaitsForMemoryThatOtherClientsHaveNotReadYet() {
    node.store.apply(CommandKind.PUT, putRequest(30_000).toByteArray());
    var other = range(true).toBuilder().setKey(ByteString.copyFromUtf8("missing")).build();
    try (var reads = new ReadPool(1, 4)) {
      var answers = new ResponseLimits(Plans.fixed(40_000), Duration.ofSeconds(20));
      var scarce = Handlers.of(node, new Limits(MAX_BYTES, 4), reads, answers);
      scarce.reads().page(range(true), 1 << 20, exchange);
      assertInstanceOf(Outcome.Done.class, exchange.answer());
      var waiting = new RecordedExchange(false);
      scarce.reads().page(range(true), 1 << 20, waiting);
      // The pool has one thread, so it has read the large page before this one.
      var small = new RecordedExchange(false);
      scarce.reads().page(other, 1 << 20, small);
      assertInstanceOf(Outcome.Done.class, small.answer());
      waiting.runDue();
      assertEquals(List.of(), waiting.answers());
      exchange.whenLeft.run();
      assertInstanceOf(Outcome.Done.class, waiting.answer());
    }
  }

  @Test
  void aClientThatLeavesResponsesUnreadWaitsForMemoryForShortOnesToo() {
    node.store.apply(CommandKind.PUT, putRequest(5_000).toByteArray());
    try (var reads = new ReadPool(1, 4)) {
      var answers = new ResponseLimits(Plans.fixed(6_000), Duration.ofSeconds(20));
      var scarce = Handlers.of(node, new Limits(MAX_BYTES, 4), reads, answers);
      exchange.unread = 20_000;
      scarce.reads().range(range(true), exchange);
      assertInstanceOf(Outcome.Done.class, exchange.answer());
      var waiting = new RecordedExchange(false);
      waiting.unread = 20_000;
      scarce.writes().txn(TxnRequest.getDefaultInstance(), new byte[0], waiting);
      waiting.runDue();
      assertEquals(List.of(), waiting.answers());
      var other = new RecordedExchange(false);
      scarce.writes().txn(TxnRequest.getDefaultInstance(), new byte[0], other);
      assertInstanceOf(Outcome.Done.class, other.answer());
      exchange.whenLeft.run();
      assertInstanceOf(Outcome.Done.class, waiting.answer());
    }
  }

  /** Each letter is a range that is serializable or linearizable, also in a nested transaction. */
  @ParameterizedTest
  @CsvSource({
    "'', '', 1",
    "s, , 0",
    "ss, , 0",
    "sl, , 1",
    "'', , 1",
    "s, '', 1",
    "s, s, 1",
    "'', s, 1",
    "s, l, 1",
    "l, s, 1"
  })
  void aTransactionWithoutAWriteIsARead(String own, String nested, int barriers) {
    var txn = TxnRequest.newBuilder();
    own.chars().forEach(kind -> txn.addSuccessBuilder().setRequestRange(range(kind == 's')));
    if (nested != null) {
      var inner = txn.addFailureBuilder().getRequestTxnBuilder();
      nested.chars().forEach(kind -> inner.addFailureBuilder().setRequestRange(range(kind == 's')));
    }
    requests.writes().txn(txn.build(), txn.build().toByteArray(), exchange);
    assertInstanceOf(Outcome.Done.class, exchange.answer());
    assertEquals(0, node.replica.proposals.get());
    assertEquals(barriers, node.replica.barriers);
  }

  @Test
  void readsDoNotWaitForAHash() {
    node.store.cold = true;
    var answered = new CountDownLatch(1);
    node.store.hashing = () -> Uninterruptibles.awaitUninterruptibly(answered);
    var hash = new RecordedExchange(false);
    requests.reads().hash(HashKVRequest.getDefaultInstance(), hash);
    requests.reads().range(range(true), exchange);
    assertInstanceOf(Outcome.Done.class, exchange.answer());
    answered.countDown();
    assertInstanceOf(Outcome.Done.class, hash.answer());
  }

  @Test
  void readsDoNotWaitWhileTheRangeOfATransactionIsMeasured() {
    node.store.cold = true;
    var measuring = new CountDownLatch(1);
    var answered = new CountDownLatch(1);
    node.store.hashing =
        () -> {
          measuring.countDown();
          Uninterruptibles.awaitUninterruptibly(answered);
        };
    var all = range(true).toBuilder().setRangeEnd(ByteString.copyFromUtf8("l"));
    var request =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(putRequest(1)))
            .addSuccess(RequestOp.newBuilder().setRequestRange(all))
            .build();
    node.replica.outcome = new Outcome.PutDone(2);
    var txn = new RecordedExchange(false);
    requests.writes().txn(request, request.toByteArray(), txn);
    assertTimeoutPreemptively(
        Duration.ofSeconds(10),
        () -> {
          while (!measuring.await(1, TimeUnit.MILLISECONDS)) {
            txn.runDue();
          }
        });
    requests.reads().range(range(true), exchange);
    assertInstanceOf(Outcome.Done.class, exchange.answer());
    answered.countDown();
    assertEquals(node.replica.outcome, txn.answer());
  }

  @Test
  void aHashThatNobodyWaitsForIsNotComputed() {
    var hashes = new AtomicInteger();
    node.store.hashing = hashes::incrementAndGet;
    exchange.gone = true;
    requests.reads().hash(HashKVRequest.getDefaultInstance(), exchange);
    var hash = new RecordedExchange(false);
    requests.reads().hash(HashKVRequest.getDefaultInstance(), hash);
    assertInstanceOf(Outcome.Done.class, hash.answer());
    assertEquals(1, hashes.get());
  }

  @Test
  void aLearnerServesSerializableRangesOnly() {
    node.state = NodeState.LEARNER;
    requests.reads().range(range(true), exchange);
    assertInstanceOf(Outcome.Done.class, exchange.answer());
    var learner = new ApiError(9, "etcdserver: rpc not supported for learner");
    var linearizable = new RecordedExchange(false);
    requests.reads().range(range(false), linearizable);
    assertEquals(learner, linearizable.answer());
    var compact = new RecordedExchange(false);
    requests.writes().compact(CompactionRequest.getDefaultInstance(), compact);
    assertEquals(learner, compact.answer());
    var hash = new RecordedExchange(false);
    requests.reads().hash(HashKVRequest.getDefaultInstance(), hash);
    assertEquals(learner, hash.answer());
  }

  @ParameterizedTest
  @EnumSource(
      value = NodeState.class,
      names = {"WAITING", "REMOVED", "STOPPING"})
  void aNodeThatIsNoMemberIsUnavailable(NodeState state) {
    node.state = state;
    requests.reads().range(range(true), exchange);
    var refusal = assertInstanceOf(ApiError.class, exchange.answer());
    assertEquals(14, refusal.code());
    exchange.answers().clear();
    assertEquals(refusal, put(1));
  }
}
