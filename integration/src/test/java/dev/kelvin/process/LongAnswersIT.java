package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.Feed;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Responses that are longer than any pool of a node, over gRPC and the JSON gateway. */
@Tag("beside-others")
@Tag("slow")
@Timeout(300)
class LongAnswersIT {
  private static final int KEYS = 100;
  private static final int VALUE_BYTES = 400_000;
  private static final RangeRequest ALL = Feed.range("k", "l");
  private static final DeleteRangeRequest DELETION =
      Feed.delete("k", "l").toBuilder().setPrevKv(true).build();

  @TempDir static Path dir;
  @AutoClose static NodeProcess node;
  private static ManagedChannel channel;

  private List<KeyValue> stored;

  @BeforeAll
  static void start() {
    node =
        new NodeProcess(
            dir, "n1", Place.onLoopback().startedBy(List.of("env", "KELVIN_JAVA_OPTS=-Xmx128m")));
    node.start("--bootstrap").awaitReady();
    channel =
        NettyChannelBuilder.forTarget(node.clientAddress())
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  @AfterAll
  static void disconnect() {
    channel.shutdownNow();
  }

  private static KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(channel);
  }

  private static PutRequest.Builder put(int number) {
    return PutRequest.newBuilder().setKey(Feed.bytes("k%03d".formatted(number)));
  }

  @BeforeEach
  void fill() {
    for (int i = 0; i < KEYS; i++) {
      var value = new byte[VALUE_BYTES + i];
      kv().put(put(i).setValue(ByteString.copyFrom(value)).build());
    }
    stored = kv().range(ALL).getKvsList();
  }

  /** Returns a line of the gateway's response. */
  private static String post(String path, Message request, int line) throws Exception {
    var post =
        HttpRequest.newBuilder(URI.create("http://" + node.clientAddress() + "/v3/" + path))
            .version(HttpClient.Version.HTTP_1_1)
            .POST(HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(request)));
    try (var http = HttpClient.newHttpClient();
        var lines = http.send(post.build(), HttpResponse.BodyHandlers.ofLines()).body()) {
      return lines.skip(line).findFirst().orElseThrow();
    }
  }

  private static <B extends Message.Builder> B parse(String json, B builder) throws Exception {
    JsonFormat.parser().merge(json, builder);
    return builder;
  }

  /** A failure must not print the values. */
  private static void assertSame(List<KeyValue> expected, List<KeyValue> actual) {
    assertEquals(
        expected.stream().map(KeyValue::hashCode).toList(),
        actual.stream().map(KeyValue::hashCode).toList());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachOperationOfATransactionSeesThoseBeforeIt(boolean overGateway) throws Exception {
    var txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().setRequestRange(ALL);
    var nested = txn.addSuccessBuilder().getRequestTxnBuilder();
    IntStream.range(0, KEYS / 2)
        .forEach(i -> nested.addSuccessBuilder().setRequestPut(put(i).setPrevKv(true)));
    nested
        .addSuccessBuilder()
        .setRequestPut(Feed.put("a" + overGateway, "").toBuilder().setPrevKv(true));
    txn.addSuccessBuilder()
        .setRequestDeleteRange(DELETION.toBuilder().setKey(put(KEYS / 2).getKey()));
    txn.addSuccessBuilder().setRequestRange(ALL);
    var answer =
        overGateway
            ? parse(post("kv/txn", txn.build(), 0), TxnResponse.newBuilder()).build()
            : kv().txn(txn.build());

    assertSame(stored, answer.getResponses(0).getResponseRange().getKvsList());
    var puts = answer.getResponses(1).getResponseTxn().getResponsesList();
    assertSame(
        stored.subList(0, KEYS / 2),
        puts.stream().limit(KEYS / 2).map(op -> op.getResponsePut().getPrevKv()).toList());
    assertFalse(puts.getLast().getResponsePut().hasPrevKv());
    assertSame(
        stored.subList(KEYS / 2, KEYS),
        answer.getResponses(2).getResponseDeleteRange().getPrevKvsList());
    assertSame(
        kv().range(ALL).getKvsList(), answer.getResponses(3).getResponseRange().getKvsList());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeletionAndItsWatchHaveAllValuesInOneResponse(boolean overGateway) throws Exception {
    var deletion =
        overGateway
            ? parse(post("kv/deleterange", DELETION, 0), DeleteRangeResponse.newBuilder()).build()
            : kv().deleteRange(DELETION);
    assertEquals(KEYS, deletion.getDeleted());
    assertSame(stored, deletion.getPrevKvsList());

    var request =
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(ALL.getKey())
                    .setRangeEnd(ALL.getRangeEnd())
                    .setStartRevision(deletion.getHeader().getRevision())
                    .setPrevKv(true))
            .build();
    var events = overGateway ? watchOverGateway(request) : watch(request);
    assertFalse(events.getFragment());
    assertSame(stored, events.getEventsList().stream().map(Event::getPrevKv).toList());
  }

  private static WatchResponse watch(WatchRequest request) throws Exception {
    var call = WatchGrpc.newBlockingV2Stub(channel).watch();
    call.write(request);
    call.read();
    var events = call.read();
    call.cancel("done", null);
    return events;
  }

  private static WatchResponse watchOverGateway(WatchRequest request) throws Exception {
    var line = post("watch", request, 1);
    return parse(
            line.substring("{\"result\":".length(), line.length() - 1), WatchResponse.newBuilder())
        .build();
  }
}
