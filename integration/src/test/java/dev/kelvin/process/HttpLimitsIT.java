package dev.kelvin.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients of HTTP that are many, ask for much, or stop reading, on a real node. */
@Tag("beside-others")
@Timeout(120)
@Tag("slow")
class HttpLimitsIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir static Path dir;
  private static NodeProcess node;
  private static HttpClient http;

  private final List<Socket> sockets = new ArrayList<>();

  @BeforeAll
  static void start() {
    var place = Place.onLoopback().withHeap(256);
    node = new NodeProcess(dir, "n1", place).start("--bootstrap").awaitReady();
    http = HttpClient.newHttpClient();
  }

  @AfterAll
  static void stop() {
    http.shutdownNow();
    node.close();
  }

  @AfterEach
  void disconnect() throws IOException {
    for (var socket : sockets) {
      socket.close();
    }
    awaitNoWatch();
  }

  private static void awaitNoWatch() {
    node.await(
        "the end of all watches",
        LIMIT,
        () -> Scrape.of(node).sum("etcd_debugging_mvcc_watch_stream_total") == 0);
  }

  /** Sends a request, and reads only the status of the response. */
  private int begin(String request, String body) throws IOException {
    var socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(4096);
    socket.connect(new InetSocketAddress("127.0.0.1", node.place.httpPort()));
    var head = "%s HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n";
    socket
        .getOutputStream()
        .write((head.formatted(request, body.length()) + body).getBytes(US_ASCII));
    return Integer.parseInt(new String(socket.getInputStream().readNBytes(12), 9, 3, US_ASCII));
  }

  private static HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + node.httpAddress() + path));
  }

  private static PutRequest put(String key, String value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(value))
        .build();
  }

  private static String watch(String key, String end) {
    var base64 = Base64.getEncoder();
    return "{\"create_request\": {\"key\": \"%s\", \"range_end\": \"%s\"}}"
        .formatted(
            base64.encodeToString(key.getBytes(US_ASCII)),
            base64.encodeToString(end.getBytes(US_ASCII)));
  }

  @Test
  void anEventStreamThatIsNotReadEndsWithItsWatch() throws Exception {
    assertEquals(200, begin("GET /v1/watch/frozen?heartbeat=1", ""));
    for (int i = 0; i < 12; i++) {
      node.kv().put(put("frozen", "v".repeat(1_000_000)));
    }
    awaitNoWatch();
  }

  @Test
  void manyReadsOfAValueThatIsLongAsJsonWaitForMemory() {
    node.kv().put(put("zeros", "\0".repeat(1_000_000)));
    var get = request("/v1/kv/zeros?json").build();
    Stream.generate(() -> http.sendAsync(get, BodyHandlers.discarding()))
        .limit(50)
        .toList()
        .forEach(response -> assertEquals(200, response.join().statusCode()));
  }

  @Test
  void aWatchOverTheJsonGatewayGetsALargeRevision() throws Exception {
    int keys = 128 * 800;
    for (int i = 0; i < keys; ) {
      var txn = TxnRequest.newBuilder();
      while (txn.getSuccessCount() < 128) {
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(put("d/" + i++, "")));
      }
      node.kv().txn(txn.build());
    }
    var request = request("/v3/watch").POST(BodyPublishers.ofString(watch("d/", "d0"))).build();
    try (var body = http.send(request, BodyHandlers.ofLines()).body()) {
      var lines = body.iterator();
      assertTrue(lines.next().contains("\"created\":true"));
      node.kv()
          .deleteRange(
              DeleteRangeRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8("d/"))
                  .setRangeEnd(ByteString.copyFromUtf8("d0"))
                  .build());
      assertEquals(keys, Pattern.compile("DELETE").matcher(lines.next()).results().count());
    }
  }

  @Test
  void aLeaseIsRenewedWhileAllStreamsOfTheJsonGatewayAreTaken() throws Exception {
    var lease = "{\"ID\": 7, \"TTL\": 600}";
    assertEquals(200, begin("POST /v3/lease/grant", lease));
    int status = 200;
    while (status == 200) {
      status = begin("POST /v3/watch", watch("idle", ""));
    }
    assertEquals(429, status);
    assertEquals(200, begin("POST /v3/lease/keepalive", lease));
  }

  @Test
  void theBodiesOfOpenStreamsAreNotKept() throws Exception {
    // Together, they are larger than the heap.
    var body = watch("idle", "") + " ".repeat(3_000_000);
    for (int i = 0; i < 100; i++) {
      assertEquals(200, begin("POST /v3/watch", body));
    }
  }
}
