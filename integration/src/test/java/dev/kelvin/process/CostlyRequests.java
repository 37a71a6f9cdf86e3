package dev.kelvin.process;

import dev.kelvin.proto.console.ConsoleGrpc;
import dev.kelvin.proto.console.UsageRequest;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.DefragmentRequest;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.SnapshotRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.HistoryGrpc;
import dev.kelvin.proto.v3lockpb.LockGrpc;
import dev.kelvin.proto.v3lockpb.LockRequest;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.store.Feed;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Short requests that make a member do much, drawn at random for the keys of one prefix. */
final class CostlyRequests {
  /** What the prefix has to begin with: small keys, and large values. */
  static final int KEYS = 40_000;

  static final int VALUES = 20;
  static final int VALUE_BYTES = 500_000;

  /** All that clients can ask for. */
  enum Kind {
    LIST,
    SORT,
    STREAM,
    READING_TXN,
    NESTED_COMPARES,
    GUARDED_PUT,
    VALUE_COMPARES,
    READS_IN_WRITE,
    COUNTS_IN_WRITE,
    COPIES,
    PREVIOUS_VALUES,
    LARGE_PUT,
    LONG_KEY,
    MANY_PUTS,
    OVERLAPPING_DELETES,
    LEASES,
    LEASE_LIST,
    LOCK,
    WATCH_REPLAY,
    HISTORY,
    USAGE,
    FOR_ROOT
  }

  private final Random random;
  private final String prefix;

  CostlyRequests(Random random, String prefix) {
    this.random = random;
    this.prefix = prefix;
  }

  /** Writes the keys that the requests need. */
  void fill(KVGrpc.KVBlockingStub kv) {
    for (int first = 0; first < KEYS; first += 125) {
      int from = first;
      kv.txn(txn(125, i -> put(Feed.put(prefix + "k/" + (from + i), "v"))).build());
    }
    IntStream.range(0, VALUES).forEach(i -> kv.put(large(i)));
  }

  /** Waits for the end of the request. */
  void send(Kind kind, Channel channel) {
    var kv = KVGrpc.newBlockingStub(channel).withMaxInboundMessageSize(Integer.MAX_VALUE);
    var leases = LeaseGrpc.newBlockingStub(channel);
    switch (kind) {
      case LIST -> kv.range(range("").build());
      case SORT -> kv.range(sorted());
      case STREAM -> kv.rangeStream(range("").build()).forEachRemaining(_ -> {});
      case READING_TXN -> kv.txn(txn(some(16), _ -> get(sorted())).build());
      case NESTED_COMPARES -> {
        int distinct = List.of(1, 20, 3000).get(random.nextInt(3));
        var inner = TxnRequest.newBuilder();
        IntStream.range(0, 96).forEach(i -> inner.addCompare(guard(i % distinct)));
        kv.txn(touch(txn(31, _ -> RequestOp.newBuilder().setRequestTxn(inner).build())));
      }
      case GUARDED_PUT ->
          kv.txn(touch(TxnRequest.newBuilder().addCompare(guard(random.nextInt(99)))));
      case VALUE_COMPARES -> {
        var txn = TxnRequest.newBuilder();
        for (int i = some(128); i > 0; i--) {
          txn.addCompareBuilder()
              .setKey(Feed.bytes(prefix + "v/" + i % VALUES))
              .setTarget(Compare.CompareTarget.VALUE)
              .setResult(Compare.CompareResult.GREATER)
              .setValue(Feed.bytes("\0"));
        }
        kv.txn(touch(txn));
      }
      case READS_IN_WRITE ->
          kv.txn(
              touch(
                  txn(
                      some(16),
                      i -> get(i % 2 == 0 ? range("k/").setCountOnly(true).build() : sorted()))));
      // It would take minutes, so its client always hangs up.
      case COUNTS_IN_WRITE -> {
        var counts = txn(96, _ -> get(range("k/").setCountOnly(true).build()));
        kv.withDeadlineAfter(Duration.ofMillis(500 + random.nextInt(1000)))
            .txn(touch(txn(30, _ -> RequestOp.newBuilder().setRequestTxn(counts).build())));
      }
      case COPIES -> kv.txn(txn(some(VALUES), i -> put(copy(i))).build());
      case PREVIOUS_VALUES ->
          kv.txn(txn(some(4), i -> put(copy(i).toBuilder().setPrevKv(true).build())).build());
      case LARGE_PUT -> kv.put(large(random.nextInt(VALUES)));
      case LONG_KEY ->
          kv.put(Feed.put(prefix + "l/" + "k".repeat(some(500_000)) + random.nextInt(), ""));
      case MANY_PUTS -> {
        IntFunction<RequestOp> inner =
            outer ->
                RequestOp.newBuilder()
                    .setRequestTxn(txn(64, i -> put(Feed.put(prefix + "d/" + outer + "/" + i, ""))))
                    .build();
        kv.txn(txn(some(64), inner).build());
      }
      case OVERLAPPING_DELETES -> {
        var delete = Feed.delete(prefix + "d/", prefix + "d0");
        kv.txn(txn(128, _ -> RequestOp.newBuilder().setRequestDeleteRange(delete).build()).build());
      }
      case LEASES -> {
        long lease = leases.leaseGrant(Feed.grant(0, 600)).getID();
        kv.txn(txn(128, i -> put(Feed.put(prefix + "e/" + i, "", lease))).build());
        leases.leaseTimeToLive(
            LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build());
        leases.leaseRevoke(Feed.revoke(lease));
      }
      case LEASE_LIST -> leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance());
      // All small keys stand in the queue of this lock.
      case LOCK ->
          LockGrpc.newBlockingStub(channel)
              .withDeadlineAfter(Duration.ofMillis(300))
              .lock(LockRequest.newBuilder().setName(Feed.bytes(prefix + "k")).build());
      case WATCH_REPLAY -> replay(channel);
      case HISTORY ->
          HistoryGrpc.newBlockingStub(channel)
              .events(
                  EventsRequest.newBuilder()
                      .setKey(Feed.bytes(prefix + "none"))
                      .setRangeEnd(Feed.bytes(prefix + "nonf"))
                      .build());
      case USAGE ->
          ConsoleGrpc.newBlockingStub(channel)
              .usage(UsageRequest.newBuilder().setPrefix(Feed.bytes(prefix)).build());
      case FOR_ROOT -> {
        var maintenance = MaintenanceGrpc.newBlockingStub(channel);
        switch (random.nextInt(4)) {
          case 0 -> maintenance.hashKV(HashKVRequest.getDefaultInstance());
          case 1 -> maintenance.defragment(DefragmentRequest.getDefaultInstance());
          case 2 -> maintenance.snapshot(SnapshotRequest.getDefaultInstance()).next();
          default -> kv.compact(Feed.compaction(1));
        }
      }
    }
  }

  /** Reads the history from its beginning in many watches, for a moment. */
  private void replay(Channel channel) {
    var ended = new CompletableFuture<Status>();
    var call =
        channel.newCall(
            WatchGrpc.getWatchMethod(),
            CallOptions.DEFAULT.withDeadlineAfter(Duration.ofMillis(500)));
    var created = new AtomicBoolean();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(WatchResponse response) {
            created.compareAndSet(false, !response.getCanceled());
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            ended.complete(status);
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
    for (int i = some(100); i > 0; i--) {
      var watch = WatchRequest.newBuilder();
      watch
          .getCreateRequestBuilder()
          .setKey(Feed.bytes(prefix + "k/"))
          .setRangeEnd(Feed.bytes(prefix + "k0"))
          .setStartRevision(i)
          .setPrevKv(true);
      call.sendMessage(watch.build());
    }
    var status = ended.join();
    if (!created.get()) {
      throw status.asRuntimeException();
    }
  }

  private int some(int most) {
    return 1 + random.nextInt(most);
  }

  private RangeRequest.Builder range(String folder) {
    var keys = new KeyPrefix(Feed.bytes(prefix + folder));
    return RangeRequest.newBuilder().setKey(keys.from()).setRangeEnd(keys.end());
  }

  private RangeRequest sorted() {
    return range("k/")
        .setSortTargetValue(random.nextInt(5))
        .setSortOrder(RangeRequest.SortOrder.DESCEND)
        .setLimit(some(100))
        .build();
  }

  private Compare guard(int variant) {
    var keys = range("k/");
    return Compare.newBuilder()
        .setKey(keys.getKey())
        .setRangeEnd(keys.getRangeEnd())
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(Compare.CompareResult.LESS)
        .setModRevision(1_000_000_000 + variant)
        .build();
  }

  private PutRequest large(int number) {
    return Feed.put(prefix + "v/" + number, "v".repeat(VALUE_BYTES));
  }

  private PutRequest copy(int number) {
    return Feed.put(prefix + "v/" + number, "").toBuilder().setIgnoreValue(true).build();
  }

  /** Adds a put within the range of the guards. */
  private TxnRequest touch(TxnRequest.Builder txn) {
    return txn.addSuccess(put(Feed.put(prefix + "k/" + random.nextInt(KEYS), "v"))).build();
  }

  private static TxnRequest.Builder txn(int operations, IntFunction<RequestOp> operation) {
    return TxnRequest.newBuilder()
        .addAllSuccess(IntStream.range(0, operations).mapToObj(operation).toList());
  }

  private static RequestOp put(PutRequest put) {
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  private static RequestOp get(RangeRequest range) {
    return RequestOp.newBuilder().setRequestRange(range).build();
  }
}
