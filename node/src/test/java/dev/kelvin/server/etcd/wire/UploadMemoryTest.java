package dev.kelvin.server.etcd.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.transport.GrpcFraming;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Requests whose content arrives slowly, in pieces, or not at all. */
class UploadMemoryTest extends DirectCallsFixture {
  private void assertRefused(int valueBytes) {
    var refusal = assertThrows(StatusRuntimeException.class, () -> stub().put(put(valueBytes)));
    assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusal.getStatus().getCode());
    assertEquals("etcdserver: too many requests", refusal.getStatus().getDescription());
  }

  /** A client that has sent the first bytes of a request, and sends no more. */
  private FrameClient halfway(int bytes) throws Exception {
    var client = new FrameClient(server.getPort());
    client.upload(client.begin("/" + PUT), bytes, 1_000_000);
    // The server answers a ping after it has read what came before.
    client.ping();
    return client;
  }

  @Test
  void largeRequestsBeyondWhatTheNodeHasRoomForAreRefusedAndNoOthers() throws Exception {
    try (var stopped = halfway(800_000)) {
      for (int i = 0; i < 10; i++) {
        assertRefused(1_000_000);
        assertEquals(BY_GRPC, stub().put(put(500_000)).getHeader().getRevision());
        assertEquals(DIRECT, stub().put(put(1)).getHeader().getRevision());
      }
      int late = stopped.call("/" + PUT, put(1).toByteArray());
      assertEquals("0", stopped.trailers(late).get("grpc-status").toString());
    }
    while (true) {
      try {
        assertEquals(BY_GRPC, stub().put(put(1_000_000)).getHeader().getRevision());
        return;
      } catch (StatusRuntimeException e) {
        // The server does not know yet that the connection is closed.
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, e.getStatus().getCode());
      }
    }
  }

  @Test
  void aRequestInTooManyPiecesIsRefused() throws Exception {
    try (var client = new FrameClient(server.getPort())) {
      int id = client.begin("/" + PUT);
      // A frame of five bytes counts as 133.
      for (int i = 0; i < MAX_UPLOADS / 130; i++) {
        client.upload(id, GrpcFraming.PREFIX_BYTES, 1_000_000);
      }
      assertEquals("8", client.trailers(id).get("grpc-status").toString());
    }
  }

  @Test
  void aStalledUploadIsRefusedAndReturnsItsMemory() throws Exception {
    stop();
    uploadPatience = Duration.ofMillis(100);
    start();
    try (var stopped = halfway(800_000)) {
      assertEquals("14", stopped.trailers(1).get("grpc-status").toString());
      assertEquals(BY_GRPC, stub().put(put(1_000_000)).getHeader().getRevision());
    }
  }

  @Test
  void aSmallRequestThatStaysIncompleteIsRefusedToo() throws Exception {
    stop();
    uploadPatience = Duration.ofMillis(100);
    start();
    try (var client = new FrameClient(server.getPort())) {
      int withoutRequest = client.begin("/" + PUT);
      int withoutEnd = client.begin("/" + PUT);
      client.upload(withoutEnd, GrpcFraming.PREFIX_BYTES + 10, 10);
      assertEquals("14", client.trailers(withoutRequest).get("grpc-status").toString());
      assertEquals("14", client.trailers(withoutEnd).get("grpc-status").toString());
    }
  }

  @Test
  void aCompressedRequestTakesMemoryForItsContentUntilItIsAnswered() throws Exception {
    var answering = byGrpc;
    byGrpc = (request, exchange) -> held.add(exchange);
    var first = KVGrpc.newFutureStub(channel).withCompression("gzip").put(put(1_000_000));
    var exchange = held.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    var second = stub().withCompression("gzip");
    var refusal = assertThrows(StatusRuntimeException.class, () -> second.put(put(1_000_000)));
    assertEquals("etcdserver: too many requests", refusal.getStatus().getDescription());
    exchange.executor().execute(() -> exchange.done(new Outcome.PutDone(BY_GRPC)));
    first.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    byGrpc = answering;
    var third = stub().withCompression("gzip");
    assertEquals(BY_GRPC, third.put(put(1_000_000)).getHeader().getRevision());
  }

  @Test
  void incompleteMessagesOfStreamsTakeTheSameMemory() throws Exception {
    try (var client = new FrameClient(server.getPort())) {
      client.upload(client.begin(WATCH), 800_000, 1_000_000);
      int second = client.begin(WATCH);
      client.upload(second, 800_000, 1_000_000);
      assertEquals("8", client.trailers(second).get("grpc-status").toString());
      assertRefused(1_000_000);
      assertEquals(BY_GRPC, stub().put(put(500_000)).getHeader().getRevision());
    }
  }

  @Test
  void messagesThatAStreamHasTakenHoldNoMemory() throws Exception {
    try (var client = new FrameClient(server.getPort())) {
      int id = client.begin(WATCH);
      int length = GrpcFraming.PREFIX_BYTES + 100_000;
      for (int i = 0; i < 20; i++) {
        client.upload(id, length, 100_000);
        client.window(id, length);
        client.window(length);
        client.readData(length);
      }
      assertEquals(BY_GRPC, stub().put(put(1_000_000)).getHeader().getRevision());
    }
  }

  @Test
  void messagesThatAStreamDoesNotTakeHoldMemory() throws Exception {
    try (var client = new FrameClient(server.getPort())) {
      // Confirms the size of the server's window.
      client.ping();
      int id = client.begin(WATCH);
      // The server takes no message while the echo of the ones before waits for the client.
      for (int i = 0; i < 8; i++) {
        client.upload(id, GrpcFraming.PREFIX_BYTES + 100_000, 100_000);
      }
      client.ping();
      assertRefused(1_000_000);
    }
  }

  @Test
  void aStalledMessageEndsItsStreamAndAnIdleStreamGoesOn() throws Exception {
    stop();
    uploadPatience = Duration.ofMillis(100);
    start();
    try (var client = new FrameClient(server.getPort())) {
      int idle = client.begin(WATCH);
      int stalled = client.begin(WATCH);
      client.upload(stalled, 800_000, 1_000_000);
      assertEquals("14", client.trailers(stalled).get("grpc-status").toString());
      client.upload(idle, GrpcFraming.PREFIX_BYTES + 10, 10);
      client.readData(GrpcFraming.PREFIX_BYTES + 10);
      int answered = idle;
      client.upload(answered, 10, 100);
      var end = assertThrows(IOException.class, () -> client.trailers(answered));
      assertEquals("stream " + answered + " was reset", end.getMessage());
    }
  }
}
