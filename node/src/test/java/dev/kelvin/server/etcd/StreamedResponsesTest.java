package dev.kelvin.server.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Streams;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.kelvin.memory.Plans;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.RangeStreamResponse;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.ResponseOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.proto.v3electionpb.ElectionGrpc;
import dev.kelvin.proto.v3electionpb.LeaderRequest;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.Handlers;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.check.Limits;
import dev.kelvin.server.etcd.service.ClientPort;
import dev.kelvin.store.Feed;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.transport.PortTls;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lists of some MiB on a node that may hold little of them. */
@Tag("beside-others")
@Tag("slow")
class StreamedResponsesTest {
  private static final int KEYS = 400;
  private static final int VALUE_BYTES = 10_000;
  private static final int LARGE_VALUE_BYTES = 90_000;
  private static final int MAX_REQUEST_BYTES = 100_000;
  private static final RequestOp WRITE =
      RequestOp.newBuilder().setRequestPut(Feed.put("written", "")).build();
  private static final int PATIENCE_SECONDS = 30;

  /**
   * Enough for two, and less than one list. The clients are one owner, which gets 7/8 of a pool.
   */
  private static final long ANSWER_BYTES = 1_300_000;

  private final FakeNode node = new FakeNode();
  private ReadPool pool;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private CallOptions options = CallOptions.DEFAULT;
  private Store store;
  private ClientPort clientPort;
  private Server server;
  private KVGrpc.KVBlockingStub stub;

  @BeforeEach
  void open() throws Exception {
    open(Duration.ofHours(1));
  }

  private void open(Duration patience) throws Exception {
    store = Store.open(new SimStoreDirectory(), StoreConfig.simulated());
    var feed = new Feed(store);
    for (int i = 0; i < KEYS; i++) {
      feed.add(PutRequest.newBuilder().setKey(key(i)).setValue(value(i)).build());
    }
    feed.apply();
    node.reader = store;
    pool = new ReadPool(2, 100);
    var limits = new Limits(MAX_REQUEST_BYTES, 128);
    var requests =
        Handlers.of(
            node, limits, pool, new ResponseLimits(Plans.fixed(ANSWER_BYTES * 8 / 7), patience));
    clientPort = new ClientPort(node, limits, requests, HttpRelayTest.NO_HTTP, PortTls.NONE);
    server = clientPort.server;
    stub = KVGrpc.newBlockingStub(channel());
  }

  @AfterEach
  void close() throws Exception {
    channels.forEach(ManagedChannel::shutdownNow);
    server.shutdownNow().awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS);
    clientPort.close();
    pool.close();
    store.close();
  }

  private static ByteString key(int i) {
    return ByteString.copyFromUtf8("k%04d".formatted(i));
  }

  private static ByteString value(int i) {
    var value = new byte[VALUE_BYTES];
    value[i] = (byte) i;
    return UnsafeByteOperations.unsafeWrap(value);
  }

  private ManagedChannel channel() {
    var channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
            .usePlaintext()
            .flowControlWindow(65_535)
            .build();
    channels.add(channel);
    return channel;
  }

  private static RangeRequest all() {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("k"))
        .setRangeEnd(ByteString.copyFromUtf8("l"))
        .build();
  }

  private KVGrpc.KVBlockingStub stub() {
    return stub.withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void aListThatIsLongerThanTheMemoryForItArrivesWhole() {
    var answer = stub().range(all());
    assertEquals(KEYS, answer.getCount());
    assertEquals(KEYS, answer.getKvsCount());
    for (int i = 0; i < KEYS; i++) {
      assertEquals(key(i), answer.getKvs(i).getKey());
      assertEquals(value(i), answer.getKvs(i).getValue());
    }
    assertEquals(store.revision(), answer.getHeader().getRevision());
    assertEquals(FakeNode.TERM, answer.getHeader().getRaftTerm());
  }

  @Test
  void aCompressedRequestGetsTheSameList() {
    assertEquals(stub().range(all()), stub().withCompression("gzip").range(all()));
  }

  @Test
  void aClientThatDoesNotReadTheListOfACompressedRequestLosesItsTurn() throws Exception {
    close();
    open(Duration.ofSeconds(1));
    options = CallOptions.DEFAULT.withCompression("gzip");
    begin(KVGrpc.getRangeMethod(), all());
    begin(KVGrpc.getRangeMethod(), all());
    assertEquals(KEYS, stub().range(all()).getKvsCount());
  }

  @Test
  void aTransactionReturnsListsThatAreLongerThanTheMemoryForThem() {
    var txn = TxnRequest.newBuilder();
    var descending = all().toBuilder().setSortOrder(RangeRequest.SortOrder.DESCEND);
    var ranges =
        List.of(
            all().toBuilder().setLimit(2).build(),
            all(),
            all().toBuilder().setCountOnly(true).build(),
            descending.setKeysOnly(true).setLimit(KEYS - 1).build(),
            all().toBuilder().setRevision(KEYS / 2).build());
    ranges.forEach(range -> txn.addSuccessBuilder().setRequestRange(range));
    var answer = stub().withMaxInboundMessageSize(16 << 20).txn(txn.build());
    assertEquals(FakeNode.TERM, answer.getHeader().getRaftTerm());
    for (int i = 0; i < ranges.size(); i++) {
      assertEquals(
          stub().range(ranges.get(i)).toBuilder().clearHeader().build(),
          answer.getResponses(i).getResponseRange().toBuilder().clearHeader().build());
    }
  }

  @Test
  void clientsThatDoNotReadDelayOnlyOtherLargeRanges() throws Exception {
    onlyTheSameWaitsFor(2, all());
  }

  @Test
  void clientsThatDoNotReadDelayOnlyOtherLargeValues() throws Exception {
    onlyTheSameWaitsFor(fitting(LARGE_VALUE_BYTES), largeValue());
  }

  @Test
  void aClientThatDoesNotReadALargeValueLosesItsMemory() throws Exception {
    close();
    open(Duration.ofSeconds(1));
    var request = largeValue();
    for (int i = 0; i < fitting(LARGE_VALUE_BYTES); i++) {
      begin(KVGrpc.getRangeMethod(), request);
    }
    assertEquals(1, stub().range(request).getKvsCount());
  }

  @Test
  void aReadThatWaitedForMemoryIsNotRefusedByAFullPool() throws Exception {
    var request = largeValue();
    for (int i = 1; i < fitting(LARGE_VALUE_BYTES); i++) {
      begin(KVGrpc.getRangeMethod(), request);
    }
    var idle = begin(KVGrpc.getRangeMethod(), request);
    var idleClient = KVGrpc.newBlockingStub(channels.getLast());
    var waiting = KVGrpc.newFutureStub(channel());
    var answers = List.of(waiting.range(request), waiting.range(request));
    // On the same connection, so behind them.
    KVGrpc.newBlockingStub(channels.getLast()).put(PutRequest.newBuilder().setKey(key(0)).build());
    var busy = new CountDownLatch(1);
    while (pool.offer(Effort.SHORT, () -> Uninterruptibles.awaitUninterruptibly(busy))) {
      continue;
    }
    idle.cancel("as the test wants it", null);
    idleClient.put(PutRequest.newBuilder().setKey(key(0)).build());
    busy.countDown();
    for (var answer : answers) {
      assertEquals(1, answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS).getCount());
    }
  }

  @Test
  void transactionsReserveMemoryForTheirReadsFirst() throws Exception {
    var read = RequestOp.newBuilder().setRequestRange(largeValue());
    var txn = TxnRequest.newBuilder().addSuccess(read).addFailure(WRITE).build();
    var value = ByteString.copyFrom(new byte[LARGE_VALUE_BYTES]);
    var kv = KeyValue.newBuilder().setValue(value);
    node.replica.outcome =
        new Outcome.Done(
            TxnResponse.newBuilder()
                .addResponses(
                    ResponseOp.newBuilder().setResponseRange(RangeResponse.newBuilder().addKvs(kv)))
                .build());
    // It is in memory twice, as it is read and as it is sent.
    int clients = fitting(2 * LARGE_VALUE_BYTES);
    var idle = new ArrayList<ClientCall<?, ?>>();
    for (int i = 0; i < clients; i++) {
      idle.add(begin(KVGrpc.getTxnMethod(), txn));
    }
    var waiting = KVGrpc.newFutureStub(channel()).txn(txn);
    for (int i = 0; i < 100; i++) {
      assertEquals(1, stub().range(RangeRequest.newBuilder().setKey(key(i)).build()).getCount());
    }
    assertEquals(clients, node.replica.proposals.get());
    idle.getLast().cancel("as the test wants it", null);
    assertEquals(1, waiting.get(PATIENCE_SECONDS, TimeUnit.SECONDS).getResponsesCount());
  }

  @Test
  void aTransactionWithoutAWriteWaitsForMemoryToo() throws Exception {
    var read = RequestOp.newBuilder().setRequestRange(largeValue());
    var txn = TxnRequest.newBuilder().addSuccess(read).build();
    var idle = new ArrayList<ClientCall<?, ?>>();
    for (int i = 0; i < fitting(2 * LARGE_VALUE_BYTES); i++) {
      idle.add(begin(KVGrpc.getTxnMethod(), txn));
    }
    var waiting = KVGrpc.newFutureStub(channel()).txn(txn);
    for (int i = 0; i < 100; i++) {
      assertEquals(1, stub().range(RangeRequest.newBuilder().setKey(key(i)).build()).getCount());
    }
    assertFalse(waiting.isDone());
    idle.getLast().cancel("as the test wants it", null);
    var range = waiting.get(PATIENCE_SECONDS, TimeUnit.SECONDS).getResponses(0).getResponseRange();
    assertEquals(LARGE_VALUE_BYTES, range.getKvs(0).getValue().size());
    assertEquals(0, node.replica.proposals.get());
  }

  @Test
  void aBurstOfTransactionsWithShortResponsesReservesMemoryToo() throws Exception {
    var get = RangeRequest.newBuilder().setKey(key(0)).setSerializable(true).build();
    // The key is in memory from now on, so the transactions are measured as they arrive.
    stub().range(get);
    var txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestRange(get))
            .addFailure(WRITE)
            .build();
    node.replica.outcome = new Outcome.Done(TxnResponse.getDefaultInstance());
    node.replica.holdBack = true;
    var client = KVGrpc.newFutureStub(channel());
    var burst = IntStream.range(0, 500).mapToObj(_ -> client.txn(txn)).toList();
    client.range(get.toBuilder().setKey(key(KEYS)).build()).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    int begun = node.replica.proposals.get();
    assertTrue(begun <= 1 + fitting(VALUE_BYTES), begun + " are in progress");
    node.replica.holdBack = false;
    node.replica.release();
    Futures.allAsList(burst).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void theValuesOfLeadersTakeMemoryLikeAllOthers() throws Exception {
    var request = largeValue();
    var feed = new Feed(store);
    feed.add(Feed.put("election/1", "v".repeat(LARGE_VALUE_BYTES)));
    feed.apply();
    var leader = LeaderRequest.newBuilder().setName(Feed.bytes("election")).build();
    var idle = new ArrayList<ClientCall<?, ?>>();
    for (int i = 0; i < fitting(LARGE_VALUE_BYTES); i++) {
      idle.add(begin(ElectionGrpc.getLeaderMethod(), leader));
    }
    var waiting = KVGrpc.newFutureStub(channel()).range(request);
    for (int i = 0; i < 100; i++) {
      assertEquals(1, stub().range(RangeRequest.newBuilder().setKey(key(i)).build()).getCount());
    }
    assertFalse(waiting.isDone(), "more is in memory than there may be");
    idle.getLast().cancel("as the test wants it", null);
    assertEquals(1, waiting.get(PATIENCE_SECONDS, TimeUnit.SECONDS).getCount());
  }

  @Test
  void aLeaderWithALargeValueIsFoundAmongManyCandidates() {
    var feed = new Feed(store);
    feed.add(Feed.put("election/", "v".repeat(1 << 20)));
    // More than a short read may scan.
    for (int i = 0; i <= 30_000; i++) {
      feed.add(Feed.put("election/" + i, ""));
    }
    feed.apply();
    var leader = LeaderRequest.newBuilder().setName(Feed.bytes("election")).build();
    var elections =
        ElectionGrpc.newBlockingStub(channel())
            .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertEquals(1 << 20, elections.leader(leader).getKv().getValue().size());
  }

  /** Puts a value that no client takes at once; returns what asks for it. */
  private RangeRequest largeValue() {
    var large = ByteString.copyFromUtf8("large");
    var value = ByteString.copyFrom(new byte[LARGE_VALUE_BYTES]);
    var feed = new Feed(store);
    feed.add(PutRequest.newBuilder().setKey(large).setValue(value).build());
    feed.apply();
    return RangeRequest.newBuilder().setKey(large).build();
  }

  /** Which no direct call answers. */
  @Test
  void aClientThatDoesNotReadTheKeysOfALeaseLosesItsMemory() throws Exception {
    close();
    open(Duration.ofSeconds(1));
    node.store.grantLease(1, 60, null);
    var feed = new Feed(store);
    feed.add(Feed.grant(1, 60));
    feed.add(Feed.put("x".repeat((int) (ANSWER_BYTES / 2) - 100), "", 1));
    feed.apply();
    var keys = LeaseTimeToLiveRequest.newBuilder().setID(1).setKeys(true).build();
    begin(LeaseGrpc.getLeaseTimeToLiveMethod(), keys);
    assertEquals(1, stub().range(largeValue()).getKvsCount());
  }

  @Test
  void aClientThatDoesNotReadALargeRangeLosesItsTurn() throws Exception {
    close();
    open(Duration.ofSeconds(1));
    begin(KVGrpc.getRangeMethod(), all());
    begin(KVGrpc.getRangeMethod(), all());
    assertEquals(KEYS, stub().range(all()).getKvsCount());
  }

  @Test
  void aClientThatDoesNotReadASortedStreamLosesItsTurn() throws Exception {
    close();
    open(Duration.ofSeconds(1));
    var sorted = all().toBuilder().setSortTarget(RangeRequest.SortTarget.MOD).build();
    begin(KVGrpc.getRangeStreamMethod(), sorted);
    assertEquals(KEYS, stub().range(all()).getKvsCount());
  }

  @Test
  void aStreamWaitsForTheMemoryOfUnreadOnes() throws Exception {
    var idle = fillWithStreams();
    var waiting = new FutureTask<>(this::streamedKeys);
    Thread.startVirtualThread(waiting);
    assertThrows(TimeoutException.class, () -> waiting.get(1, TimeUnit.SECONDS));
    assertEquals(100, stub().range(all().toBuilder().setLimit(100).build()).getKvsCount());
    idle.cancel("as the test wants it", null);
    assertEquals(KEYS, waiting.get());
  }

  @Test
  void aShortSortedStreamTakesMemoryLikeARange() throws Exception {
    var some =
        all().toBuilder().setRangeEnd(key(70)).setSortTarget(RangeRequest.SortTarget.MOD).build();
    var idle = begin(KVGrpc.getRangeStreamMethod(), some);
    var waiting = KVGrpc.newFutureStub(channel()).range(some);
    assertThrows(TimeoutException.class, () -> waiting.get(1, TimeUnit.SECONDS));
    idle.cancel("as the test wants it", null);
    assertEquals(70, waiting.get(PATIENCE_SECONDS, TimeUnit.SECONDS).getCount());
  }

  @Test
  void aStreamMayPauseUnlessOthersWait() throws Exception {
    close();
    open(Duration.ofMillis(500));
    var paused = stub().rangeStream(all());
    int keys = paused.next().getRangeResponse().getKvsCount();
    Thread.sleep(1500);
    assertEquals(KEYS, keys + keys(paused));

    fillWithStreams();
    assertEquals(KEYS, streamedKeys());
  }

  @Test
  void streamsThatFailGiveTheirMemoryBack() {
    var future = all().toBuilder().setRevision(Long.MAX_VALUE).build();
    for (int i = 0; i < 5; i++) {
      var refusal = assertThrows(StatusRuntimeException.class, stub().rangeStream(future)::next);
      assertEquals(Status.Code.OUT_OF_RANGE, refusal.getStatus().getCode());
    }
  }

  /** Begins streams that take all memory, and returns one of them. */
  private ClientCall<?, ?> fillWithStreams() throws Exception {
    var feed = new Feed(store);
    feed.run(Feed.put("half", "v".repeat((int) ANSWER_BYTES / 2 - 1000)));
    begin(KVGrpc.getRangeStreamMethod(), Feed.range("h", "i"));
    return begin(KVGrpc.getRangeStreamMethod(), Feed.range("h", "i"));
  }

  private int streamedKeys() {
    return keys(
        KVGrpc.newBlockingStub(channel())
            .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
            .rangeStream(all()));
  }

  private static int keys(Iterator<RangeStreamResponse> parts) {
    return Streams.stream(parts).mapToInt(part -> part.getRangeResponse().getKvsCount()).sum();
  }

  /** Number of responses with single keys that fit into the reserve and then into the budget. */
  private static int fitting(int bytes) {
    return (int) (ANSWER_BYTES / bytes + ANSWER_BYTES / 4 / bytes);
  }

  private void onlyTheSameWaitsFor(int clients, RangeRequest request) throws Exception {
    var idle = new ArrayList<ClientCall<?, ?>>();
    for (int i = 0; i < clients; i++) {
      idle.add(begin(KVGrpc.getRangeMethod(), request));
    }
    var waiting = KVGrpc.newFutureStub(channel()).range(request);
    for (int i = 0; i < 100; i++) {
      stub().put(PutRequest.newBuilder().setKey(key(0)).build());
      assertEquals(1, stub().range(RangeRequest.newBuilder().setKey(key(i)).build()).getCount());
    }
    assertFalse(waiting.isDone(), "more is in memory than there may be");
    idle.getLast().cancel("as the test wants it", null);
    long count = waiting.get(PATIENCE_SECONDS, TimeUnit.SECONDS).getCount();
    assertEquals(stub().range(request).getCount(), count);
  }

  /** Returns once the answer has begun; nothing of it is ever read. */
  private <Q, A> ClientCall<Q, A> begin(MethodDescriptor<Q, A> method, Q request) throws Exception {
    var call = channel().newCall(method, options);
    var begun = new CountDownLatch(1);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata headers) {
            begun.countDown();
          }
        },
        new Metadata());
    call.sendMessage(request);
    call.halfClose();
    begun.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
    return call;
  }
}
