package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.client.TokenHeader;
import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import dev.kelvin.proto.etcdserverpb.DefragmentRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.v3lockpb.LockGrpc;
import dev.kelvin.proto.v3lockpb.LockRequest;
import dev.kelvin.proto.v3lockpb.UnlockRequest;
import dev.kelvin.testing.Finished;
import dev.kelvin.testing.Tools;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.StreamObserver;
import jakarta.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What docs/auth.md says of each port and each request, on a real node. */
@Tag("beside-others")
@Timeout(120)
class AuthIT {
  private static final Path DOCUMENT = Path.of("..", "docs", "auth.md");
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir static Path dir;

  private static NodeProcess node;
  private static ManagedChannel channel;
  private static int cachePort;
  private static int jsonPort;

  @BeforeAll
  static void startAndSwitchOn() {
    cachePort = FreePorts.take();
    jsonPort = FreePorts.take();
    node =
        new NodeProcess(dir, "n1")
            .start(
                "--bootstrap",
                "--listen-cache=127.0.0.1:" + cachePort,
                "--listen-json=127.0.0.1:" + jsonPort,
                "--cache-user=ann",
                "--bcrypt-cost=4")
            .awaitReady();
    channel = node.connect();
    addUser("root", "secret", "root");
    addRole("letters");
    addUser("ann", "pencil", "letters");
    auth("").authEnable(AuthEnableRequest.getDefaultInstance());
  }

  @AfterAll
  static void stop() {
    HTTP.shutdownNow();
    channel.shutdownNow();
    node.close();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** Adds a role for the keys that begin with its name and a slash. */
  private static void addRole(String name) {
    var administrator = auth("");
    administrator.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
    grant(administrator, name);
  }

  private static void grant(AuthGrpc.AuthBlockingStub administrator, String role) {
    var permission =
        Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setKey(bytes(role + "/"))
            .setRangeEnd(bytes(role + "0"));
    administrator.roleGrantPermission(
        AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission).build());
  }

  private static void addUser(String name, String password, String role) {
    auth("").userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(password).build());
    auth("")
        .userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role).build());
  }

  private static String password(String user) {
    return user.equals("root") ? "secret" : "pencil";
  }

  private static String token(String user) {
    return AuthGrpc.newBlockingStub(channel)
        .withDeadlineAfter(10, TimeUnit.SECONDS)
        .authenticate(
            AuthenticateRequest.newBuilder().setName(user).setPassword(password(user)).build())
        .getToken();
  }

  /**
   * @param user empty for nobody
   */
  private static <S extends AbstractStub<S>> S as(String user, S stub) {
    return stub.withDeadlineAfter(10, TimeUnit.SECONDS)
        .withInterceptors(TokenHeader.with(user.isEmpty() ? "" : token(user)));
  }

  private static AuthGrpc.AuthBlockingStub auth(String user) {
    return as(user, AuthGrpc.newBlockingStub(channel));
  }

  private static KVGrpc.KVBlockingStub kv(String user) {
    return as(user, KVGrpc.newBlockingStub(channel));
  }

  private static PutRequest put(String key, long lease) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("v")).setLease(lease).build();
  }

  /** Returns "OK", or the code and the text of the refusal. */
  private static String result(Runnable call) {
    try {
      call.run();
      return "OK";
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() + " " + e.getStatus().getDescription();
    }
  }

  /** Puts a key through a port. Returns what docs/auth.md has in its table for the outcome. */
  private static String put(String port, String user, String key) throws Exception {
    return switch (port) {
      case "gRPC" -> result(() -> kv(user).put(put(key, 0)));
      case "gateway" -> {
        var name = Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
        var sent = user.isEmpty() ? "" : token(user);
        yield http("POST", "/v3/kv/put", "{\"key\":\"" + name + "\"}", sent);
      }
      case "HTTP" -> http("PUT", "/v1/kv/" + key, "v", user.isEmpty() ? "" : basic(user));
      case "JSON" -> json(user, key);
      case "cache" -> cache(key);
      default -> throw new IllegalArgumentException(port);
    };
  }

  private static String basic(String user) {
    var credentials = (user + ":" + password(user)).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(credentials);
  }

  private static String http(String method, String path, String body, String authorization)
      throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + node.httpAddress() + path))
            .method(method, BodyPublishers.ofString(body));
    if (!authorization.isEmpty()) {
      request.header("Authorization", authorization);
    }
    return Integer.toString(HTTP.send(request.build(), BodyHandlers.discarding()).statusCode());
  }

  private static String json(String user, String key) throws IOException {
    try (var socket = new Socket("127.0.0.1", jsonPort);
        var answers =
            new BufferedReader(
                new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))) {
      var lines = new StringBuilder();
      if (!user.isEmpty()) {
        lines.append(
            "{\"op\":\"login\",\"user\":\"%s\",\"password\":\"%s\"}\n"
                .formatted(user, password(user)));
      }
      // The put waits for the login, although it is sent at once.
      lines.append("{\"op\":\"put\",\"key\":\"%s\",\"value\":\"v\"}\n".formatted(key));
      socket.getOutputStream().write(lines.toString().getBytes(StandardCharsets.UTF_8));
      if (!user.isEmpty()) {
        assertEquals("{\"user\":\"%s\"}".formatted(user), answers.readLine());
      }
      var answer = Json.createReader(new StringReader(answers.readLine())).readObject();
      return answer.containsKey("error") ? answer.getJsonObject("error").getString("code") : "OK";
    }
  }

  private static String cache(String key) throws IOException {
    var name = key.getBytes(StandardCharsets.UTF_8);
    var set =
        ByteBuffer.allocate(1 + 4 + name.length + 4 + 4)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put((byte) 1)
            .putInt(name.length)
            .put(name)
            .putInt(0)
            .putInt(0);
    try (var socket = new Socket("127.0.0.1", cachePort)) {
      socket.getOutputStream().write(set.array());
      return "0" + socket.getInputStream().read();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "gRPC, OK, INVALID_ARGUMENT etcdserver: user name is empty,"
        + " PERMISSION_DENIED etcdserver: permission denied",
    "gateway, 200, 400, 403",
    "HTTP, 200, 401, 403",
    "JSON, OK, invalid_argument, permission_denied",
    "cache, 01, 01, 02"
  })
  void everyPortAsksWhoTheClientIs(String port, String allowed, String nobody, String denied)
      throws Exception {
    assertEquals(allowed, put(port, "ann", "letters/" + port));
    assertEquals(nobody, put(port, "", "letters/" + port));
    assertEquals(denied, put(port, "ann", "other"));
  }

  @Test
  void wrongTokensAndPasswordsAreRefused() throws Exception {
    assertEquals("401", http("GET", "/v1/kv/letters/1", "", "Bearer nonsense"));
    assertEquals("401", http("GET", "/v1/kv/letters/1", "", "Basic nonsense"));
    assertEquals("401", http("POST", "/v3/kv/range", "{\"key\":\"YQ==\"}", "nonsense"));
    assertEquals("401", http("POST", "/v3/kv/range", "{\"key\":\"YQ==\"}", "non\tsense"));
    var wrong = AuthenticateRequest.newBuilder().setName("ann").setPassword("pen").build();
    assertEquals(
        "INVALID_ARGUMENT etcdserver: authentication failed, invalid user ID or password",
        result(() -> auth("").authenticate(wrong)));
    var metrics = node.get("/metrics").body();
    var wrongLogins = Pattern.compile("kelvin_logins_total\\{result=\"wrong\"} [1-9]");
    assertTrue(wrongLogins.matcher(metrics).find(), metrics);
    assertFalse(node.output().contains("pencil"), "the log has no password");
  }

  @Test
  void aLeaseIsForWhoeverMayWriteItsKeys() {
    var leases = as("ann", LeaseGrpc.newBlockingStub(channel));
    long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build()).getID();
    kv("ann").put(put("letters/lease", lease));
    kv("root").put(put("other/lease", lease));
    var revocation = LeaseRevokeRequest.newBuilder().setID(lease).build();
    var denied = "PERMISSION_DENIED etcdserver: permission denied";
    assertEquals(denied, result(() -> leases.leaseRevoke(revocation)));
    assertEquals(denied, result(() -> kv("ann").put(put("letters/2", lease))));
    assertEquals(
        "OK", result(() -> as("root", LeaseGrpc.newBlockingStub(channel)).leaseRevoke(revocation)));
  }

  @Test
  void onlyRootMaintainsTheNode() {
    var defragmentation = DefragmentRequest.getDefaultInstance();
    var maintenance = as("ann", MaintenanceGrpc.newBlockingStub(channel));
    assertEquals(
        "PERMISSION_DENIED etcdserver: permission denied",
        result(() -> maintenance.defragment(defragmentation)));
    assertEquals("OK", result(() -> maintenance.status(StatusRequest.getDefaultInstance())));
    var root = as("root", MaintenanceGrpc.newBlockingStub(channel));
    assertEquals("OK", result(() -> root.defragment(defragmentation)));
    assertEquals(200, node.httpStatus("/readyz"));
  }

  @Test
  void aLockIsForWhoeverMayReadAndWriteItsQueue() {
    var locks = as("ann", LockGrpc.newBlockingStub(channel));
    var allowed = LockRequest.newBuilder().setName(bytes("letters/lock")).build();
    assertEquals("OK", result(() -> locks.lock(allowed)));
    var denied = LockRequest.newBuilder().setName(bytes("other/lock")).build();
    assertTrue(result(() -> locks.lock(denied)).endsWith("etcdserver: permission denied"));
  }

  @Test
  void aWaiterThatLosesItsRightLeavesTheQueue() throws Exception {
    addAsRoot("queue", "cid");
    var lock = LockRequest.newBuilder().setName(bytes("queue/lock")).build();
    var root = as("root", LockGrpc.newBlockingStub(channel));
    var held = root.lock(lock).getKey();
    var queue = new Watch(as("root", WatchGrpc.newStub(channel)));
    queue.create("queue/", "queue0");
    var waiter = as("cid", LockGrpc.newFutureStub(channel)).lock(lock);
    assertEquals(1, queue.next().getEventsCount());

    auth("root").userDelete(AuthUserDeleteRequest.newBuilder().setName("cid").build());
    root.unlock(UnlockRequest.newBuilder().setKey(held).build());
    assertThrows(ExecutionException.class, waiter::get);
    assertEquals("OK", result(() -> root.lock(lock)));
  }

  /** Reads the responses of one stream of watches. */
  private static final class Watch implements StreamObserver<WatchResponse> {
    private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    private final StreamObserver<WatchRequest> requests;

    Watch(WatchGrpc.WatchStub stub) {
      requests = stub.watch(this);
    }

    WatchResponse create(String key, String end) throws InterruptedException {
      var request = WatchCreateRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
      requests.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
      return next();
    }

    WatchResponse next() throws InterruptedException {
      var response = responses.poll(10, TimeUnit.SECONDS);
      if (response == null) {
        throw new AssertionError("no response");
      }
      return response;
    }

    @Override
    public void onNext(WatchResponse response) {
      responses.add(response);
    }

    @Override
    public void onError(Throwable error) {
      // A test that waits for a response fails without it.
    }

    @Override
    public void onCompleted() {}
  }

  @Test
  void aWatchEndsWithTheRightToReadItsRange() throws Exception {
    addAsRoot("diary", "bob");
    var watch = new Watch(as("bob", WatchGrpc.newStub(channel)));
    var refused = watch.create("a", "z");
    assertTrue(refused.getCanceled());
    assertEquals(
        "rpc error: code = PermissionDenied desc = etcdserver: permission denied",
        refused.getCancelReason());

    assertFalse(watch.create("diary/", "diary0").getCanceled());
    kv("root").put(put("diary/1", 0));
    assertEquals(bytes("diary/1"), watch.next().getEvents(0).getKv().getKey());
    auth("root")
        .roleRevokePermission(
            AuthRoleRevokePermissionRequest.newBuilder()
                .setRole("diary")
                .setKey(bytes("diary/"))
                .setRangeEnd(bytes("diary0"))
                .build());
    kv("root").put(put("diary/secret", 0));
    var last = watch.next();
    assertTrue(last.getCanceled(), last::toString);
    assertEquals(0, last.getEventsCount());
  }

  private static void addAsRoot(String role, String user) {
    var root = auth("root");
    root.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
    grant(root, role);
    root.userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword("pencil").build());
    root.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
  }

  /** Also shows that a user and its tokens outlive a restart. */
  @Test
  void theSessionOfTheDocumentWorks() throws Exception {
    Tools.assumeOnPath("etcdctl");
    try (var fresh = new NodeProcess(dir, "fresh").start("--bootstrap").awaitReady()) {
      for (var step : DocumentSession.read(DOCUMENT)) {
        var shell = new ProcessBuilder("sh", "-c", step.command());
        shell.environment().put("ETCDCTL_ENDPOINTS", fresh.clientAddress());
        shell.environment().put("ETCDCTL_DIAL_TIMEOUT", "20s");
        shell.environment().put("ETCDCTL_COMMAND_TIMEOUT", "20s");
        var output = Finished.run(shell).out();
        assertEquals(step.output(), output.stripTrailing(), step.command());
      }
      fresh.stop();
      fresh.start().awaitReady();
      var get = new Etcdctl(fresh.clientAddress()).ok("get", "letters/1", "--user=ann:pencil");
      assertEquals("letters/1\nhello\n", get);
    }
  }
}
