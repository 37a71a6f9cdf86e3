package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.checker.process.TestCa;
import dev.kelvin.peer.MessageCodec;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.peer.Hello;
import dev.kelvin.proto.peer.Outgoing;
import dev.kelvin.proto.peer.SnapshotPart;
import dev.kelvin.server.rest.GatewayMethods;
import grpc.health.v1.HealthGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Makes every call on every port of a locked node, as nobody and as an application that has no
 * right to the key. The calls come from the sources, so a new one fails until it has a rule here.
 */
@Tag("beside-others")
class EveryCallIT {
  /** Who gets past the guard. */
  private enum Rule {
    EVERYBODY,
    USERS,
    NEITHER
  }

  private static final Map<String, Rule> CLIENT_PORT =
      rules(
          "Auth/Authenticate Auth/AuthStatus Health/Check Health/Watch",
          "Cluster/MemberList Lease/LeaseTimeToLive Maintenance/Alarm Maintenance/Status History/Status History/RevisionAt"
              + " Console/Changed Console/Decode Console/Overview Console/Folder Console/Usage Console/Leases Tenants/List",
          """
      KV/Range KV/RangeStream KV/Put KV/DeleteRange KV/Txn KV/Compact Watch/Watch
      KeyValue/Get KeyValue/Set KeyValue/Delete Lease/LeaseGrant Lease/LeaseRevoke Lease/LeaseKeepAlive Lease/LeaseLeases
      Cluster/MemberAdd Cluster/MemberRemove Cluster/MemberUpdate Cluster/MemberPromote
      Maintenance/Defragment Maintenance/Downgrade Maintenance/Hash Maintenance/HashKV
      Maintenance/MoveLeader Maintenance/Snapshot Lock/Lock Lock/Unlock
      Election/Campaign Election/Proclaim Election/Leader Election/Observe Election/Resign
      Auth/AuthEnable Auth/AuthDisable Auth/UserAdd Auth/UserGet Auth/UserList Auth/UserDelete
      Auth/UserChangePassword Auth/UserGrantRole Auth/UserRevokeRole Auth/RoleAdd Auth/RoleGet
      Auth/RoleList Auth/RoleDelete Auth/RoleGrantPermission Auth/RoleRevokePermission
          Console/Top Undo/Step History/Events Tenants/Add Tenants/Set Tenants/Remove
      History/Versions History/Snapshot History/Hold History/Changes History/Digest Migration/Status Migration/Replay
      Standby/Status Standby/Demote Standby/Promote Standby/Fence Standby/Bind Standby/Replay Standby/Install Standby/Report""");

  /** The status is brief, and tells only health and version. */
  private static final Map<String, Rule> PEER_PORT =
      rules(
          "Care/Status Peer/Ping",
          "",
          """
          Care/Add Care/Promote Care/Remove Care/Update Care/Transfer Care/Leave Care/SetAside Care/Recover
          Care/LogLevel Care/ResetRoot Care/Demote Care/SkipRevisions Care/Activity Care/Bootstrap Care/Join
          Care/Drain Peer/Join Peer/Hash Peer/Messages Peer/SendSnapshot LeaseTimes/Ask""");

  private static final Map<String, Rule> HTTP_API =
      rules(
          "get/livez get/livez/{check} get/readyz get/readyz/{check} get/health get/version get/metrics get/openapi",
          "",
          "get/v1/kv delete/v1/kv get/v1/kv/{key} put/v1/kv/{key} delete/v1/kv/{key} get/v1/watch get/v1/watch/{key}");

  /** Each request takes the fields that it has. The key is "k", with lease 7. */
  private static final String FIELDS =
      """
      {"key": "aw==", "name": "aw==", "lease": 7, "ID": 7, "TTL": 600, "compare": [{"key": "aw=="}],
       "create_request": {"key": "aw=="}, "leader": {"name": "aw==", "key": "aw==", "rev": 1, "lease": 7},
       "peerURLs": ["http://127.0.0.1:1"], "peer_urls": ["http://127.0.0.1:1"], "incarnation": 1, "format": 9,
       "level": "info", "routing": {"forwarded": true}}""";

  private static final Pattern REFUSAL =
      Pattern.compile(
          "user name is empty|permission denied|PERMISSION_DENIED|prove to be a member|^40[13] ");
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final int CACHE_PORT = FreePorts.take();
  private static final int JSON_PORT = FreePorts.take();
  private static final int METRICS_PORT = FreePorts.take();

  @TempDir static Path dir;
  private static NodeProcess node;
  private static String token;

  private static Map<String, Rule> rules(String everybody, String users, String neither) {
    var rules = new TreeMap<String, Rule>();
    Map.of(Rule.EVERYBODY, everybody, Rule.USERS, users, Rule.NEITHER, neither)
        .forEach(
            (rule, calls) ->
                Pattern.compile("\\S+")
                    .matcher(calls)
                    .results()
                    .forEach(call -> rules.put(call.group(), rule)));
    return rules;
  }

  @BeforeAll
  static void start() {
    node = new NodeProcess(dir, "n1");
    node.start(
            "--bootstrap",
            "--root-password=secret",
            "--bcrypt-cost=4",
            "--cache-user=app",
            "--listen-cache=127.0.0.1:" + CACHE_PORT,
            "--listen-json=127.0.0.1:" + JSON_PORT,
            "--listen-metrics=127.0.0.1:" + METRICS_PORT)
        .awaitReady();
    var root = Logins.token(node, "root", "secret");
    KelvinCommand.of(node).ok("user", "add", "app:pencil", "--user=root:secret");
    Logins.with(root, node.leases())
        .leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build());
    Logins.with(root, node.kv())
        .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setLease(7).build());
    token = Logins.token(node, "app", "pencil");
  }

  @AfterAll
  static void stop() {
    HTTP.shutdownNow();
    node.close();
  }

  private static Rule rule(String toNobody, String toApplication) {
    if (!REFUSAL.matcher(toNobody).find()) {
      return Rule.EVERYBODY;
    }
    return REFUSAL.matcher(toApplication).find() ? Rule.NEITHER : Rule.USERS;
  }

  private static List<MatchResult> find(String pattern, Path source) throws IOException {
    return Pattern.compile(pattern).matcher(Files.readString(source)).results().toList();
  }

  private static Map<String, MethodDescriptor<?, ?>> methods() throws Exception {
    var services = new ArrayList<>(List.of(HealthGrpc.getServiceDescriptor()));
    try (var files = Files.newDirectoryStream(Path.of("../api/src/main/proto"))) {
      for (var file : files) {
        for (var service : find("(?m)^service (\\w+)", file)) {
          var name =
              find("java_package = \"(.*)\"", file).getFirst().group(1)
                  + "."
                  + service.group(1)
                  + "Grpc";
          services.add(
              (ServiceDescriptor)
                  Class.forName(name).getMethod("getServiceDescriptor").invoke(null));
        }
      }
    }
    var methods = new TreeMap<String, MethodDescriptor<?, ?>>();
    services.forEach(
        service ->
            service
                .getMethods()
                .forEach(
                    method ->
                        methods.put(method.getFullMethodName().replaceFirst(".*\\.", ""), method)));
    return methods;
  }

  private static Message request(NodeProcess addressee, MethodDescriptor<?, ?> method)
      throws IOException {
    var request = ((Message) method.parseRequest(InputStream.nullInputStream())).toBuilder();
    JsonFormat.parser().ignoringUnknownFields().merge(FIELDS, request);
    // A stranger finds all that a Hello needs in the brief status.
    var status = addressee.care().status(StatusRequest.getDefaultInstance());
    var hello =
        Hello.newBuilder()
            .setClusterId(status.getClusterId())
            .setTo(status.getMemberId())
            .setFrom(1)
            .setMinFormat(MessageCodec.MIN_VERSION)
            .setMaxFormat(MessageCodec.MAX_VERSION);
    switch (request) {
      case Outgoing.Builder stream -> stream.setHello(hello);
      case SnapshotPart.Builder stream -> stream.getHeadBuilder().setHello(hello);
      default -> {}
    }
    return request.build();
  }

  /** Returns the first message or the status. */
  private static <Q, A> String call(
      NodeProcess addressee, Channel channel, MethodDescriptor<Q, A> method, String authorization)
      throws Exception {
    var answer = new CompletableFuture<String>();
    var call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(A message) {
            answer.complete(message.toString());
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            answer.complete(status.toString());
          }
        },
        Logins.headers(authorization));
    call.request(1);
    call.sendMessage(method.parseRequest(request(addressee, method).toByteString().newInput()));
    if (method.getType().clientSendsOneMessage()) {
      call.halfClose();
    }
    var text = answer.get(30, TimeUnit.SECONDS);
    call.cancel("answered", null);
    return text;
  }

  private static Map<String, Rule> walk(NodeProcess addressee, Channel port, String application)
      throws Exception {
    var found = new TreeMap<String, Rule>();
    for (var method : methods().entrySet()) {
      var anonymous = call(addressee, port, method.getValue(), "");
      if (!anonymous.contains("UNIMPLEMENTED")) {
        found.put(
            method.getKey(),
            rule(anonymous, call(addressee, port, method.getValue(), application)));
      }
    }
    return found;
  }

  @Test
  void theClientPort() throws Exception {
    assertEquals(CLIENT_PORT, walk(node, node.kv().getChannel(), token));
  }

  @Test
  void thePeerPort() throws Exception {
    var application =
        "Basic "
            + Base64.getEncoder().encodeToString("app:pencil".getBytes(StandardCharsets.UTF_8));
    assertEquals(PEER_PORT, walk(node, node.care().getChannel(), application));
    var status = node.care().status(StatusRequest.getDefaultInstance());
    assertTrue(
        status.getBrief() && status.getMembersCount() == 0 && status.getIncarnation() == 0,
        status::toString);
  }

  /** The ways to close a cluster without users. Its peer port has no TLS. */
  @ParameterizedTest
  @ValueSource(strings = {"server", "etcd"})
  void withClientCertificatesNoPortAnswersAStranger(String program) throws Exception {
    var ca = new TestCa(Files.createDirectory(dir.resolve(program + "-ca")), "ca");
    var options = new ArrayList<>(ca.serverOptions(ca.issue("node")).subList(0, 3));
    int cache = FreePorts.take();
    int json = FreePorts.take();
    var place =
        Place.onLoopback()
            .startedBy(
                List.of(
                    "env",
                    "KELVIN_LISTEN_CACHE=127.0.0.1:" + cache,
                    "KELVIN_LISTEN_JSON=127.0.0.1:" + json));
    try (var closed = new NodeProcess(dir, program, place)) {
      if (program.equals("etcd")) {
        closed.runs(asEtcd(closed));
      } else {
        options.add("--bootstrap");
      }
      closed.start(options.toArray(String[]::new)).awaitReady();
      assertEquals(PEER_PORT, walk(closed, closed.care().getChannel(), ""));

      var tls = GrpcSslContexts.forClient().trustManager(ca.file().toFile()).build();
      var withTls =
          NettyChannelBuilder.forAddress("127.0.0.1", place.clientPort()).sslContext(tls).build();
      for (var method : methods().entrySet()) {
        for (var channel : List.of(closed.kv().getChannel(), withTls)) {
          var answer = call(closed, channel, method.getValue(), "");
          assertTrue(answer.contains("code=UNAVAILABLE"), method.getKey() + ": " + answer);
        }
      }
      withTls.shutdownNow();
      for (var route : GatewayMethods.BY_PATH.keySet()) {
        assertTrue(
            http(place.httpPort(), "post", "/v3/" + route, "{}", "").startsWith("403 "), route);
      }
      for (var route : HTTP_API.entrySet()) {
        var parts = route.getKey().replaceFirst("\\{.*", "k").split("(?=/)", 2);
        assertEquals(
            route.getValue() != Rule.EVERYBODY || parts[1].equals("/openapi"),
            http(place.httpPort(), parts[0], parts[1], "", "").startsWith("403 "),
            route.getKey());
      }
      closed.connectWith(ca.client(ca.issueFor("app")));
      closed
          .kv()
          .put(
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8("k"))
                  .setValue(ByteString.copyFromUtf8("hidden"))
                  .build());
      assertFalse(exchange(cache, "\2\1\0\0\0k").contains("hidden"));
      assertFalse(exchange(json, "{\"op\":\"get\",\"key\":\"k\"}\n").contains("hidden"));
    }
  }

  /** Returns a launcher that starts the node with etcd's flags. The options for TLS come last. */
  private static Path asEtcd(NodeProcess node) throws IOException {
    var script =
        Files.writeString(
            dir.resolve("etcd.sh"),
            """
            #!/bin/sh
            shift 11
            exec '%s' etcd --data-dir='%s' --listen-client-urls=https://%s --listen-peer-urls=http://%s \\
              --listen-client-http-urls=http://%s --client-cert-auth "$@"
            """
                .formatted(
                    NodeProcess.KELVIN,
                    dir.resolve("etcd"),
                    node.clientAddress(),
                    node.peerAddress(),
                    node.httpAddress()));
    assertTrue(script.toFile().setExecutable(true));
    return script;
  }

  /** Returns the status and the first line. */
  private static String http(
      int port, String method, String path, String body, String authorization) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(Duration.ofSeconds(30))
            .method(method.toUpperCase(Locale.ROOT), HttpRequest.BodyPublishers.ofString(body));
    if (!authorization.isEmpty()) {
      request.header("Authorization", authorization);
    }
    var response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofLines());
    try (var lines = response.body()) {
      return response.statusCode() + " " + lines.findFirst().orElse("");
    }
  }

  private static void checkHttp(Rule expected, String method, String path, String body)
      throws Exception {
    for (int port : List.of(node.place.clientPort(), node.place.httpPort())) {
      var anonymous = http(port, method, path, body, "");
      assertEquals(
          expected,
          rule(anonymous, http(port, method, path, body, token)),
          method + " " + path + ": " + anonymous);
    }
    if (path.matches("/v\\d.*")) {
      assertTrue(
          http(METRICS_PORT, method, path, body, token).startsWith("404 This port has only"), path);
    }
  }

  @Test
  void theJsonGateway() throws Exception {
    var methods = methods();
    for (var route : GatewayMethods.BY_PATH.entrySet()) {
      var name = route.getValue().getFullMethodName().replaceFirst(".*\\.", "");
      checkHttp(
          CLIENT_PORT.get(name),
          "post",
          "/v3/" + route.getKey(),
          JsonFormat.printer().print(request(node, methods.get(name))));
    }
  }

  @Test
  void theHttpApi() throws Exception {
    var seen = new TreeSet<String>();
    for (var path :
        JsonParser.parseString(node.get("/openapi").body())
            .getAsJsonObject()
            .getAsJsonObject("paths")
            .entrySet()) {
      for (var method : path.getValue().getAsJsonObject().keySet()) {
        if (!method.equals("parameters")) {
          var target =
              path.getKey().replaceFirst("\\{.*", "k").replaceFirst("^/v1/\\w+$", "$0?prefix=k");
          checkHttp(HTTP_API.get(method + path.getKey()), method, target, "");
          seen.add(method + path.getKey());
        }
      }
    }
    assertEquals(HTTP_API.keySet(), seen);
    assertTrue(http(METRICS_PORT, "get", "/metrics", "", "").startsWith("200 "));
  }

  private static String exchange(int port, String sent) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(sent.getBytes(StandardCharsets.ISO_8859_1));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }

  @Test
  void jsonLines() throws Exception {
    var found = new TreeMap<String, Rule>();
    for (var constant :
        Class.forName("dev.kelvin.server.cache.JsonRequest$Op").getEnumConstants()) {
      var op = constant.toString().toLowerCase(Locale.ROOT);
      var line =
          "{\"op\":\"%s\",\"key\":\"k\"%s}\n"
              .formatted(op, op.equals("put") ? ",\"value\":\"v\"" : "");
      var login = "{\"op\":\"login\",\"user\":\"app\",\"password\":\"pencil\"}\n";
      found.put(op, rule(exchange(JSON_PORT, line), exchange(JSON_PORT, login + line)));
    }
    assertEquals(rules("", "", "get put delete"), found);
  }

  @Test
  void aWebPageGetsNoLineCarriedOut() throws Exception {
    for (var path : List.of("", "x".repeat(100_000))) {
      var answers =
          exchange(
              JSON_PORT, "POST /" + path + " HTTP/1.1\r\n\r\n{\"op\":\"get\",\"key\":\"k\"}\n");
      assertEquals(1, answers.lines().count(), answers);
      assertTrue(answers.contains("send HTTP to the HTTP port"), answers);
    }
  }

  /** The fields are a valid SET and GET, and a JOIN that would succeed: of this node itself. */
  @Test
  void theCacheProtocolRefusesEveryCommand() throws Exception {
    var fields =
        "\2\0\0\0n1"
            + (char) node.peerAddress().length()
            + "\0\0\0"
            + node.peerAddress()
            + "\0\0\0\0";
    for (char command = 0; command < 256; command++) {
      assertEquals(2, exchange(CACHE_PORT, command + fields).charAt(0), "command " + (int) command);
    }
  }
}
