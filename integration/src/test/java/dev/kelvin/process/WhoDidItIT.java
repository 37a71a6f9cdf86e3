package dev.kelvin.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.net.HostAndPort;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.Feed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Authors, the request log and {@code kelvin top}, on two members with users. */
@Tag("beside-others")
class WhoDidItIT {
  private static final String PASSWORD = "s3cret-word";
  private static final String VALUE = "s3cret-value";

  /** It would end a line, a string in JSON, and the colours of a terminal. */
  private static final String ODD = "e\n\"\u001b[31m\u009b";

  private static final int CACHE_PORT = FreePorts.take();
  private static final int JSON_PORT = FreePorts.take();

  @TempDir static Path dir;
  private static NodeProcess node;
  private static NodeProcess other;

  @BeforeAll
  static void start() {
    node = new NodeProcess(dir, "n1");
    other = new NodeProcess(dir, "n2");
    node.start(
        "--bootstrap",
        "--root-password=" + PASSWORD,
        "--bcrypt-cost=4",
        "--request-log-slow=0",
        "--request-log-slow-apply=0",
        "--request-log-writes=app/log/",
        "--request-log-reads=app/log/read",
        "--cache-user=ann",
        "--listen-cache=127.0.0.1:" + CACHE_PORT,
        "--listen-json=127.0.0.1:" + JSON_PORT);
    other.start(
        "--join=" + node.peerAddress(),
        "--root-password=" + PASSWORD,
        "--request-log=" + dir.resolve("requests.log"),
        "--request-log-slow=1ms");
    node.awaitReady();
    other.awaitReady();
    kelvin("root", 0, "role add app");
    kelvin("root", 0, "role grant-permission app readwrite app/ --prefix");
    for (var user : List.of("ann", "bob", ODD)) {
      kelvin("root", 0, "user add " + user + ":" + PASSWORD);
      kelvin("root", 0, "user grant-role " + user + " app");
    }
  }

  @AfterAll
  static void stop() {
    node.close();
    other.close();
  }

  private static String kelvin(String user, int exit, String line, String... parts) {
    var environment =
        Map.of("KELVIN_ENDPOINTS", node.clientAddress(), "KELVIN_USER", user + ":" + PASSWORD);
    return InProcessCommand.run(environment, exit, line, parts);
  }

  private static KVGrpc.KVBlockingStub kv(String user, NodeProcess at) {
    return Logins.with(Logins.token(at, user, PASSWORD), at.kv());
  }

  private static long revision() {
    return kv("root", node).range(Kv.range("any")).getHeader().getRevision();
  }

  /** Waits for the line that has all these texts. */
  private static JsonObject line(String... parts) {
    Supplier<Optional<String>> found =
        () ->
            node.output()
                .lines()
                .filter(
                    line ->
                        line.startsWith("{\"log\":\"request\"")
                            && Stream.of(parts).allMatch(line::contains))
                .findFirst();
    node.await(
        "a line with " + List.of(parts), Duration.ofSeconds(10), () -> found.get().isPresent());
    assertFalse(node.output().contains("s3cret"), node.output());
    return JsonParser.parseString(found.get().orElseThrow()).getAsJsonObject();
  }

  private static void assertLogged(String protocol, String key, int port) {
    var line = line("\"protocol\":\"" + protocol + "\"", "\"key\":\"" + key + "\"");
    assertEquals("ann", line.get("user").getAsString());
    assertEquals("127.0.0.1:" + port, line.get("address").getAsString());
    assertEquals("ok", line.get("outcome").getAsString());
    assertEquals(
        kv("root", node).range(Kv.range(key)).getKvs(0).getModRevision(),
        line.get("revision").getAsLong());
    assertTrue(line.get("request_bytes").getAsInt() >= VALUE.length(), line::toString);
  }

  /** Sends bytes, waits for so many of the answer, and returns the client's port. */
  private static int send(int port, byte[] request, int answerBytes) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(request);
      assertEquals(answerBytes, socket.getInputStream().readNBytes(answerBytes).length);
      return socket.getLocalPort();
    }
  }

  private static int http(String address, String request, String authorization, String body)
      throws IOException {
    var text =
        "%s HTTP/1.1\r\nHost: %s\r\nAuthorization: %s\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(request, address, authorization, body.length(), body);
    return send(HostAndPort.fromString(address).getPort(), text.getBytes(UTF_8), 12);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  @Test
  void writesOfAllProtocolsAreLoggedWithTheClientsOwnAddress() throws IOException {
    var token = Logins.token(node, "ann", PASSWORD);
    for (var address : List.of(node.httpAddress(), node.clientAddress())) {
      var key = "app/log/" + HostAndPort.fromString(address).getPort();
      assertLogged(
          "http",
          key,
          http(address, "PUT /v1/kv/" + key, "Basic " + base64("ann:" + PASSWORD), VALUE));
      var put = "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64(key), base64(VALUE));
      assertLogged("gateway", key, http(address, "POST /v3/kv/put", token, put));
    }
    var lines =
        """
        {"op":"login","user":"ann","password":"%s"}
        {"op":"put","key":"app/log/json","value":"%s"}
        """
            .formatted(PASSWORD, VALUE);
    assertLogged("json", "app/log/json", send(JSON_PORT, lines.getBytes(UTF_8), 20));
    var set = "\1\15\0\0\0app/log/cache\14\0\0\0" + VALUE + "\0\0\0\0";
    assertLogged("cache", "app/log/cache", send(CACHE_PORT, set.getBytes(UTF_8), 1));

    kelvin("ann", 0, "put app/log/large " + VALUE.repeat(10_000));
    assertTrue(
        line("app/log/large", "\"user\":\"ann\"", "KV/Put", "\"revision\"")
                .get("request_bytes")
                .getAsInt()
            > 100_000);
    kelvin("ann", 0, "put app/quiet " + VALUE);
    kelvin("bob", 1, "del app/log --from-key");
    line(
        "\"user\":\"bob\"",
        "\"action\":\"delete\"",
        "\"outcome\":\"refused\"",
        "permission denied");
    assertFalse(node.output().contains("app/quiet"));
  }

  @Test
  void readsStreamsAndWatchesOfAPrefixAreLogged() throws IOException {
    kelvin("bob", 0, "put app/log/read " + VALUE);
    kelvin("bob", 0, "get app/log/read");
    assertTrue(
        line("\"reason\":\"read\"", "KV/Range").get("response_bytes").getAsInt() > VALUE.length());
    kelvin("bob", 0, "diff --prefix app/log/read --at 1");
    line("KV/RangeStream", "\"user\":\"bob\"", "\"outcome\":\"ok\"");
    http(node.httpAddress(), "GET /v1/watch?prefix=app/", Logins.token(node, "bob", PASSWORD), "");
    line("GET /v1/watch", "\"user\":\"bob\"", "\"end\":\"app0\"");
  }

  @Test
  void refusedLoginsAndChangesOfUsersAndMembersAreLoggedByDefault() throws IOException {
    line(
        "\"reason\":\"admin\"",
        "\"user\":\"root\"",
        "Auth/UserGrantRole",
        "\"target\":{\"role\":\"app\",\"user\":\"bob\"}");
    kelvin("root", 3, "member remove 123");
    line("Cluster/MemberRemove", "\"member\":\"123\"", "\"outcome\":\"refused\"");
    var admin = KelvinCommand.of(node);
    admin.run("admin", "remove", "456", "--node=" + node.peerAddress(), "--user=root:" + PASSWORD);
    line("\"protocol\":\"peer\"", "\"user\":\"root\"", "\"member\":\"456\"");

    kelvin("root", 1, "get k --user bob:s3cret-typo");
    line("\"reason\":\"login\"", "\"user\":\"bob\"", "\"protocol\":\"grpc\"");
    http(node.httpAddress(), "GET /v1/kv/k", "Basic " + base64(PASSWORD + ":ann"), "");
    line("\"reason\":\"login\"", "\"user\":\"\"", "\"protocol\":\"http\"");
    admin.run("admin", "remove", "456", "--node=" + node.peerAddress(), "--user=root:s3cret-typo");
    line("\"reason\":\"login\"", "\"user\":\"root\"", "\"protocol\":\"peer\"");
  }

  @Test
  void slowRequestsGoToTheFileThatIsNamed() {
    var kv = kv("ann", other);
    other.await(
        "a slow put",
        Duration.ofSeconds(10),
        () -> {
          kv.put(Feed.put("app/slow", "v".repeat(1 << 20)));
          return requestsOfOther()
              .lines()
              .anyMatch(line -> line.contains("\"reason\":\"slow\"") && line.contains("app/slow"));
        });
    assertFalse(other.output().contains("app/slow"));
  }

  private static String requestsOfOther() {
    try {
      return Files.readString(dir.resolve("requests.log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void theTransactionOfAnUndoIsLoggedWithItsKeys() {
    long before = revision();
    kelvin("ann", 0, "put app/log/undone/key " + VALUE);
    kelvin("bob", 0, "undo --yes --prefix app/log/undone/ --at " + before);
    var line = line("Undo/Step", "{\"action\":\"delete\",\"key\":\"app/log/undone/key\"}");
    assertEquals("bob", line.get("user").getAsString());
    assertEquals("ok", line.get("outcome").getAsString());
    assertEquals(revision(), line.get("revision").getAsLong());
  }

  @Test
  void oddNamesAndKeysStayText() {
    long before = revision();
    var key = "app/log/odd" + ODD;
    kelvin(ODD, 0, "put " + key + " v");
    kelvin("ann", 0, "put " + key + " w");
    var shown = "e\\x0a\"\\x1b[31m\\xc2\\x9b";
    var line = line("app/log/odd");
    assertEquals(shown, line.get("user").getAsString());
    assertEquals(
        "app/log/odd" + shown,
        line.getAsJsonArray("keys").get(0).getAsJsonObject().get("key").getAsString());
    var range = " --prefix app/log/odd --at " + before;
    for (var command :
        List.of(
            "history " + key,
            "history --prefix app/log/odd",
            "diff" + range,
            "undo --dry-run --author " + ODD + range)) {
      var text = kelvin("bob", 0, command, shown);
      assertTrue(text.chars().noneMatch(c -> c != '\n' && Character.isISOControl(c)), text);
    }
  }

  @Test
  void historyNamesUsersLeasesAndUndoButOnlyForKeysThatOneMayRead() {
    long before = revision();
    var lease = kelvin("ann", 0, "lease grant 1").split(" ", -1)[1];
    kelvin("ann", 0, "put app/h/leased v --lease " + lease);
    kelvin("ann", 0, "put app/h/key v");
    kelvin("root", 0, "put private v");
    long written = revision();
    kelvin("bob", 0, "del app/h/key");
    kelvin("ann", 0, "diff --prefix app/h/key --at " + written, "delete app/h/key (by bob)\n");
    kelvin("root", 0, "undo -y --prefix app/h/key --at " + written);
    node.await(
        "the expiry",
        Duration.ofSeconds(20),
        () -> kelvin("ann", 0, "history app/h/leased").contains("delete  [expiry]"));
    var authors =
        kelvin("ann", 0, "history --prefix app/h/key --since 1h")
            .lines()
            .map(row -> row.replaceFirst("^\\S+ +\\S+ +", "").replaceAll(" +", " "))
            .toList();
    assertEquals(
        List.of(
            "ACTION AUTHOR KEY",
            "create root[undo] app/h/key",
            "delete bob app/h/key",
            "create ann app/h/key"),
        authors);
    kelvin(
        "ann",
        0,
        "history --prefix app/h/ --author bob -w json --since " + before,
        "\"author\":{\"user\":\"bob\",\"cause\":\"request\"}");
    kelvin("ann", 3, "history --prefix app/h/ --author bob --to " + written);
    for (var command :
        List.of(
            "history private", "history --prefix a", "history --prefix= --author root", "top")) {
      assertFalse(kelvin("ann", 1, command, "permission denied").contains("root"));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void undoOfAnAuthorTakesBackItsLastChangesAndNothingElse(int seed) {
    var random = new Random(seed);
    var prefix = "app/undo" + seed + "/";
    var clients = Map.of("ann", kv("ann", node), "bob", kv("bob", node));
    var now = new TreeMap<String, String>();
    var expected = new TreeMap<String, String>();
    var touched = new TreeSet<String>();
    var skipped = new TreeSet<String>();
    long at = 0;
    for (int step = 0; step < 12; step++) {
      at = step == 3 ? revision() : at;
      var user = step >= 3 && random.nextBoolean() ? "bob" : "ann";
      var txn = TxnRequest.newBuilder();
      int first = random.nextInt(60);
      for (int i = first + random.nextInt(40); i >= first; i--) {
        var key = prefix + (100 + i);
        if (now.containsKey(key) && random.nextInt(3) == 0) {
          txn.addSuccessBuilder().setRequestDeleteRange(Feed.delete(key, ""));
          now.remove(key);
        } else {
          txn.addSuccessBuilder().setRequestPut(Feed.put(key, user + step));
          now.put(key, user + step);
        }
        if (user.equals("bob")) {
          touched.add(key);
        } else {
          expected.compute(key, (_, _) -> now.get(key));
          if (touched.contains(key)) {
            skipped.add(key);
          }
        }
      }
      clients.get(user).txn(txn.build());
    }
    var undo = "undo --author bob --prefix " + prefix + " --at " + at;
    var reported =
        kelvin("root", 0, undo + " --dry-run")
            .lines()
            .filter(row -> row.startsWith("skip "))
            .map(row -> row.split(" ", -1)[1])
            .toList();
    assertEquals(List.copyOf(skipped), reported);
    assertNotEquals(expected, now);
    kelvin("root", 0, undo + " --yes");
    var found = new TreeMap<String, String>();
    clients
        .get("ann")
        .range(Feed.range(prefix, prefix + "z"))
        .getKvsList()
        .forEach(kv -> found.put(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8()));
    assertEquals(expected, found);
    kelvin("root", 0, undo + " --yes", "0 to create, 0 to update, 0 to delete");
  }

  @Test
  void topNamesTheBusyUserOfAnotherMemberAndCountsWatches() throws Exception {
    var kv = kv(ODD, other);
    try (var watch =
        new Socket(
            InetAddress.getLoopbackAddress(),
            HostAndPort.fromString(other.httpAddress()).getPort())) {
      watch
          .getOutputStream()
          .write(
              "GET /v1/watch/app/top HTTP/1.1\r\nHost: localhost\r\nAuthorization: %s\r\n\r\n"
                  .formatted(Logins.token(other, "bob", PASSWORD))
                  .getBytes(UTF_8));
      assertEquals("HTTP/1.1 200", new String(watch.getInputStream().readNBytes(12), UTF_8));
      var top = CompletableFuture.supplyAsync(() -> kelvin("root", 0, "top"));
      while (!top.isDone()) {
        kv.range(Kv.range("app/top"));
      }
      var rows = top.get().lines().toList();
      assertTrue(rows.get(1).matches("[1-9]\\d+ .* 0 +e\\\\x0a.*"), top.get());
      assertTrue(rows.stream().anyMatch(row -> row.matches(".* 1 +bob")), top.get());
      assertTrue(
          rows.stream().anyMatch(row -> row.matches("[1-9]\\d+ .* 1 +127.0.0.1")), top.get());
      var owners = rows.stream().dropWhile(row -> !row.startsWith("WORK/S")).toList();
      assertTrue(owners.get(1).matches("[0-9.]+ ms +[0-9.]+ ms +user +e\\\\x0a.*"), top.get());
    }
  }
}
