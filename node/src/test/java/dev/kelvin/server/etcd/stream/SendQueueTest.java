package dev.kelvin.server.etcd.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.server.etcd.wire.DirectCallsFixture;
import dev.kelvin.server.etcd.wire.FrameClient;
import io.grpc.CallOptions;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What a client receives of the responses of a stream. */
class SendQueueTest extends DirectCallsFixture implements SendQueue.Owner {
  private volatile SendQueue queue;

  @Override
  public void room() {
    // The tests add responses, and offer none.
  }

  @Override
  public void drained() {
    // No further response depends on it.
  }

  /** Each call fills its queue at once, before anything is sent. */
  private void answer(Consumer<SendQueue> responses) {
    watch =
        (call, _) -> {
          queue = new SendQueue(call, loops, this);
          responses.accept(queue);
          return new ServerCall.Listener<>() {};
        };
  }

  private Iterator<WatchResponse> call() {
    var options = CallOptions.DEFAULT.withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);
    return ClientCalls.blockingServerStreamingCall(
        channel, WatchGrpc.getWatchMethod(), options, WatchRequest.getDefaultInstance());
  }

  private static WatchResponse response(long id, int bytes) {
    return WatchResponse.newBuilder().setWatchId(id).setCancelReason("x".repeat(bytes)).build();
  }

  @Test
  void responsesOfAllSizesArriveInOrderBeforeTheEndAndAreCounted() {
    var random = new Random(1);
    var sent = new ArrayList<WatchResponse>();
    // The first response is empty, and one is longer than a chunk of Netty's pool.
    sent.add(response(0, 0));
    for (int i = 1; i < 3_000; i++) {
      sent.add(response(i, i == 1_000 ? 1_500_000 : random.nextInt(i % 100 == 0 ? 99_999 : 300)));
    }
    answer(
        responses -> {
          sent.forEach(responses::add);
          responses.end(Status.OK);
        });
    var received = new ArrayList<WatchResponse>();
    call().forEachRemaining(received::add);
    assertTrue(sent.equals(received), "other responses, " + received.size() + " in all");
    assertEquals(sent.size(), meters.method(WATCH.substring(1)).sent());
    assertEquals(
        sent.stream().mapToLong(WatchResponse::getSerializedSize).sum(), meters.sentBytes());
  }

  /** Holds the headers back, as grpc-java does while another thread uses its connection. */
  private void delayHeaders() {
    var prompt = watch;
    watch =
        (call, request) ->
            prompt.startCall(
                new SimpleForwardingServerCall<>(call) {
                  @Override
                  public void sendHeaders(Metadata headers) {
                    loops.schedule(() -> call.sendHeaders(headers), 50, TimeUnit.MILLISECONDS);
                  }
                },
                request);
  }

  @Test
  void aResponseAndAnErrorWaitForLateHeaders() {
    answer(
        responses -> {
          responses.add(response(1, 1));
          responses.end(Status.NOT_FOUND);
        });
    delayHeaders();
    var received = call();
    assertEquals(response(1, 1), received.next());
    var end = assertThrows(StatusRuntimeException.class, received::next);
    assertEquals(Status.Code.NOT_FOUND, end.getStatus().getCode());
  }

  @Test
  void responsesStayInTheQueueWhileTheClientDoesNotRead() throws Exception {
    answer(responses -> List.of(1, 2, 3, 4).forEach(id -> responses.add(response(id, 50_000))));
    try (var client = new FrameClient(server.getPort())) {
      client.begin(WATCH);
      // The client takes as much as its window allows, and asks for no more.
      client.readData(65_535);
      client.ping();
      // The second response has begun, and counts until it is read.
      int bytes = response(1, 50_000).getSerializedSize() + StreamMessage.Unencoded.OVERHEAD_BYTES;
      assertEquals(3L * bytes, queue.held());
    }
  }

  @Test
  void shortResponsesCountUntilTheClientHasThem() throws Exception {
    // With its prefix, this response takes the client's whole window.
    var first = response(1, 65_535 - 11);
    answer(responses -> responses.add(first));
    try (var client = new FrameClient(server.getPort())) {
      int stream = client.begin(WATCH);
      client.readData(65_535);
      for (int i = 0; i < 10; i++) {
        queue.answer(response(1, 1));
      }
      client.ping();
      assertEquals(10, queue.unreadAnswers());
      assertEquals(10 * (5 + StreamMessage.Unencoded.OVERHEAD_BYTES), queue.held());
      client.window(100);
      client.window(stream, 100);
      client.readData(100);
      client.ping();
      assertEquals(0, queue.unreadAnswers());
    }
  }

  @Test
  void aResponseThatCannotBeWrittenEndsTheCall() {
    answer(
        responses -> {
          responses.add(
              new StreamMessage() {
                @Override
                public int size() {
                  return 1;
                }

                @Override
                public int overheadBytes() {
                  return 0;
                }

                @Override
                public void writeTo(ByteBuf buffer) {
                  throw new OutOfMemoryError("on purpose");
                }
              });
          responses.end(Status.OK);
        });
    var end = assertThrows(StatusRuntimeException.class, () -> call().next());
    assertEquals(Status.Code.UNAVAILABLE, end.getStatus().getCode());
  }
}
