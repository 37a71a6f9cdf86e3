package dev.kelvin.server.etcd;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpServer;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.Handlers;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.check.Limits;
import dev.kelvin.server.etcd.service.ClientPort;
import dev.kelvin.transport.PortTls;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients of HTTP/1.1 on the client port. */
class HttpRelayTest {
  /** Nothing listens on this port. */
  static final ServerAddresses NO_HTTP = addresses(new InetSocketAddress("127.0.0.1", 1));

  private static final int PATIENCE_MILLIS = 10_000;
  private static final int LONG = 16 << 20;

  private final FakeNode node = new FakeNode();
  private final ReadPool pool = new ReadPool(1, 16);
  private final byte[] longAnswer = new byte[LONG];
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private HttpServer http;
  private ClientPort clientPort;
  private int port;

  private static ServerAddresses addresses(InetSocketAddress http) {
    return new ServerAddresses(List.of(), List.of(), false, () -> http);
  }

  @BeforeEach
  void open() throws Exception {
    new Random(1).nextBytes(longAnswer);
    http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    answer("/health", "well".getBytes(StandardCharsets.US_ASCII));
    answer("/long", longAnswer);
    http.setExecutor(threads);
    http.start();
    open(addresses(http.getAddress()));
  }

  private void answer(String path, byte[] body) {
    http.createContext(
        path,
        exchange -> {
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
  }

  private void open(ServerAddresses addresses) throws IOException {
    var limits = new Limits(1 << 20, 128, 0);
    var requests = Handlers.of(node, limits, pool);
    clientPort = new ClientPort(node, limits, requests, addresses, PortTls.NONE);
    port = clientPort.number();
  }

  @AfterEach
  void close() {
    clientPort.close();
    pool.close();
    http.stop(0);
    threads.shutdownNow();
  }

  private Socket connect() throws IOException {
    var socket = new Socket("127.0.0.1", port);
    socket.setSoTimeout(PATIENCE_MILLIS);
    socket.setTcpNoDelay(true);
    return socket;
  }

  private static byte[] request(String path, String connection) {
    return "GET %s HTTP/1.1\r\nHost: x\r\nConnection: %s\r\n\r\n"
        .formatted(path, connection)
        .getBytes(StandardCharsets.US_ASCII);
  }

  @Test
  void aClientOfHttp1GetsAnswersOfTheHttpPortAndOneOfGrpcStillWorks() throws Exception {
    try (var socket = connect()) {
      // As from a person who types.
      for (byte one : request("/health", "close")) {
        socket.getOutputStream().write(one);
      }
      var answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      assertTrue(answer.startsWith("HTTP/1.1 200 OK\r\n"), answer);
      assertTrue(answer.endsWith("\r\n\r\nwell"), answer);
    }
    var channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    try {
      var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
      KVGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS).put(put);
    } finally {
      channel.shutdownNow();
    }
  }

  /** The answer is longer than all buffers on its way. */
  @Test
  void aLongAnswerWaitsForItsReaderAndArrivesWhole() throws Exception {
    try (var socket = connect()) {
      socket.getOutputStream().write(request("/long", "close"));
      // The next answer arrives although the client has not read this one.
      try (var other = connect()) {
        other.getOutputStream().write(request("/health", "close"));
        assertTrue(other.getInputStream().readAllBytes().length > 0);
      }
      var answer = socket.getInputStream().readAllBytes();
      assertArrayEquals(
          longAnswer, Arrays.copyOfRange(answer, answer.length - LONG, answer.length));
    }
  }

  /** What it sends meanwhile stays in the buffers of the system. */
  @Test
  void aClientWaitsUntilTheHttpPortAcceptsItsConnection() throws Exception {
    var waiting = new ArrayList<Socket>();
    try (var busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      fill(busy.getLocalSocketAddress(), waiting);
      clientPort.close();
      open(addresses((InetSocketAddress) busy.getLocalSocketAddress()));
      try (var client = SocketChannel.open(new InetSocketAddress("127.0.0.1", port))) {
        client.configureBlocking(false);
        long sent = client.write(ByteBuffer.wrap(request("/health", "keep-alive")));
        long last = System.nanoTime();
        while (System.nanoTime() - last < TimeUnit.MILLISECONDS.toNanos(500)) {
          int more = client.write(ByteBuffer.wrap(longAnswer));
          if (more > 0) {
            last = System.nanoTime();
            sent += more;
            assertTrue(sent < 4 * LONG, "the node takes everything");
          } else {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
          }
        }
      }
    } finally {
      for (var socket : waiting) {
        socket.close();
      }
    }
  }

  /** Connects to a server that accepts nothing, until the system lets nobody else connect. */
  private static void fill(SocketAddress server, List<Socket> waiting) throws IOException {
    try {
      while (true) {
        var socket = new Socket();
        waiting.add(socket);
        socket.connect(server, 300);
      }
    } catch (SocketTimeoutException full) {
      return;
    }
  }

  @Test
  void aClientThatTakesNothingForLongIsDisconnected() {
    var server = new EmbeddedChannel();
    var client = new EmbeddedChannel(new HttpRelay.Side(server));
    client.freezeTime();
    for (boolean reads : new boolean[] {true, true, false}) {
      assertTrue(client.isOpen());
      client.write(Unpooled.wrappedBuffer(longAnswer));
      client.advanceTimeBy(29, TimeUnit.MINUTES);
      client.runPendingTasks();
      if (reads) {
        client.flush();
      }
      client.advanceTimeBy(1, TimeUnit.MINUTES);
      client.runPendingTasks();
    }
    assertFalse(client.isOpen());
    assertFalse(server.isOpen());
  }

  @Test
  void aStopClosesConnectionsThatCouldGoOn() throws Exception {
    try (var socket = connect()) {
      socket.getOutputStream().write(request("/health", "keep-alive"));
      assertEquals('H', socket.getInputStream().read());
      long begin = System.nanoTime();
      clientPort.etcd.drain();
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
      assertTrue(millis < EtcdServer.DRAIN_MILLIS, () -> "waited for " + millis + " ms");
      socket.getInputStream().readAllBytes();
    }
  }

  @Test
  void aClientThatComesBeforeTheHttpPortIsOpenIsToldSo() throws Exception {
    clientPort.close();
    open(NO_HTTP);
    try (var socket = connect()) {
      socket.getOutputStream().write(request("/health", "keep-alive"));
      assertEquals(
          "HTTP/1.1 503 Service Unavailable\r\nContent-Type: application/json\r\n"
              + "Connection: close\r\n\r\n"
              + "{\"error\":\"the HTTP port of this node is not open\",\"code\":14,"
              + "\"message\":\"the HTTP port of this node is not open\"}\n",
          new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII));
    }
  }
}
