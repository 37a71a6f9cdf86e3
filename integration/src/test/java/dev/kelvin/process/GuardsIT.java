package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.checker.process.TestCa;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.care.LogLevelRequest;
import dev.kelvin.proto.care.State;
import dev.kelvin.proto.care.StatusRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that its owner has locked stays locked: at its start, after a crash, and for copies. */
@Tag("slow")
@Tag("beside-others")
class GuardsIT {
  private static final String ROOT = "--user=root:secret";
  private static final String LOCKED = "--root-password=secret";

  @TempDir Path dir;
  private final List<NodeProcess> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(NodeProcess::close);
  }

  private NodeProcess node(String name, String... variables) {
    var launcher = Stream.concat(Stream.of("env"), Stream.of(variables)).toList();
    var node = new NodeProcess(dir, name, Place.onLoopback().startedBy(launcher));
    nodes.add(node);
    return node;
  }

  /** Returns the error; empty if the command succeeds. */
  private static String admin(NodeProcess node, String... arguments) {
    var words =
        Stream.concat(
            Stream.concat(Stream.of("admin"), Stream.of(arguments)),
            Stream.of("--node=" + node.peerAddress()));
    var result = KelvinCommand.of(node).run(words.toArray(String[]::new));
    return result.exit() == 0 ? "" : result.exit() + " " + result.err();
  }

  /** Returns the error of a read that needs no quorum; empty if it succeeds. */
  private static String read(NodeProcess node, String token) {
    try {
      Logins.with(token, node.kv())
          .withWaitForReady()
          .range(Kv.range("k").toBuilder().setSerializable(true).build());
      return "";
    } catch (StatusRuntimeException e) {
      return e.getStatus().getDescription();
    }
  }

  private static void awaitLocked(NodeProcess node) {
    node.await(
        "a demand to log in",
        Duration.ofSeconds(60),
        () -> {
          var refusal = read(node, "");
          assertNotEquals("", refusal, "a read without a login");
          return refusal.equals(ApiError.USER_EMPTY.text());
        });
  }

  @Test
  void aJoinAndAnAdminChangeNeedARight() throws Exception {
    var token = "--peer-token-file=" + Files.writeString(dir.resolve("token"), "shared\n");
    var first = node("n1").start("--bootstrap", LOCKED, token).awaitReady();
    var second = node("n2").start("--join", first.peerAddress());
    second.awaitOutput("--peer-open");
    assertTrue(second.inState(State.JOINING));
    KelvinCommand.of(first)
        .ok("member", "add", "n2", "--peer-urls=http://" + second.peerAddress(), ROOT);
    awaitLocked(second);
    second.awaitReady();

    var third = node("n3").start().awaitPeerPort();
    assertEquals("", admin(third, "join", first.peerAddress(), token));
    third.awaitReady();
    assertEquals("", read(third, Logins.token(second, "root", "secret")));

    assertTrue(admin(third, "leave").contains("--peer-open"));
    assertTrue(admin(third, "leave", "--user=root:wrong").contains("is locked"));
    assertEquals("", admin(third, "leave", ROOT));

    second.stop();
    second.start("--peer-open").awaitReady();
    node("n4").start("--join", second.peerAddress()).awaitReady();
  }

  @Test
  void theVariableOfBitnamiLocksAnOpenStoreAndItsOwnerCanResetThePassword() throws Exception {
    var open = node("n1").start("--bootstrap").awaitReady();
    open.stop();
    var data = dir.resolve("n1");
    Files.setPosixFilePermissions(
        data.resolve("raft"), PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.setAttribute(data.resolve("store"), "unix:mode", 02775);
    var file = Files.writeString(dir.resolve("password"), "\uFEFFsecret\r\n");
    var node = node("n1", "ETCD_ROOT_PASSWORD_FILE=" + file).start();
    awaitLocked(node);
    assertEquals("", read(node, Logins.token(node.awaitReady(), "root", "secret")));
    var modes = Map.of("", 0700, "raft", 0700, "store", 02770, "secret", 0600, "owner-token", 0600);
    for (var mode : modes.entrySet()) {
      assertEquals(
          mode.getValue(),
          (int) Files.getAttribute(data.resolve(mode.getKey()), "unix:mode") & 07777,
          mode.getKey());
    }

    Files.writeString(file, "another");
    assertTrue(admin(node, "reset-root", file.toString(), ROOT).contains("needs --data-dir"));
    assertEquals("", admin(node, "reset-root", file.toString(), "--data-dir=" + data));
    assertEquals("", read(node, Logins.token(node, "root", "another")));
  }

  @Test
  void aBackupSignsNoTokensAndARestoreTakesANewPassword() throws Exception {
    var original = node("n1", "ETCD_ROOT_PASSWORD=secret").start("--bootstrap").awaitReady();
    var backup = dir.resolve("backup.db");
    assertEquals(
        0, KelvinCommand.of(original).run("snapshot", "save", backup.toString(), ROOT).exit());
    var copy = node("n2").start("--bootstrap", "--from-snapshot=" + backup).awaitReady();
    assertEquals(
        ApiError.INVALID_AUTH_TOKEN.text(), read(original, Logins.token(copy, "root", "secret")));

    var restored =
        node("n3")
            .start("--bootstrap", "--from-snapshot=" + backup, "--root-password=new")
            .awaitReady();
    var token = Logins.token(restored, "root", "new");
    // This member gets the data as a snapshot, which lacks the secret.
    var joined =
        node("n4").start("--join", restored.peerAddress(), "--root-password=new").awaitReady();
    assertEquals("", read(joined, token));
    restored.kill();
    joined.kill();
    awaitLocked(joined.start());
    assertEquals("", read(joined, token));
  }

  @Test
  void aNodeThatCrashesAfterAuthEnableComesBackLocked() throws Exception {
    var first = node("n1").start("--bootstrap").awaitReady();
    var second = node("n2").start("--join", first.peerAddress()).awaitReady();
    KelvinCommand.of(first).ok("user", "add", "root:secret");
    KelvinCommand.of(first).ok("auth", "enable");
    first.kill();
    second.kill();
    awaitLocked(first.start());
    var id = "%x".formatted(first.care().status(StatusRequest.getDefaultInstance()).getMemberId());
    assertTrue(admin(first, "recover", id).contains("is locked"));
    assertEquals("", admin(first, "recover", id, ROOT));
    awaitLocked(first.awaitReady());
  }

  @Test
  void eachUrlHasItsSchemeAndACertificateCountsOnlyForWhatItIs() throws Exception {
    var ca = new TestCa(dir, "ca");
    var own = ca.issue("node");
    var node = node("n1");
    int plain = FreePorts.take();
    int http = FreePorts.take();
    var options = new ArrayList<>(ca.serverOptions(own));
    options.addAll(
        List.of(
            "--bootstrap",
            LOCKED,
            "--client-cert-auth=false",
            "--listen-client=http://127.0.0.1:" + plain,
            "--listen-http=127.0.0.1:" + http));
    node.start(options.toArray(String[]::new)).awaitReady();
    node.awaitOutput("accepts the certificates of applications");
    new KelvinCommand("http://127.0.0.1:" + plain).ok("put", "k", "v", ROOT);
    assertEquals(
        Status.Code.UNAVAILABLE,
        assertThrows(StatusRuntimeException.class, () -> Logins.token(node, "root", "secret"))
            .getStatus()
            .getCode());
    var second = new NodeProcess(dir, "n1", new Place(List.of(), "127.0.0.1", 0, 0, http));
    assertEquals(
        List.of(200, 403), List.of(second.httpStatus("/readyz"), second.httpStatus("/v1/kv/k")));

    var change = LogLevelRequest.newBuilder().setLevel("info").build();
    node.connectWith(ca.client(ca.issueFor("root")));
    assertEquals(ApiError.USER_EMPTY.text(), read(node, ""));
    var asApplication = node.care();
    assertEquals(
        Status.Code.PERMISSION_DENIED,
        assertThrows(StatusRuntimeException.class, () -> asApplication.logLevel(change))
            .getStatus()
            .getCode());
    node.connectWith(ca.client(own));
    assertEquals("info", node.care().logLevel(change).getLevel());
  }
}
