package dev.kelvin.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.server.FakeNode;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpServerResponse;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventStreamTest {
  /** What was written. A piece is complete when the client has taken it. */
  private final List<Promise<Void>> pieces = new ArrayList<>();

  private final List<Runnable> nextTurn = new ArrayList<>();
  private int disconnections;
  private ApiError refusal;

  /** The response to a client that reads only when a test says so. */
  private final HttpServerResponse response =
      (HttpServerResponse)
          Proxy.newProxyInstance(
              HttpServerResponse.class.getClassLoader(),
              new Class<?>[] {HttpServerResponse.class},
              (_, method, _) ->
                  switch (method.getName()) {
                    case "write" -> {
                      var piece = Promise.<Void>promise();
                      pieces.add(piece);
                      yield piece.future();
                    }
                    case "writeQueueFull" -> !pieces.isEmpty();
                    case "ended", "closed" -> false;
                    default -> null;
                  });

  /** Returns a stream that has written one event. */
  private EventStream told(String value) {
    var stream =
        new EventStream(
            response,
            new EventEncoder(),
            () -> disconnections++,
            Runnable::run,
            nextTurn::add,
            () -> refusal,
            _ -> {},
            0);
    stream.begin(new FakeNode().member().orElseThrow().watches().open(stream).orElseThrow());
    var kv =
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setValue(ByteString.copyFromUtf8(value))
            .setModRevision(2);
    assertTrue(stream.events(0, 2, List.of(Event.newBuilder().setKv(kv).build()), false));
    return stream;
  }

  @Test
  void aClientThatReadsNothingIsDisconnectedIfOthersNeedTheMemory() {
    var stream = told("v");
    stream.endIfStuck(true);
    stream.endIfStuck(false);
    assertEquals(0, disconnections);
    stream.endIfStuck(true);
    assertEquals(1, disconnections);
  }

  @Test
  void aClientThatReadsNothingIsDisconnectedAlsoIfItHasLostItsRight() {
    var stream = told("v");
    refusal = ApiError.PERMISSION_DENIED;
    for (int i = 0; i < 4; i++) {
      assertEquals(0, disconnections);
      stream.heartbeat();
    }
    assertEquals(1, disconnections);
  }

  @Test
  void aClientThatReadsALongEventSlowlyStaysConnectedUntilItStops() {
    var stream = told("v".repeat(100_000));
    stream.endIfStuck(true);
    for (var piece : pieces) {
      piece.complete();
      stream.endIfStuck(true);
      assertEquals(0, disconnections);
    }
    stream.endIfStuck(true);
    assertEquals(1, disconnections);
  }

  @Test
  void aClientThatReadsFastLetsOthersBeServedAfterALongEvent() {
    var stream = told("v".repeat(100_000));
    pieces.clear();
    stream.progress(0, 3);
    assertEquals(0, pieces.size());
    nextTurn.removeFirst().run();
    assertEquals(1, pieces.size());
  }
}
