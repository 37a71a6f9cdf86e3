package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.store.Feed;
import dev.kelvin.testing.Tools;
import grpc.health.v1.HealthGrpc;
import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tenant wants more connections and streams than a node has, beside a calm one. */
@Tag("slow")
@Timeout(300)
class ConnectionsIT {
  private static final int DESCRIPTORS = 640;
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String JSON = "127.0.0.1:" + FreePorts.take();
  private static final String METRICS = "127.0.0.1:" + FreePorts.take();
  private static final String EVICTED = "kelvin_connections_evicted_total";

  @TempDir static Path dir;
  @AutoClose static NodeProcess node;

  private final Crowd crowd = new Crowd(node);
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final String shop = Logins.token(node, "shop", "pw");
  private final String bank = Logins.token(node, "bank", "pw");

  @BeforeAll
  static void start() {
    Tools.assumeOnPath("prlimit");
    var place =
        Place.onLoopback()
            .startedBy(
                List.of("prlimit", "--nofile=" + DESCRIPTORS, "env", "KELVIN_MEMORY=768MiB"));
    node = new NodeProcess(dir, "n1", place);
    node.start(
            "--bootstrap",
            "--root-password=pw",
            "--bcrypt-cost=4",
            "--listen-json=" + JSON,
            "--metrics-token-file=" + dir.resolve("token"),
            "--listen-metrics=" + METRICS)
        .awaitReady();
    var root = Map.of("KELVIN_ENDPOINTS", node.clientAddress(), "KELVIN_USER", "root:pw");
    for (var name : List.of("shop", "bank")) {
      Stream.of(
              "tenant add N --prefix N",
              "role add N",
              "role grant-permission N readwrite N --prefix",
              "user add N:pw",
              "user grant-role N N")
          .forEach(line -> InProcessCommand.run(root, 0, line.replace("N", name), ""));
    }
  }

  @AfterEach
  void disconnect() throws IOException {
    channels.forEach(ManagedChannel::shutdownNow);
    crowd.close();
    node.await("the end of connections", LIMIT, () -> metric("kelvin_connections") < 10);
    assertFalse(node.output().contains("ERROR"), node::output);
  }

  private static double metric(String series, String... labels) {
    return Scrape.of(METRICS, "").sum(series, labels);
  }

  private ManagedChannel channel() {
    channels.add(NettyChannelBuilder.forTarget(node.clientAddress()).usePlaintext().build());
    return channels.getLast();
  }

  private Socket http(String address, String methodAndPath, String token, String body)
      throws IOException {
    var request = Crowd.http(methodAndPath, body.length(), body);
    return crowd.send(
        address, request.replace("Host:", "Authorization: %s\r\nHost:".formatted(token)));
  }

  private static boolean succeeds(Socket http) throws IOException {
    return Crowd.readUntil(http, "\r\n").startsWith("HTTP/1.1 200");
  }

  /** Returns false if the stream is refused. */
  private static boolean watch(ManagedChannel channel, String token, String key) throws Exception {
    var call = Logins.with(token, WatchGrpc.newBlockingV2Stub(channel)).watch();
    try {
      call.write(
          WatchRequest.newBuilder()
              .setCreateRequest(WatchCreateRequest.newBuilder().setKey(Feed.bytes(key)))
              .build());
      return !call.read().getCanceled();
    } catch (StatusException e) {
      assertEquals(Status.Code.RESOURCE_EXHAUSTED, e.getStatus().getCode(), e::toString);
      return false;
    }
  }

  /** Opens a connection that stays open. Returns false if its call is refused. */
  private boolean connect(String call) throws Exception {
    var key = "{\"key\":\"c2hvcA==\"}";
    return switch (call) {
      case "range" ->
          Logins.with(shop, KVGrpc.newBlockingStub(channel()))
              .range(Feed.range("shop", ""))
              .hasHeader();
      case "gateway range" -> succeeds(http(node.clientAddress(), "POST /v3/kv/range", shop, key));
      case "http list" -> succeeds(http(node.httpAddress(), "GET /v1/kv?prefix=shop", shop, ""));
      case "json get" -> {
        var lines =
            """
            {"op":"login","user":"shop","password":"pw"}
            {"op":"get","key":"shop","id":"last"}
            """;
        yield !Crowd.readUntil(crowd.send(JSON, lines), "last").contains("error");
      }
      case "watch" -> watch(channel(), shop, "shop");
      case "gateway watch" ->
          succeeds(
              http(
                  node.clientAddress(),
                  "POST /v3/watch",
                  shop,
                  "{\"create_request\":" + key + "}"));
      case "http watch" -> succeeds(http(node.httpAddress(), "GET /v1/watch/shop", shop, ""));
      default -> throw new IllegalArgumentException(call);
    };
  }

  private void assertOthersAreServed() throws Exception {
    for (var address : List.of(node.clientAddress(), node.httpAddress())) {
      assertTrue(succeeds(crowd.send(address, Crowd.http("GET /health", 0, ""))));
      assertTrue(succeeds(http(address, "GET /v1/watch/bank", bank, "")));
    }
    HealthGrpc.newBlockingStub(channel()).check(HealthCheckRequest.getDefaultInstance());
    Logins.with(bank, KVGrpc.newBlockingStub(channel())).put(Feed.put("bank", "1"));
    assertTrue(watch(channel(), bank, "bank"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"range", "gateway range", "http list", "json get"})
  void leakedConnectionsReplaceEachOther(String call) throws Exception {
    var calm = channel();
    Logins.with(bank, KVGrpc.newBlockingStub(calm)).put(Feed.put("bank", "1"));
    double evicted = metric(EVICTED, "descriptors");
    for (int i = 0; i < DESCRIPTORS; i++) {
      assertTrue(connect(call));
    }
    assertOthersAreServed();
    assertEquals(ConnectivityState.READY, calm.getState(false));
    assertTrue(metric(EVICTED, "descriptors") > evicted);
    assertTrue(metric("kelvin_owner_connections", "tenant", "shop") > DESCRIPTORS / 5.0);
    node.awaitOutput("Closing connections of ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"watch", "gateway watch", "http watch"})
  void connectionsWithWatchesLockNobodyOut(String call) throws Exception {
    double refused = metric("kelvin_streams_refused_total");
    int watches = 0;
    while (connect(call)) {
      watches++;
    }
    assertTrue(watches > DESCRIPTORS / 6, watches + " watches");
    assertEquals(refused + 1, metric("kelvin_streams_refused_total"));
    node.awaitOutput("Refusing streams of tenant shop");
    assertOthersAreServed();
  }

  @Test
  void aWriteThatWasAcceptedBeforeItsConnectionIsEvictedGetsItsAnswer() throws Exception {
    var channel = channel();
    var stub = Logins.with(shop, KVGrpc.newBlockingStub(channel));
    stub.put(Feed.put("shop", "1"));
    // The headers of a stream are sent before its request.
    var method = KVGrpc.getPutMethod().toBuilder().setType(MethodType.BIDI_STREAMING).build();
    var put =
        ClientCalls.blockingBidiStreamingCall(stub.getChannel(), method, stub.getCallOptions());
    while (channel.getState(false) == ConnectivityState.READY) {
      assertTrue(connect("range"));
    }
    put.write(Feed.put("shop", "2"));
    put.halfClose();
    assertTrue(put.read().hasHeader());
  }

  @Test
  void silentConnectionsLockNobodyOut() throws Exception {
    for (int i = 0; i < DESCRIPTORS; i++) {
      crowd.send(node.clientAddress(), "");
    }
    assertOthersAreServed();
  }

  @Test
  void streamsBeyondTheMemoryAreRefusedAndDoNotWait() throws Exception {
    var shared = channel();
    int streams = 0;
    while (watch(shared, shop, "shop")) {
      streams++;
    }
    assertTrue(streams > 8192, streams + " streams");
    Logins.with(shop, KVGrpc.newBlockingStub(shared)).put(Feed.put("shop", "1"));
    assertOthersAreServed();
  }

  @Test
  void onlyRootTheMetricsTokenAndTheMetricsPortSeeOwners() throws IOException {
    Logins.with(shop, KVGrpc.newBlockingStub(channel())).put(Feed.put("shop", "1"));
    var series = List.of("kelvin_tenant_usage", "kelvin_owner_connections");
    var root = Logins.token(node, "root", "pw");
    assertFalse(Scrape.of(node.httpAddress(), "Bearer late").has(series.getFirst()));
    Files.writeString(dir.resolve("token"), "late\n");
    assertTrue(series.stream().allMatch(Scrape.of(METRICS, "")::has));
    for (var address : List.of(node.clientAddress(), node.httpAddress())) {
      // root:pw
      for (var credentials : List.of("Bearer late", "Bearer " + root, "Basic cm9vdDpwdw==")) {
        assertTrue(series.stream().allMatch(Scrape.of(address, credentials)::has));
      }
      // root:no
      for (var credentials : List.of("", bank, "Bearer wrong", "Basic cm9vdDpubw==")) {
        var page = Scrape.of(address, credentials);
        assertTrue(page.has("etcd_server_has_leader"));
        assertFalse(page.samples.toString().contains("shop"), credentials);
      }
    }
  }
}
