package dev.kelvin.server.etcd.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.PutResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.model.Outcome;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Calls that are answered without grpc-java, and mistakes of clients that harm no other call. */
class DirectCallsTest extends DirectCallsFixture {
  private void hold() {
    direct = (request, exchange) -> held.add(exchange);
  }

  private CallMeters.Method meter() {
    return meters.method(PUT);
  }

  @Test
  void shortPlainRequestsAreTakenAndAllOthersLeftToGrpc() {
    assertEquals(DIRECT, stub().put(put(0)).getHeader().getRevision());
    assertEquals(DIRECT, stub().put(put(16_000)).getHeader().getRevision());
    assertEquals(BY_GRPC, stub().put(put(17_000)).getHeader().getRevision());
    assertEquals(BY_GRPC, stub().put(put(1_000_000)).getHeader().getRevision());
    var compressed = stub().withCompression("gzip");
    assertEquals(BY_GRPC, compressed.put(put(100)).getHeader().getRevision());
  }

  @Test
  void theContentTypeMayNameProtobuf() throws Exception {
    hold();
    try (var client = new FrameClient(server.getPort())) {
      client.call("/" + PUT, put(1).toByteArray(), "content-type", "application/grpc+proto");
      assertInstanceOf(DirectCall.class, held.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
    }
  }

  @Test
  void aRequestThatIsTooLongWhenDecompressedIsRefused() {
    var compressed = stub().withCompression("gzip");
    var refusal = assertThrows(StatusRuntimeException.class, () -> compressed.put(put(5_000_000)));
    assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusal.getStatus().getCode());
  }

  @Test
  void answersOfAnySizeArriveWhole() {
    for (int size : new int[] {0, 1, 4_000, 4_100, 16_000, 16_384, 70_000, 3_000_000}) {
      assertAnswered(size);
    }
  }

  private void assertAnswered(int size) {
    var bytes = new byte[size];
    for (int i = 0; i < size; i++) {
      bytes[i] = (byte) (i * 31);
    }
    var previous = KeyValue.newBuilder().setValue(ByteString.copyFrom(bytes)).build();
    direct =
        (request, exchange) ->
            exchange.done(new Outcome.Done(PutResponse.newBuilder().setPrevKv(previous).build()));
    assertArrayEquals(bytes, stub().put(put(1)).getPrevKv().getValue().toByteArray());
  }

  @Test
  void refusalsKeepTheirCodeAndEveryLetterOfTheirText() {
    direct = (request, exchange) -> exchange.refuse(new ApiError(14, "etcdserver: 100 % naïve\n"));
    var refusal = assertThrows(StatusRuntimeException.class, () -> stub().put(put(1)));
    assertEquals(Status.Code.UNAVAILABLE, refusal.getStatus().getCode());
    assertEquals("etcdserver: 100 % naïve\n", refusal.getStatus().getDescription());
    assertEquals(1, meter().handled(Status.Code.UNAVAILABLE));
  }

  @Test
  void aMalformedMessageIsRefused() {
    direct = (request, exchange) -> PutRequest.parseFrom(new byte[] {-1});
    var refusal = assertThrows(StatusRuntimeException.class, () -> stub().put(put(1)));
    assertEquals(ApiError.UNREADABLE.text(), refusal.getStatus().getDescription());
  }

  @Test
  void callsAreCounted() {
    long bytes = meters.receivedBytes();
    for (int i = 0; i < 10; i++) {
      stub().put(put(10));
    }
    int each = put(10).getSerializedSize();
    assertEquals(10 * each, meters.receivedBytes() - bytes);
    assertEquals(10, meter().started());
    assertEquals(10, meter().received());
    assertEquals(10, meter().sent());
    assertEquals(10, meter().handled(Status.Code.OK));
  }

  @Test
  void theHasleaderHeaderIsRespected() throws Exception {
    hold();
    var wish = new Metadata();
    wish.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    var future = KVGrpc.newFutureStub(channel);
    future.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(wish)).put(put(1));
    assertTrue(held.poll(PATIENCE_SECONDS, TimeUnit.SECONDS).requiresLeader());
    future.put(put(1));
    assertFalse(held.poll(PATIENCE_SECONDS, TimeUnit.SECONDS).requiresLeader());
  }

  @Test
  void aCancelledCallIsNotAnsweredAndAffectsNoOther() throws Exception {
    hold();
    var call = channel.newCall(KVGrpc.getPutMethod(), CallOptions.DEFAULT);
    var answer = ClientCalls.futureUnaryCall(call, put(1));
    var exchange = held.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    answer.cancel(true);
    direct = (request, next) -> next.done(new Outcome.PutDone(DIRECT));
    // On the same connection, so behind the cancellation.
    assertEquals(DIRECT, stub().put(put(1)).getHeader().getRevision());
    exchange.executor().execute(() -> exchange.done(new Outcome.PutDone(DIRECT)));
    assertEquals(DIRECT, stub().put(put(1)).getHeader().getRevision());
    assertEquals(1, meter().handled(Status.Code.CANCELLED));
    assertEquals(2, meter().handled(Status.Code.OK));
  }

  @Test
  void aServerThatStopsAnswersWhatItHasTaken() throws Exception {
    hold();
    var answer = KVGrpc.newFutureStub(channel).put(put(1));
    var exchange = held.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    server.shutdown();
    exchange.executor().execute(() -> exchange.done(new Outcome.PutDone(DIRECT)));
    assertEquals(DIRECT, answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS).getHeader().getRevision());
    assertTrue(server.awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS));
  }

  @Test
  void anImmediateShutdownWaitsForNoAnswer() throws Exception {
    hold();
    var answer = KVGrpc.newFutureStub(channel).put(put(1));
    assertNotNull(held.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
    server.shutdown();
    assertFalse(server.awaitTermination(200, TimeUnit.MILLISECONDS), "nobody waited");
    server.shutdownNow();
    assertTrue(server.awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS));
    var failure =
        assertThrows(
            ExecutionException.class, () -> answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
    assertEquals(Status.Code.UNAVAILABLE, Status.fromThrowable(failure).getCode());
  }

  @Test
  void requestsMayEndWithTheirDataOrInAnEmptyFrame() {
    // Clients with retries send the end in a frame of its own, others with the message.
    var together = channel(false);
    try {
      for (var way : new ManagedChannel[] {channel, together, channel, together}) {
        assertEquals(DIRECT, KVGrpc.newBlockingStub(way).put(put(1)).getHeader().getRevision());
      }
    } finally {
      together.shutdownNow();
    }
  }

  private String firstLineAbout(String greeting) throws Exception {
    try (var socket = new Socket("127.0.0.1", server.getPort())) {
      socket.getOutputStream().write(greeting.getBytes(StandardCharsets.ISO_8859_1));
      var line = logLines.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
      assertTrue(line.startsWith("client /127.0.0.1:" + socket.getLocalPort() + ": "), line);
      return line.substring(line.indexOf(": ") + 2);
    }
  }

  @Test
  void aClientOfAnotherProtocolIsLoggedInOneLine() throws Exception {
    assertEquals(
        "Unexpected HTTP/1.x request: GET /health ",
        firstLineAbout("GET /health HTTP/1.1\r\nHost: x\r\n\r\n"));
    assertEquals(
        "speaks TLS, which this port does not", firstLineAbout("\u0016\u0003\u0001\u0002\0\u0001"));
  }

  @Test
  void aCallWithoutAPathHarmsNoOther() throws Exception {
    try (var client = new FrameClient(server.getPort())) {
      client.begin(null);
      int right = client.call("/" + PUT, put(1).toByteArray());
      assertEquals("0", client.trailers(right).get("grpc-status").toString());
    }
  }

  @Test
  void aMalformedTimeoutEndsItsCallAndNoOther() throws Exception {
    try (var client = new FrameClient(server.getPort())) {
      for (var timeout : new String[] {"", "5", "S", "5X", "-5S", "123456789S"}) {
        int wrong = client.call("/" + PUT, put(1).toByteArray(), "grpc-timeout", timeout);
        assertEquals("13", client.trailers(wrong).get("grpc-status").toString());
        assertEquals(
            "malformed grpc-timeout: " + timeout,
            client.trailers(wrong).get("grpc-message").toString());
        assertTrue(logLines.remove().endsWith(": malformed grpc-timeout: " + timeout));
      }
      int right = client.call("/" + PUT, put(1).toByteArray(), "grpc-timeout", "12345678S");
      assertEquals("0", client.trailers(right).get("grpc-status").toString());
    }
  }
}
