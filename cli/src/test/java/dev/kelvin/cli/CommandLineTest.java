package dev.kelvin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kelvin.cli.command.Commands;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.proto.etcdserverpb.MoveLeaderResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.etcdserverpb.StatusResponse;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Without a node: the stand-in of the build's {@link Rehearsal} answers, or nobody does. */
class CommandLineTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final Map<String, String> environment = new HashMap<>();

  private InputStream in = InputStream.nullInputStream();

  private int run(String... args) {
    out.reset();
    err.reset();
    return Main.run(args, environment, in, out, new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  private String out() {
    return out.toString(StandardCharsets.UTF_8);
  }

  private String err() {
    return err.toString(StandardCharsets.UTF_8).strip();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "gte a | unknown command gte, did you mean get?",
        "x | unknown command x, see \"kelvin --help\"",
        "stat | unknown command stat, did you mean status?",
        "frobnicate | unknown command frobnicate, see \"kelvin --help\"",
        "lease gratn 5 | unknown command lease gratn, did you mean grant?",
        "lease | which command? See \"kelvin lease --help\"",
        "get a --prefx | unknown option --prefx, did you mean --prefix?",
        "get a --output=jsn | --output: must be plain or table or json, got \"jsn\", did you mean"
            + " json?",
        "get a --rev | --rev needs a value: REVISION",
        "get a --rev x | --rev: must be a number, got \"x\"",
        "get a --limit -1 | --limit: must be a number, got \"-1\"",
        "get | get needs KEY [END]",
        "get a b c | unexpected argument c: get takes KEY [END]",
        "get a b --prefix | --prefix needs no END",
        "get a --prefix --from-key | --prefix and --from-key contradict each other",
        "get a --keys-only --value-only | --keys-only and --value-only contradict each other",
        "put a -5 | unknown option -5; a value that begins with a dash goes after --",
        "put a b --ignore-value | --ignore-value needs no VALUE",
        "put a b --lease xyz | --lease: must be an ID of up to 16 hex digits, as it is shown, got"
            + " \"xyz\"",
        "get a --endpoints b | --endpoints: \"b\" should look like HOST:PORT",
        "get a --endpoints https://b | --endpoints: \"https://b\" should look like HOST:PORT",
        "get a --cert x | --cert needs --key",
        "get a --key x | --key needs --cert",
        "get a --cacert /nowhere | cannot read /nowhere: No such file or directory",
        "get a --timeout 5 | --timeout: must be a duration like 100ms, 1h30m or 7d, got \"5\"",
        "get a --timeout 999999999m | --timeout: must be a duration like 100ms, 1h30m or 7d, got"
            + " \"999999999m\"",
        "get a --user :x | --user: must be NAME or NAME:PASSWORD, and NAME is empty",
        "get a --password x | --user: must be NAME or NAME:PASSWORD, and NAME is empty",
        "get a --user root | there is no terminal to ask for the password of root: use --user"
            + " NAME:PASSWORD, --password or KELVIN_PASSWORD",
        "user add :x | NAME must not be empty",
        "user add app secret | unexpected argument: add takes NAME[:PASSWORD]",
        "user passwd app secret | unexpected argument: passwd takes NAME",
        "user add app: | a new password must have 1 to 72 bytes, got 0",
        "user add app --interactive=false | a new password must have 1 to 72 bytes, got 0",
        "user add app | there is no terminal to ask for the new password: with --interactive=false,"
            + " it is read from standard input",
        "user add app --no-password --new-user-password x | --no-password and --new-user-password"
            + " contradict each other",
        "role grant-permission r raed a | a permission must be read, write or readwrite, got"
            + " \"raed\", did you mean read?",
        "role grant-permission r read | grant-permission needs KEY [END]",
        "role revoke-permission r a b --prefix | --prefix needs no END",
        "member add x | --peer-urls is needed: where the other members reach it",
        "--endpoint a:1 get b | unknown option --endpoint, did you mean --endpoints?",
        "--endpoints a:1 | which command? See \"kelvin --help\"",
        "--timeout 1s server | options of kelvin server come after it: see \"kelvin server"
            + " --help\""
      })
  void invalidCommandLinesGetAOneLineError(String line, String message) {
    assertEquals(Exit.USAGE, run(line.split(" ")));
    assertEquals("kelvin: " + message, err());
    assertEquals("", out());
  }

  @Test
  void anEmptyKeyIsRefused() {
    assertEquals(Exit.USAGE, run("get", ""));
    assertEquals("kelvin: KEY must not be empty; for all keys there is --prefix", err());
  }

  @Test
  void invalidEndpointsInTheEnvironmentNameTheVariable() {
    environment.put("KELVIN_ENDPOINTS", "a:1,b");
    assertEquals(Exit.USAGE, run("get", "a"));
    assertEquals("kelvin: KELVIN_ENDPOINTS: \"b\" should look like HOST:PORT", err());
  }

  @Test
  void etcdctlsEndpointsDoNotCountButItsCertificates() {
    environment.put("ETCDCTL_ENDPOINTS", "b");
    environment.put("ETCDCTL_CACERT", "/nowhere");
    assertEquals(Exit.USAGE, run("get", "a", "--timeout", "5"));
    assertTrue(err().startsWith("kelvin: --timeout: "), err());
    assertEquals(Exit.USAGE, run("get", "a", "--endpoints", "https://127.0.0.1:1"));
    assertTrue(err().contains("/nowhere"), err());
  }

  @Test
  void etcdctlsUserDoesNotCountIfThereIsAnother() {
    environment.put("ETCDCTL_USER", "theirs");
    environment.put("ETCDCTL_PASSWORD", "x");
    environment.put("KELVIN_USER", "ours");
    assertEquals(Exit.USAGE, run("get", "a"));
    assertTrue(err().contains("the password of ours"), err());
  }

  @ParameterizedTest
  @ValueSource(strings = {"--help", "-h", "help"})
  void helpListsAllCommands(String word) {
    assertEquals(Exit.OK, run(word));
    for (var command : Commands.KELVIN.commands()) {
      assertTrue(out().contains("\n  " + command.name() + " "), command.name());
    }
    assertEquals("", err());
    var help = out();
    assertEquals(Exit.OK, run("--hex", word));
    assertEquals(help, out());
  }

  @Test
  void withoutACommandThereIsHelpAndAnError() {
    assertEquals(Exit.USAGE, run());
    assertTrue(out().startsWith("Usage: kelvin COMMAND"));
  }

  @Test
  void helpOfACommandListsItsOwnAndTheCommonOptions() {
    assertEquals(Exit.OK, run("help", "get"));
    var help = out();
    assertTrue(help.contains("--count-only") && help.contains("--endpoints"), help);
    assertEquals(Exit.OK, run("get", "a", "--help"));
    assertEquals(help, out());
    assertEquals(Exit.OK, run("lease", "grant", "--help"));
    assertTrue(out().startsWith("Usage: kelvin lease grant [OPTIONS] TTL\n"), out());
  }

  @Test
  void linesOfHelpFitOnATerminal() {
    run("--help");
    out().lines().forEach(line -> assertTrue(line.length() <= 100, line));
    for (var command : Commands.KELVIN.commands()) {
      if (!command.isForeign()) {
        run("help", command.name());
        out().lines().forEach(line -> assertTrue(line.length() <= 100, line));
      }
    }
  }

  @Test
  void theVersionIsTheBuilds() {
    assertEquals(Exit.OK, run("--version"));
    assertTrue(out().matches("kelvin [0-9].*\n"), out());
    assertFalse(out().contains("$"), out());
  }

  @Test
  void txnRefusesInputThatIsNotUtf8() {
    in = new ByteArrayInputStream("value(k\u00e4se)\n".getBytes(StandardCharsets.ISO_8859_1));
    assertEquals(Exit.USAGE, run("txn"));
    assertTrue(err().startsWith("kelvin: standard input is not in UTF-8: "), err());
  }

  private static StatusResponse status(long member, long leader) {
    return StatusResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setMemberId(member))
        .setLeader(leader)
        .build();
  }

  private static ServerSocket node(Map<String, MessageLite> answers) throws IOException {
    var server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread.ofPlatform().daemon().start(() -> Rehearsal.serve(server, answers));
    return server;
  }

  @Test
  void moveLeaderFindsTheLeaderAmongTheEndpoints() throws Exception {
    var moved = MoveLeaderResponse.getDefaultInstance();
    try (var follower = node(Map.of("Maintenance/Status", status(1, 2)));
        var leader =
            node(Map.of("Maintenance/Status", status(2, 2), "Maintenance/MoveLeader", moved))) {
      var first = "127.0.0.1:" + follower.getLocalPort();
      var all = first + ",127.0.0.1:" + leader.getLocalPort();
      assertEquals(Exit.OK, run("move-leader", "1", "--endpoints", all), err());
      assertEquals("Leadership transferred from 2 to 1\n", out());
      assertEquals(Exit.FAILURE, run("move-leader", "1", "--endpoints", first));
      assertEquals("kelvin: no endpoint is the leader; name all members with --endpoints", err());
    }
  }

  @Test
  void repeatedEndpointsAddUp() {
    run("get", "a", "--endpoints=127.0.0.1:1", "--endpoints=127.0.0.1:2", "--timeout=500ms");
    assertTrue(err().contains("127.0.0.1:1 ") && err().contains("127.0.0.1:2 "), err());
  }

  @Test
  void aTransactionPrintsTheCountThatItAsksFor() throws Exception {
    var response = TxnResponse.newBuilder().setSucceeded(true);
    response.addResponsesBuilder().getResponseRangeBuilder().setCount(7);
    in = new ByteArrayInputStream("\nget --prefix a --count-only".getBytes(StandardCharsets.UTF_8));
    try (var node = node(Map.of("KV/Txn", response.build()))) {
      assertEquals(Exit.OK, run("txn", "--endpoints", "127.0.0.1:" + node.getLocalPort()));
      assertEquals("SUCCESS\n\n7\n", out());
    }
  }

  @Test
  void aTransactionLeavesOutKeysWhereAGetAsksForValuesOnly() throws Exception {
    var response = TxnResponse.newBuilder().setSucceeded(true);
    var found = response.addResponsesBuilder();
    var kv = found.getResponseRangeBuilder().addKvsBuilder();
    kv.setKey(ByteString.copyFromUtf8("a")).setValue(ByteString.copyFromUtf8("1"));
    response.addResponses(found.build());
    in = new ByteArrayInputStream("\nget a --value-only\nget a".getBytes(StandardCharsets.UTF_8));
    try (var node = node(Map.of("KV/Txn", response.build()))) {
      assertEquals(Exit.OK, run("txn", "--endpoints", "127.0.0.1:" + node.getLocalPort()));
      assertEquals("SUCCESS\n\n1\n\na\n1\n", out());
    }
  }

  @Test
  void statusNamesTheNodesThatDoNotAnswerInOrder() throws Exception {
    int one;
    int other;
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var next = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      one = socket.getLocalPort();
      other = next.getLocalPort();
    }
    var endpoints = "127.0.0.1:" + one + ",127.0.0.1:" + other;
    assertEquals(Exit.NO_ENDPOINT, run("status", "--endpoints", endpoints, "--timeout", "1s"));
    assertEquals(
        List.of(
            "kelvin: 127.0.0.1:" + one + " refused the connection",
            "kelvin: 127.0.0.1:" + other + " refused the connection"),
        err().lines().toList());
    assertEquals("", out());
  }

  @Test
  void theErrorNamesTheEndpointThatRefusedTheConnection() throws Exception {
    int port;
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }
    assertEquals(
        Exit.NO_ENDPOINT, run("--endpoints", "127.0.0.1:" + port, "get", "a", "--timeout", "1s"));
    assertEquals(
        "kelvin: no endpoint answered: 127.0.0.1:" + port + " refused the connection", err());
    assertEquals("", out());
  }
}
