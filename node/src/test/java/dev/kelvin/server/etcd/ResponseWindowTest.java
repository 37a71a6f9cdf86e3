package dev.kelvin.server.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.server.etcd.wire.DirectCallsFixture;
import dev.kelvin.server.etcd.wire.FrameClient;
import dev.kelvin.store.model.Outcome;
import io.grpc.ConnectivityState;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Responses that wait until their client takes them. */
class ResponseWindowTest extends DirectCallsFixture {
  private static Outcome response(int valueBytes) {
    var kv = KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[valueBytes])).build();
    return new Outcome.Done(PutResponse.newBuilder().setPrevKv(kv).build());
  }

  /** Clients send pings to measure how much they can receive. */
  @Test
  void pingsBetweenAnswersAreNotHeldAgainstTheClient() {
    var measuring =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
    try {
      var stub = KVGrpc.newBlockingStub(measuring);
      var response = response(4_000);
      direct = (request, exchange) -> exchange.done(response);
      stub.put(put(1));
      var lost = new AtomicBoolean();
      measuring.notifyWhenStateChanged(ConnectivityState.READY, () -> lost.set(true));
      for (int i = 0; i < 2_000; i++) {
        stub.put(put(1));
      }
      assertFalse(lost.get(), "the connection was closed");
    } finally {
      measuring.shutdownNow();
    }
  }

  /** Makes calls whose responses, of some 4 KB each, wait until the client takes them. */
  private FrameClient waitingForWindows(int calls) throws Exception {
    var response = response(4_000);
    direct = (request, exchange) -> exchange.done(response);
    var client = new FrameClient(server.getPort());
    for (int i = 0; i < calls; i++) {
      client.call("/" + PUT, put(1).toByteArray());
    }
    return client;
  }

  @Test
  void aClientThatStopsReadingLosesItsCall() throws Exception {
    var response = response(1_000_000);
    direct =
        (request, exchange) -> {
          exchange.done(response);
          exchange.whenLeft(Duration.ofMillis(100), () -> {});
        };
    try (var client = new FrameClient(server.getPort())) {
      int id = client.call("/" + PUT, put(1).toByteArray());
      // The client takes as much as its window allows, and asks for no more.
      client.readData(65_535);
      var end = assertThrows(IOException.class, () -> client.readData(1));
      assertEquals("stream " + id + " was reset", end.getMessage());
    }
  }

  @Test
  void responsesThatAClientHasNotReadAreCounted() throws Exception {
    var response = response(4_000);
    var unread = new AtomicInteger();
    direct =
        (request, exchange) -> {
          unread.set(exchange.unread());
          exchange.done(response);
        };
    try (var client = new FrameClient(server.getPort())) {
      for (int i = 0; i < 41; i++) {
        client.call("/" + PUT, put(1).toByteArray());
      }
      client.ping();
      assertTrue(unread.get() >= 40 * 4_000 - 65_535, () -> "unread: " + unread);
      client.window(200_000);
      client.readData(200_000);
      client.trailers(client.call("/" + PUT, put(1).toByteArray()));
      assertEquals(0, unread.get());
    }
  }

  @Test
  void pingsBetweenPartsThatWaitedForAWindowAreNotHeldAgainstTheClient() throws Exception {
    int calls = 100;
    try (var client = waitingForWindows(calls)) {
      int window = 65_535;
      while (client.finished() < calls) {
        client.readData(window);
        client.ping();
        window = 30_000;
        client.window(window);
      }
    }
  }

  @Test
  void anAnswerMakesUpForThePingsBeforeIt() throws Exception {
    try (var client = waitingForWindows(0)) {
      for (int calls = 1; calls <= 5; calls++) {
        client.call("/" + PUT, put(1).toByteArray());
        client.readData(4_000);
        for (int i = 0; i < 3; i++) {
          client.ping();
        }
        assertEquals(calls, client.finished());
      }
    }
  }

  @Test
  void tooManyPingsEndTheConnection() throws Exception {
    try (var client = waitingForWindows(1)) {
      client.readData(4_000);
      var end =
          assertThrows(
              FrameClient.GoAway.class,
              () -> {
                for (int i = 0; i < 10; i++) {
                  client.ping();
                }
              });
      assertEquals("too_many_pings", end.getMessage());
    }
  }

  @Test
  void aTableOfHeadersMayShrinkAndGrowWhileAnswersWait() throws Exception {
    try (var client = waitingForWindows(60)) {
      client.readData(65_535);
      for (int size : new int[] {0, 100_000, 30, 31}) {
        client.headerTable(size);
        client.window(50_000);
        client.readData(50_000);
      }
    }
  }

  @Test
  void longHeadersOfAnswersAreNotKeptEvenIfTheClientAllowsIt() throws Exception {
    try (var client = new FrameClient(server.getPort())) {
      client.headerTable(1 << 20);
      // The error repeats the name.
      var unknown = "/" + "x".repeat(5_000);
      for (int i = 0; i < 2; i++) {
        client.trailers(client.call(unknown, new byte[0]));
      }
      assertTrue(client.headerBytes() > 10_000, "the second error refers to the first");
    }
  }
}
