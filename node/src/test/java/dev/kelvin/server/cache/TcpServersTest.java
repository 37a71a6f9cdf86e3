package dev.kelvin.server.cache;

import static dev.kelvin.server.cache.Bytes.field;
import static dev.kelvin.server.cache.Bytes.found;
import static dev.kelvin.server.cache.Bytes.get;
import static dev.kelvin.server.cache.Bytes.join;
import static dev.kelvin.server.cache.Bytes.set;
import static dev.kelvin.server.cache.Bytes.status;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.Poll;
import dev.kelvin.login.Caller;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.Handlers;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.check.Limits;
import dev.kelvin.transport.ClientConnections;
import dev.kelvin.transport.PortTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The ports as clients meet them, a fake node behind them. */
@Timeout(60)
class TcpServersTest {
  private static final int MOST = 20;
  private static final long PATIENCE = TimeUnit.MILLISECONDS.toNanos(300);
  private static final int MAX_REQUEST = 1 << 20;

  private final FakeNode node = new FakeNode();
  private final ReadPool pool = new ReadPool(1, 16);
  private final TcpServers servers =
      new TcpServers(
          node,
          Handlers.of(node, new Limits(MAX_REQUEST, 128), pool),
          PortTls.NONE,
          2,
          new TcpServers.Bounds(new ClientConnections(MOST, MemoryPlan.ofHeap(1 << 30)), PATIENCE));
  private final InetSocketAddress address = servers.openCache(anyPort(), Caller.NOBODY);

  private static InetSocketAddress anyPort() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  @AfterEach
  void close() {
    node.replica.holdBack = false;
    node.replica.release();
    servers.drain();
    await("nothing is held", () -> servers.held() == 0);
    servers.close();
    pool.close();
  }

  private TcpServerMeter meter() {
    return servers.meters().getFirst();
  }

  private static void await(String what, BooleanSupplier condition) {
    Poll.until(() -> what, Duration.ofSeconds(10), condition::getAsBoolean);
  }

  private Socket connect() throws IOException {
    var socket = new Socket(address.getAddress(), address.getPort());
    socket.setSoTimeout(Math.toIntExact(Duration.ofSeconds(20).toMillis()));
    return socket;
  }

  private static void send(Socket socket, byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
    socket.getOutputStream().flush();
  }

  private static void answers(Socket socket, byte[] expected) throws IOException {
    assertArrayEquals(expected, socket.getInputStream().readNBytes(expected.length));
  }

  /** Whether the node has closed the connection, in whatever way. */
  private static boolean ended(Socket socket) throws IOException {
    try {
      return socket.getInputStream().read() < 0;
    } catch (SocketException e) {
      return true;
    }
  }

  @Test
  void aClientThatSendsAllAndEndsItsSideGetsAllItsAnswers() throws Exception {
    try (var socket = connect()) {
      node.replica.holdBack = true;
      send(socket, join(set("k", "1", 0), set("k", "2", 0), get("k")));
      socket.shutdownOutput();
      await("the first is under way", () -> node.replica.proposals.get() == 1);
      node.replica.holdBack = false;
      node.replica.release();
      assertArrayEquals(join(status(1, 1), found("2")), socket.getInputStream().readAllBytes());
    }
    await("closed", () -> meter().connections() == 0);
  }

  @Test
  void aNewConnectionStartsFewOfManyReadsOfLargeValues() throws Exception {
    var value = "v".repeat(100_000);
    try (var socket = connect()) {
      send(socket, set("k", value, 0));
      answers(socket, status(1));
    }
    try (var socket = connect()) {
      send(socket, join(Collections.nCopies(1000, get("k"))));
      answers(socket, found(value));
      assertTrue(servers.held() < 5_000_000, servers.held() + " bytes");
    }
  }

  @Test
  void theLastStatusArrivesThoughTheClientGoesOnSending() throws Exception {
    for (int i = 0; i < 20; i++) {
      try (var socket = connect()) {
        send(socket, join(set("k", "v", 0), new byte[] {9}, new byte[100_000]));
        assertArrayEquals(status(1, 2), socket.getInputStream().readAllBytes());
      }
    }
  }

  @Test
  void aFrameThatDoesNotBecomeWholeEndsTheConnection() throws Exception {
    try (var slow = connect();
        var skipped = connect();
        var idle = connect()) {
      send(slow, join(set("k", "v", 0), new byte[] {1}, field("k")));
      answers(slow, status(1));
      // Too long, and never sent to its end.
      send(skipped, join(new byte[] {2}, field("x".repeat(MAX_REQUEST + 1)), new byte[] {1}));
      answers(skipped, status(2));
      send(idle, set("k", "v", 0));
      answers(idle, status(1));
      assertTrue(ended(slow));
      assertTrue(ended(skipped));
      await("both are counted", () -> meter().timedOut() == 2);
      // One that has begun nothing stays.
      send(idle, get("k"));
      answers(idle, found("v"));
    }
  }

  @Test
  void aFrameThatComesByteByByteIsTimedFromItsFirstByte() throws Exception {
    try (var slow = connect()) {
      var frame = set("k", "x".repeat(10_000), 0);
      assertThrows(
          SocketException.class,
          () -> {
            for (var b : frame) {
              send(slow, new byte[] {b});
              TimeUnit.MILLISECONDS.sleep(1);
            }
          });
    }
  }

  @Test
  void aClientThatDoesNotReadIsReadNoMoreAndCutOff() throws Exception {
    var value = "x".repeat(MAX_REQUEST / 2);
    try (var socket = connect();
        var other = connect()) {
      send(other, set("k", value, 0));
      answers(other, status(1));
      var writer =
          Thread.ofPlatform()
              .daemon()
              .start(
                  () -> {
                    try {
                      while (true) {
                        send(socket, get("k"));
                      }
                    } catch (IOException e) {
                      // Cut off, as it should be.
                      return;
                    }
                  });
      await("cut off", () -> meter().timedOut() == 1);
      writer.join();
      send(other, get("k"));
      answers(other, found(value));
    }
  }

  @Test
  void aConnectionBeyondTheLimitReplacesTheLongestIdleOne() throws Exception {
    var sockets = new Socket[MOST];
    for (int i = 0; i < MOST; i++) {
      sockets[i] = connect();
      send(sockets[i], get("k"));
      answers(sockets[i], status(3));
    }
    send(sockets[0], get("k"));
    answers(sockets[0], status(3));
    try (var beyond = connect()) {
      send(beyond, get("k"));
      answers(beyond, status(3));
    }
    assertTrue(ended(sockets[1]));
    assertEquals(1, meter().refused());
    for (var socket : sockets) {
      socket.close();
    }
    await("all are gone", () -> meter().connections() == 0);
  }

  @Test
  void aStopCompletesPendingRequests() throws Exception {
    try (var socket = connect()) {
      node.replica.holdBack = true;
      send(socket, set("k", "v", 0));
      await("under way", () -> node.replica.proposals.get() == 1);
      var stop = Thread.ofPlatform().start(servers::drain);
      node.replica.holdBack = false;
      node.replica.release();
      answers(socket, status(1));
      assertTrue(ended(socket));
      stop.join();
    }
  }

  @Test
  void bothProtocolsHaveTheirPorts() throws Exception {
    var json = servers.openJson(anyPort());
    try (var socket = new Socket(json.getAddress(), json.getPort());
        var cache = connect()) {
      send(
          socket,
          "{\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"}\n".getBytes(StandardCharsets.UTF_8));
      answers(socket, "{\"revision\":2}\n".getBytes(StandardCharsets.UTF_8));
      send(cache, get("k"));
      answers(cache, found("v"));
    }
    assertEquals(
        java.util.List.of("cache", "json"),
        servers.meters().stream().map(TcpServerMeter::protocol).toList());
  }
}
