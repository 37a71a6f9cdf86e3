package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Streams;
import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.testing.KeepAliveClient;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with the smallest heap that the operator gives. */
@Tag("slow")
class SmallHeapIT {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();

  @TempDir Path dir;

  private NodeProcess node() {
    var launcher = List.of("env", "KELVIN_JAVA_OPTS=-Xmx96m");
    return new NodeProcess(dir, "n1", Place.onLoopback().startedBy(launcher));
  }

  @Test
  void takesMoreDataThanItsHeapWithALargerCache() throws Exception {
    try (var node = node()) {
      node.start("--bootstrap", "--store-cache-size", "1GiB").awaitReady();
      int keys = 4096;
      Bulk.write(List.of(node), 128, keys);
      assertEquals(1 + keys, node.status().getHeader().getRevision());
    }
  }

  @Test
  void ignoresVeryManyUnknownFields() throws Exception {
    var one = UnknownFieldSet.Field.newBuilder().addVarint(1).build();
    var group = UnknownFieldSet.newBuilder().addField(1, one).build();
    var groups = UnknownFieldSet.Field.newBuilder();
    Collections.nCopies(375_000, group).forEach(groups::addGroup);
    var unknown = UnknownFieldSet.newBuilder().addField(15, groups.build()).build();
    try (var node = node()) {
      node.start("--bootstrap").awaitReady();
      node.kv().put(PUT.toBuilder().setValue(KEY).setUnknownFields(unknown).build());
      var get = RangeRequest.newBuilder().setKey(KEY).setUnknownFields(unknown).build();
      assertEquals(KEY, node.kv().range(get).getKvs(0).getValue());
    }
  }

  @Test
  void streamsAListToManyClientsThatPause() throws Exception {
    try (var node = node()) {
      node.start("--bootstrap").awaitReady();
      int keys = 64;
      Bulk.write(List.of(node), 2, keys);
      var all =
          RangeRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("bulk-"))
              .setRangeEnd(ByteString.copyFromUtf8("bulk."))
              .build();
      var kv = node.kv().withDeadlineAfter(2, TimeUnit.MINUTES);
      var streams = Stream.generate(() -> kv.rangeStream(all)).limit(300).toList();
      Thread.sleep(3000);
      try (var readers = Executors.newVirtualThreadPerTaskExecutor()) {
        var counts =
            streams.stream()
                .map(
                    parts ->
                        readers.submit(
                            () ->
                                Streams.findLast(Streams.stream(parts))
                                    .orElseThrow()
                                    .getRangeResponse()
                                    .getCount()))
                .toList();
        for (var count : counts) {
          assertEquals(keys, count.get());
        }
      }
    }
  }

  /** Opens streams that send a request several times. Each is answered, and reads nothing. */
  private static <R, A> void stall(
      Channel channel, MethodDescriptor<R, A> method, int streams, R request, int times)
      throws InterruptedException {
    var answered = new CountDownLatch(streams);
    var listener =
        new ClientCall.Listener<A>() {
          @Override
          public void onHeaders(Metadata headers) {
            answered.countDown();
          }
        };
    for (int i = 0; i < streams; i++) {
      var call = channel.newCall(method, CallOptions.DEFAULT);
      call.start(listener, new Metadata());
      Collections.nCopies(times, request).forEach(call::sendMessage);
    }
    assertTrue(answered.await(1, TimeUnit.MINUTES), answered.getCount() + " streams got nothing");
  }

  @Test
  void servesWhileManyClientsDoNotReadShortResponses() throws Exception {
    try (var node = node()) {
      node.start("--bootstrap").awaitReady();
      var stalled =
          NettyChannelBuilder.forTarget(node.clientAddress())
              .usePlaintext()
              .flowControlWindow(100)
              .build();
      try {
        var create = WatchCreateRequest.newBuilder().setKey(KEY);
        var watch = WatchRequest.newBuilder().setCreateRequest(create).build();
        stall(stalled, WatchGrpc.getWatchMethod(), 800, watch, 1);
        var renewal = LeaseKeepAliveRequest.getDefaultInstance();
        stall(stalled, LeaseGrpc.getLeaseKeepAliveMethod(), 400, renewal, 2000);
        for (int i = 0; i < 600; i++) {
          node.kv().put(PUT);
        }
        try (var client = new KeepAliveClient(node.clientAddress(), false)) {
          IntStream.rangeClosed(1, 1000).forEach(client::renew);
          for (int lease = 1; lease <= 1000; lease++) {
            assertEquals(lease, client.answers.poll(30, TimeUnit.SECONDS).getID());
          }
        }
      } finally {
        stalled.shutdownNow();
      }
    }
  }

  private static TxnRequest puts(int count) {
    var txn = TxnRequest.newBuilder();
    for (int i = 0; i < count; i++) {
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8("k" + i));
    }
    return txn.build();
  }

  @Test
  void refusesATransactionThatItCouldNotApply() throws Exception {
    try (var node = node()) {
      node.start("--bootstrap", "--max-txn-ops", "1000000", "--max-request-bytes", "4MiB")
          .awaitReady();
      var tooMany = puts(200_000);
      var refusal = assertThrows(StatusRuntimeException.class, () -> node.kv().txn(tooMany));
      assertEquals(Status.Code.INVALID_ARGUMENT, refusal.getStatus().getCode());
      assertTrue(
          refusal.getMessage().contains("needs about 156 MiB of Java heap"), refusal.getMessage());
      var applied = node.kv().withDeadlineAfter(30, TimeUnit.SECONDS).txn(puts(30_000));
      assertEquals(2, applied.getHeader().getRevision());
    }
  }

  /** On a slow machine, the last transactions wait for too long and are refused. */
  private static TxnResponse untilTaken(KVGrpc.KVBlockingStub kv, TxnRequest txn) {
    while (true) {
      try {
        return kv.txn(txn);
      } catch (StatusRuntimeException e) {
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, e.getStatus().getCode(), e.getMessage());
      }
    }
  }

  @Test
  void carriesOutManyLargeTransactionsInTurn() throws Exception {
    try (var node = node();
        var clients = Executors.newVirtualThreadPerTaskExecutor()) {
      node.start("--bootstrap", "--max-txn-ops", "10000").awaitReady();
      var get = RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(KEY));
      var txn =
          TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(10_000, get.build())).build();
      var kv = node.kv().withDeadlineAfter(2, TimeUnit.MINUTES);
      Callable<Integer> client = () -> untilTaken(kv, txn).getResponsesCount();
      for (var responses : clients.invokeAll(Collections.nCopies(60, client))) {
        assertEquals(10_000, responses.get());
      }
    }
  }

  @Test
  void refusesLeasesBeforeTheyFillItsHeap() throws Exception {
    try (var node = node()) {
      node.start("--bootstrap").awaitReady();
      var leases = LeaseGrpc.newFutureStub(node.kv().getChannel());
      var grant = LeaseGrantRequest.newBuilder().setTTL(3600).build();
      var full =
          assertThrows(
              ExecutionException.class,
              () -> {
                while (true) {
                  var grants = Stream.generate(() -> leases.leaseGrant(grant)).limit(500).toList();
                  Futures.allAsList(grants).get();
                }
              });
      assertTrue(full.getMessage().contains("too many leases"), full.getMessage());
      node.kv().put(PUT);
    }
  }
}
