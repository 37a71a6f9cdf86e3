package dev.kelvin.app.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.app.options.Address;
import dev.kelvin.app.options.LogFormat;
import dev.kelvin.app.options.Options;
import dev.kelvin.app.options.ServerOption;
import dev.kelvin.cli.command.Commands;
import dev.kelvin.commandline.Version;
import dev.kelvin.login.JwtSettings;
import dev.kelvin.login.LoginSettings;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.store.snapshot.RevisionBump;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandLineTest {
  private static final List<String> TLS =
      List.of(
          "--cert-file=c.pem",
          "--key-file=k.pem",
          "--peer-cert-file=p.pem",
          "--peer-key-file=q.pem");

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final Map<String, String> environment = new HashMap<>();
  @TempDir Path directory;

  private ParsedCommandLine parse(String... args) {
    return CommandLineParser.parse(
        args, new Console(environment, new PrintWriter(out, true), new PrintWriter(err, true)));
  }

  private Options server(String... args) {
    environment.putIfAbsent("KELVIN_OPEN", "true");
    var all = Stream.concat(Stream.of("server"), Arrays.stream(args)).toArray(String[]::new);
    var result = parse(all);
    assertEquals("", err.toString());
    return result.options().orElseThrow();
  }

  private void assertRefused(String message, String... args) {
    var result = parse(args);
    assertEquals(2, result.exitCode());
    assertTrue(result.options().isEmpty());
    assertEquals("kelvin: " + message, err.toString().strip());
  }

  private String file(String... lines) throws Exception {
    return Files.write(directory.resolve("kelvin.properties"), List.of(lines)).toString();
  }

  @ParameterizedTest
  @CsvSource({
    "inspect, DIR",
    "snapshot status, FILE",
    "train, DIR",
    "admin promote, MEMBER",
    "admin remove, MEMBER",
    "admin join, HOST:PORT",
    "admin set-aside, MEMBER",
    "admin recover, MEMBER"
  })
  void aMissingParameterIsNamed(String command, String parameter) {
    parse(command.split(" "));
    assertTrue(err.toString().contains(" needs " + parameter), err.toString());
  }

  @Test
  void aMemberThatIsNoIdIsRefused() {
    assertRefused(
        "zzz is no member ID; it is up to 16 hex digits, as in the status",
        "admin",
        "remove",
        "zzz");
  }

  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1, must be HOST:PORT",
    "127.0.0.1, must be HOST:PORT",
    "127.0.0.1:99999, port must be 1 to 65535"
  })
  void anAddressOfANodeThatIsNoneIsRefused(String address, String message) {
    assertRefused(
        "--node: " + message + ", got \"" + address + "\"", "admin", "status", "--node", address);
  }

  @Test
  void optionsHaveDefaults() {
    var options = server();
    assertEquals(new Address("127.0.0.1", 2379), options.listenAddresses().client());
    assertEquals("http://127.0.0.1:2379", options.advertisedAddresses().clientUrls().getFirst());
    assertEquals("http://127.0.0.1:2380", options.advertisedAddresses().peerUrls().getFirst());
    assertEquals(100, options.replication().electionTicks());
    assertEquals(10, options.replication().heartbeatTicks());
    assertEquals(1_572_864, options.limits().maxRequestBytes());
    assertEquals(128, options.limits().maxTxnOps());
    assertTrue(options.autoCompaction().off());
    assertEquals(0, options.limits().quotaBytes());
    assertFalse(options.bootstrap());
    assertTrue(options.dataDir().isAbsolute());
  }

  @Test
  void theTcpPortsAreClosedUnlessAskedForAndJsonIsReachedWhereTheNodeIs() {
    var options = server();
    assertTrue(options.listenAddresses().cache().isEmpty());
    assertTrue(options.listenAddresses().json().isEmpty());
    assertTrue(options.advertisedAddresses().jsonAddress().isEmpty());
    options = server("--listen-json=0.0.0.0:2392", "--advertise-client=http://[fd00::1]:2379");
    assertEquals(new Address("0.0.0.0", 2392), options.listenAddresses().json().orElseThrow());
    assertEquals("[fd00::1]:2392", options.advertisedAddresses().jsonAddress());
  }

  @Test
  void theCommandLineWinsOverTheEnvironmentAndThatOverTheFile() throws Exception {
    var file = file("kelvin.name=file", "kelvin.max-txn-ops=1", "kelvin.log-level=debug");
    environment.put("KELVIN_NAME", "environment");
    environment.put("KELVIN_MAX_TXN_OPS", "2");
    var options = server("--config", file, "--name", "line");
    assertEquals("line", options.name());
    assertEquals(2, options.limits().maxTxnOps());
    assertEquals("debug", options.logLevel());
    assertEquals(64 << 20, options.storage().logSegmentBytes());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aFileIsReadAsEditorsSaveIt(String charset) throws Exception {
    var text =
        "\ufeffkelvin.name=x\r\n#\u00a0f\u00fcr\r\n\u00a0kelvin.max-txn-ops\u00a0=\u00a07\u00a0";
    var file = Files.write(directory.resolve("saved"), text.getBytes(charset));
    var options = server("--config", file.toString());
    assertEquals("x", options.name());
    assertEquals(7, options.limits().maxTxnOps());
  }

  @Test
  void quotesAndTheNamesOfVariablesAreUnderstoodAsInAFileForTheEnvironment() throws Exception {
    environment.put("KELVIN_LOG_LEVEL", "'debug'");
    var options =
        server(
            "--config",
            file("KELVIN_NAME=\"x\"", "KELVIN_MAX_TXN_OPS=7", "kelvin.log-json='true'"));
    assertEquals("x", options.name());
    assertEquals(7, options.limits().maxTxnOps());
    assertEquals("debug", options.logLevel());
    assertEquals(LogFormat.JSON, options.logFormat());
  }

  @Test
  void aFileThatIsNotInUtf8IsRefused() throws Exception {
    var file = Files.write(directory.resolve("saved"), "# f\u00fcr".getBytes("windows-1252"));
    assertRefused(file + " is not in UTF-8: save it so", "server", "--config", file.toString());
  }

  @Test
  void everySettingHasItsThreeSpellings() throws Exception {
    for (var setting : ServerOption.values()) {
      var value = setting.standard().isEmpty() ? sample(setting) : setting.standard();
      var others = needed(setting);
      server(with(others, setting.option() + "=" + value));
      environment.put(setting.variable(), value);
      server(with(others));
      environment.clear();
      server(with(others, "--config", file(setting.property() + "=" + value)));
    }
  }

  /** Some settings make no sense without others. */
  private static List<String> needed(ServerOption setting) {
    return switch (setting) {
      case FROM_SNAPSHOT -> List.of("--bootstrap");
      case CERT_FILE -> List.of("--key-file=k");
      case KEY_FILE -> List.of("--cert-file=c");
      case TRUSTED_CA_FILE -> List.of("--cert-file=c", "--key-file=k");
      case CLIENT_CRL_FILE, CLIENT_CERT_ALLOWED_CN, CLIENT_CERT_ALLOWED_HOSTNAME ->
          List.of("--cert-file=c", "--key-file=k", "--trusted-ca-file=a");
      case PEER_CERT_FILE -> List.of("--peer-key-file=k");
      case PEER_KEY_FILE -> List.of("--peer-cert-file=c");
      case PEER_TRUSTED_CA_FILE -> List.of("--peer-cert-file=c", "--peer-key-file=k");
      case PEER_CLIENT_CERT_FILE ->
          List.of("--peer-cert-file=c", "--peer-key-file=k", "--peer-client-key-file=k");
      case PEER_CLIENT_KEY_FILE ->
          List.of("--peer-cert-file=c", "--peer-key-file=k", "--peer-client-cert-file=c");
      case PEER_CRL_FILE, PEER_CERT_ALLOWED_CN, PEER_CERT_ALLOWED_HOSTNAME ->
          List.of("--peer-cert-file=c", "--peer-key-file=k", "--peer-trusted-ca-file=a");
      default -> List.of();
    };
  }

  private static String[] with(List<String> others, String... args) {
    return Stream.concat(others.stream(), Arrays.stream(args)).toArray(String[]::new);
  }

  private String sample(ServerOption setting) throws Exception {
    return switch (setting) {
      case CLIENT_CERT_AUTH -> "false";
      case ROOT_PASSWORD_FILE ->
          Files.writeString(directory.resolve("password"), "secret").toString();
      case DISK_SIZE_FILE -> Files.writeString(directory.resolve("size"), "1GiB").toString();
      case JOIN -> "a:1,b:2";
      case INITIAL_CLUSTER -> "kelvin=http://example.com:1";
      case LISTEN_CACHE, LISTEN_JSON -> "127.0.0.1:1";
      case SINGLE_NODE -> "127.0.0.1";
      case LOG_ROTATION -> "maxsize=1";
      default -> "http://example.com:1";
    };
  }

  @Test
  void theFileCanBeNamedInTheEnvironment() throws Exception {
    environment.put("KELVIN_CONFIG", file("kelvin.name=x"));
    assertEquals("x", server().name());
  }

  @Test
  void argumentsCanBeInAFile() throws Exception {
    var text = "--name 'n1' # a comment\n--bootstrap\n";
    var options = server("@" + Files.writeString(directory.resolve("arguments"), text));
    assertEquals("n1", options.name());
    assertTrue(options.bootstrap());
    assertRefused("unexpected argument @nowhere: server takes none", "server", "@nowhere");
  }

  @Test
  void addressesToJoinAreRepeatedOrListed() {
    var expected = List.of(new Address("a", 1), new Address("b", 2), new Address("::1", 3));
    assertEquals(expected, server("--join", "a:1,b:2", "--join", "[::1]:3").join());
  }

  @ParameterizedTest
  @CsvSource({"n1, b:2;c:3, ''", "n2, '', a:1;c:3", "n3, '', a:1;b:2"})
  void ofAnInitialClusterOneNodeFoundsAndTheOthersJoin(String name, String founded, String joined) {
    var options =
        server("--name", name, "--initial-cluster", "n1=http://a:1,n2=http://b:2,n3=http://c:3");
    assertEquals(founded, text(options.initialMembers()));
    assertEquals(joined, text(options.join()));
    assertFalse(options.singleNode());
    assertTrue(options.advertisedAddresses().peerUrls().getFirst().matches("http://[abc]:[123]"));
  }

  private static String text(List<Address> addresses) {
    return addresses.stream().map(Address::toString).collect(Collectors.joining(";"));
  }

  @Test
  void anInitialClusterOfOneNodeIsASingleNode() {
    assertTrue(server("--name=n1", "--initial-cluster=n1=http://a:1").singleNode());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "n1=http://a:1 | --initial-cluster: must contain this node, as kelvin=URL",
        "http://a:1 | --initial-cluster: must be NAME=URL,...",
        "kelvin=a | --initial-cluster: must be HOST:PORT",
        "kelvin=http://a:1,b=http://a:1 | --initial-cluster: must have another URL for each name"
      })
  void anInitialClusterThatCannotBeFormedIsRefused(String text, String message) {
    assertRefused(message + ", got \"" + text + "\"", "server", "--initial-cluster", text);
  }

  @Test
  void anInitialClusterLeavesNothingElseToDecide() {
    assertRefused(
        "--initial-cluster decides which node founds the cluster and which ones join it; leave"
            + " --join out",
        "server",
        "--initial-cluster=kelvin=http://a:1",
        "--join=b:2");
  }

  @Test
  void aNodeListensOnSeveralAddressesAndOnPortsThatTheSystemChooses() {
    var addresses =
        server(
                "--listen-client=127.0.0.1:1,10.0.0.1:1",
                "--listen-peer=127.0.0.1:0",
                "--advertise-peer=http://a:1",
                "--listen-http=127.0.0.1:0")
            .listenAddresses();
    assertEquals(
        List.of(new Address("127.0.0.1", 1), new Address("10.0.0.1", 1)), addresses.clients());
    assertEquals(new Address("127.0.0.1", 0), addresses.http());
  }

  @Test
  void aFlagAloneMeansTrue() {
    assertTrue(server("--bootstrap").bootstrap());
    assertFalse(server("--bootstrap=false").bootstrap());
  }

  @ParameterizedTest
  @CsvSource({
    "--bootstrap true, true",
    "--bootstrap false --name=x, false",
    "--bootstrap --, true"
  })
  void aFlagTakesItsValueFromTheNextWordToo(String line, boolean expected) {
    assertEquals(expected, server(line.split(" ")).bootstrap());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--name a --name b | option '--name' (NAME) should be specified only once",
        "--config a --config b | option '--config' (FILE) should be specified only once",
        "--name | --name needs a value: NAME",
        "stray | unexpected argument stray: server takes none"
      })
  void repeatedIncompleteAndUnknownArgumentsAreRefused(String line, String message) {
    assertRefused(
        message,
        Stream.concat(Stream.of("server"), Stream.of(line.split(" "))).toArray(String[]::new));
  }

  @ParameterizedTest
  @CsvSource({"0.25MiB, 262144", "1.0000KiB, 1024", "2048.00, 2048", "1.1KiB, 1126"})
  void aSizeMayHaveDecimals(String text, int bytes) {
    assertEquals(bytes, server("--max-request-bytes", text).limits().maxRequestBytes());
  }

  @Test
  void aClusterIsFoundedFromASnapshotWithRevisionsSkippedOrNot() {
    assertTrue(server("--bootstrap").restoration().isEmpty());
    var plain = server("--bootstrap", "--from-snapshot=/backup/s.db").restoration().orElseThrow();
    assertEquals(new Restoration(Path.of("/backup/s.db"), RevisionBump.AUTO, false), plain);
    var bumped =
        server(
            "--bootstrap",
            "--from-snapshot=/backup/s.db",
            "--bump-revision=1000000000",
            "--mark-compacted");
    assertEquals(
        new Restoration(Path.of("/backup/s.db"), 1_000_000_000, true),
        bumped.restoration().orElseThrow());
  }

  @Test
  void aSnapshotIsForFoundingOnly() {
    assertRefused(
        "--from-snapshot: founds a cluster, so it needs --bootstrap",
        "server",
        "--from-snapshot=s.db");
  }

  @Test
  void skippedRevisionsAreForASnapshotOnly() {
    assertRefused(
        "--bump-revision: is about a cluster founded with --from-snapshot",
        "server",
        "--bootstrap",
        "--bump-revision=1",
        "--mark-compacted");
  }

  @Test
  void skippedRevisionsMustCountAsCompacted() {
    assertRefused(
        "--bump-revision and --mark-compacted go together: clients of the old cluster must be told"
            + " that revisions were skipped",
        "server",
        "--bootstrap",
        "--from-snapshot=s.db",
        "--bump-revision=1");
  }

  @Test
  void durationsAndSizesHaveUnits() {
    var options =
        server(
            "--heartbeat-interval=50ms",
            "--election-timeout=1.5s",
            "--log-segment-size=2MiB",
            "--max-request-bytes=4096");
    assertEquals(Duration.ofMillis(50), options.replication().heartbeatInterval());
    assertEquals(Duration.ofMillis(1500), options.replication().electionTimeout());
    assertEquals(2 << 20, options.storage().logSegmentBytes());
    assertEquals(4096, options.limits().maxRequestBytes());
  }

  @Test
  void aTypoIsAnsweredWithTheRightOption() throws Exception {
    assertRefused("unknown option --dat-dir, did you mean --data-dir?", "server", "--dat-dir=x");
  }

  @Test
  void aTypoInTheEnvironmentIsRefusedToo() {
    environment.put("KELVIN_DATADIR", "x");
    assertRefused(
        "unknown environment variable KELVIN_DATADIR, did you mean KELVIN_DATA_DIR?", "server");
  }

  @Test
  void aTypoInTheFileIsRefusedToo() throws Exception {
    var file = file("kelvin.nme=x");
    assertRefused(
        file + ": unknown setting kelvin.nme, did you mean kelvin.name?",
        "server",
        "--config",
        file);
  }

  @Test
  void anUnknownOptionWithoutASimilarOneGetsNoSuggestion() {
    assertRefused("unknown option --frobnicate", "server", "--frobnicate");
  }

  @ParameterizedTest
  @CsvSource({
    "KELVIN_SERVICE_HOST",
    "KELVIN_SERVICE_PORT_CLIENT",
    "KELVIN_PORT",
    "KELVIN_PORT_2379_TCP_ADDR",
    "KELVIN_CLIENT_SERVICE_PORT",
    "KELVIN_A_B_PORT_80_UDP"
  })
  void variablesThatKubernetesMakesForAServiceAreNotMeant(String variable) {
    environment.put(variable, "tcp://10.0.0.1:2379");
    server();
  }

  @Test
  void bootstrapAndJoinContradictEachOtherWhereverTheyAreSaid() {
    environment.put("KELVIN_BOOTSTRAP", "true");
    assertRefused(
        "KELVIN_BOOTSTRAP and --join contradict each other: a node either founds a cluster or joins"
            + " one",
        "server",
        "--join=a:1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--listen-client=2379 | --listen-client: must be HOST:PORT, got \"2379\"",
        "--listen-peer=a:0 | --listen-peer: port must be 1 to 65535, got \"a:0\"",
        "--listen-http=a:65536 | --listen-http: port must be 1 to 65535, got \"a:65536\"",
        "--listen-http=127.0.0.1:2379 | --listen-http: port 2379 is already taken by"
            + " --listen-client",
        "--listen-cache=127.0.0.1:2381 | --listen-cache: port 2381 is already taken by"
            + " --listen-http",
        "--listen-json=0.0.0.0:2380 | --listen-json: port 2380 is already taken by --listen-peer",
        "--listen-json=2392 | --listen-json: must be HOST:PORT, got \"2392\"",
        "--join=a | --join: must be HOST:PORT, got \"a\"",
        "--heartbeat-interval=100 | --heartbeat-interval: must be a duration like 100ms, 1h30m or"
            + " 7d, got \"100\"",
        "--heartbeat-interval=15ms | --heartbeat-interval: must be a multiple of 10ms, up to 12s,"
            + " got \"15ms\"",
        "--election-timeout=400ms | --election-timeout: must be at least 5 times"
            + " --heartbeat-interval, got 400ms and 100ms",
        "--log-segment-size=500m | --log-segment-size: must be a size like 64MiB, 2Gi or 500MB,"
            + " got \"500m\"",
        "--log-segment-size=1KiB | --log-segment-size: must be from 1MiB to 1GiB, got \"1KiB\"",
        "--max-request-bytes=32MiB | --max-request-bytes: must be from 1KiB to 15MiB, got"
            + " \"32MiB\"",
        "--max-txn-ops=0 | --max-txn-ops: must be a number from 1 to 1000000, got \"0\"",
        "--auto-compaction-mode=age | --auto-compaction-mode: must be periodic, revision or space, got"
            + " \"age\"",
        "--auto-compaction-retention=1w | --auto-compaction-retention: must be a duration like"
            + " 30m, 1h or 7d, or hours, got \"1w\"",
        "--auto-compaction-retention=900ms | --auto-compaction-retention: must be 0, or from 1s to"
            + " 8760h, got \"900ms\"",
        "--log-level=loud | --log-level: must be one of error, warn, info, debug, trace, got"
            + " \"loud\"",
        "--log-json=1 | --log-json: must be true or false, got \"1\"",
        "--name=a/b | --name: must be letters, digits, dots, dashes or underscores, got \"a/b\"",
        "--advertise-peer=http://0.0.0.0:1 | --advertise-peer: must be an address that others can"
            + " connect to, got \"http://0.0.0.0:1\"",
        "--advertise-peer=http://[::]:1 | --advertise-peer: must be an address that others can"
            + " connect to, got \"http://[::]:1\"",
        "--advertise-client=http://a | --advertise-client: must be HOST:PORT, got \"http://a\"",
        "--listen-peer=0.0.0.0:2380 | --advertise-peer: is needed, because nobody can connect to"
            + " 0.0.0.0:2380 of --listen-peer",
        "--bump-revision=-1 | --bump-revision: must be a number from 0 to 281474976710656, or auto, got"
            + " \"-1\"",
        "--cert-file=c | --cert-file: needs --key-file",
        "--key-file=k | --key-file: needs --cert-file",
        "--client-cert-auth | --client-cert-auth: needs --trusted-ca-file",
        "--client-crl-file=l | --client-crl-file: needs --trusted-ca-file",
        "--peer-cert-allowed-cn=n | --peer-cert-allowed-cn: needs --peer-trusted-ca-file",
        "--advertise-peer=https://a:1 | --advertise-peer: https:// needs --peer-cert-file",
        "--join=https://a:1 | --join: https:// needs --peer-cert-file",
        "--tls-min-version=1.2 | --tls-min-version: must be TLS1.2 or TLS1.3, got \"1.2\"",
        "--tls-max-version=TLS1.1 | --tls-max-version: must be TLS1.2 or TLS1.3, got \"TLS1.1\"",
        "--tls-optional | --tls-optional: needs --cert-file",
        "--peer-crl-file=l | --peer-crl-file: needs --peer-trusted-ca-file",
        "--peer-client-cert-file=c | --peer-client-cert-file: needs --peer-client-key-file",
        "--auth-token=jws | --auth-token: must be simple, or like"
            + " jwt,sign-method=RS256,priv-key=FILE, got \"jws\"",
        "--auth-token=jwt,sign-method=RS256 | --auth-token: jwt needs priv-key=FILE, or"
            + " pub-key=FILE to only check, got \"jwt,sign-method=RS256\"",
        "--auth-token-ttl=0 | --auth-token-ttl: the life of a token must be from 1s to 8760h, got"
            + " \"0\"",
        "--bcrypt-cost=3 | --bcrypt-cost: must be a number from 4 to 31, got \"3\"",
        "--data-dir= | --data-dir: must not be empty, got \"\""
      })
  void aBadValueIsRefusedInOneLineThatNamesTheOption(String argument, String message) {
    assertRefused(message, "server", argument);
  }

  @ParameterizedTest
  @CsvSource({
    "periodic, 0, 0",
    "periodic, 2, 7200000",
    "periodic, 30m, 1800000",
    "periodic, 1h30m, 5400000",
    "periodic, 1.5h, 5400000",
    "periodic, 5s, 5000",
    "revision, 0, 0",
    "revision, 1000, 1000"
  })
  void automaticCompactionIsReadAsEtcdReadsIt(String mode, String text, long retention) {
    var options =
        server("--auto-compaction-mode", mode, "--auto-compaction-retention", text)
            .autoCompaction();
    assertEquals(mode, options.mode().name().toLowerCase(Locale.ROOT));
    assertEquals(retention, options.retention());
  }

  @Test
  void aTimeIsNoNumberOfRevisions() {
    assertRefused(
        "--auto-compaction-retention: must be a number of revisions, got \"1h\"",
        "server",
        "--auto-compaction-mode=revision",
        "--auto-compaction-retention=1h");
  }

  @Test
  void aBadValueInTheEnvironmentIsRefusedBeforeItMeansAnything() {
    environment.put("KELVIN_CLIENT_CERT_AUTH", "no");
    assertRefused(
        "KELVIN_CLIENT_CERT_AUTH: must be true or false, got \"no\"",
        with(List.of("server"), with(TLS, "--trusted-ca-file=a")));
  }

  @Test
  void nodesWithTlsAnnounceHttps() {
    var addresses = server(with(TLS)).advertisedAddresses();
    assertEquals("https://127.0.0.1:2379", addresses.clientUrls().getFirst());
    assertEquals("https://127.0.0.1:2380", addresses.peerUrls().getFirst());
    // Clients without TLS can still use the client port. Other nodes understand both.
    addresses = server(with(TLS, "--tls-optional")).advertisedAddresses();
    assertEquals("http://127.0.0.1:2379", addresses.clientUrls().getFirst());
    assertEquals("https://127.0.0.1:2380", addresses.peerUrls().getFirst());
  }

  @Test
  void trueAndFalseCanHaveCapitals() throws Exception {
    var options =
        server(
            "--config",
            file("kelvin.single-node=127.0.0.1\nkelvin.bootstrap=FALSE\nkelvin.log-json=TRUE"),
            "--enable-grpc-gateway=False",
            "--name=TRUE");
    assertTrue(options.singleNode());
    assertEquals(LogFormat.JSON, options.logFormat());
    assertFalse(options.grpcGateway());
    assertEquals("TRUE", options.name());
  }

  @Test
  void clientsMayReachANodeThroughAProxyWithTls() {
    var options = server("--advertise-client=https://kv.example:443");
    assertEquals("https://kv.example:443", options.advertisedAddresses().clientUrls().getFirst());
  }

  @Test
  void theOptionsForTlsMeanTheSameAsInEtcd() {
    var options =
        server(
            with(
                TLS,
                "--trusted-ca-file=/ca.pem",
                "--tls-min-version=TLS1.3",
                "--cipher-suites=A,B",
                "--peer-trusted-ca-file=/ca.pem",
                "--peer-cert-allowed-cn=n1,n2"));
    var peer = options.peerTls().orElseThrow();
    assertEquals(List.of("n1", "n2"), peer.clients().commonNames());
    assertFalse(peer.clients().sameAddress());
    assertEquals(peer.own(), peer.outgoing());
    var tls = options.clientTls().orElseThrow();
    assertEquals(Path.of("c.pem").toAbsolutePath(), tls.own().certificate());
    assertEquals(Path.of("/ca.pem"), tls.clients().trustedCa().orElseThrow());
    assertEquals(List.of("TLSv1.3"), tls.protocols());
    assertEquals(List.of("A", "B"), tls.cipherSuites());
    assertFalse(tls.optional());
  }

  @Test
  void aNodeCanMakeItsCertificatesForTheHostsWhereOthersReachIt() {
    var options =
        server(
            "--auto-tls",
            "--peer-auto-tls",
            "--data-dir=/data",
            "--listen-client=0.0.0.0:2379,10.0.0.1:2378",
            "--advertise-client=https://n1.example:2379",
            "--self-signed-cert-validity=2");
    var made = options.clientTls().orElseThrow().selfSigned().orElseThrow();
    assertEquals(Path.of("/data/fixtures/client/cert.pem"), made.files().certificate());
    assertEquals(List.of("localhost", "127.0.0.1", "::1", "10.0.0.1", "n1.example"), made.hosts());
    assertEquals(Duration.ofDays(730), made.validity());
    assertEquals("https://127.0.0.1:2380", options.advertisedAddresses().peerUrls().getFirst());
    options = server(with(TLS, "--auto-tls"));
    assertTrue(options.clientTls().orElseThrow().selfSigned().isEmpty(), "one is there already");
  }

  @Test
  void theHighestVersionOfTlsIsNotBelowTheLowest() {
    assertRefused(
        "--tls-max-version: must not be lower than --tls-min-version",
        "server",
        "--tls-min-version=TLS1.3",
        "--tls-max-version=TLS1.2");
  }

  @Test
  void aNodeCanBeRestrictedToOneVersionOfTls() {
    var tls = server(with(TLS, "--tls-max-version=TLS1.2")).clientTls().orElseThrow();
    assertEquals(List.of("TLSv1.2"), tls.protocols());
  }

  @Test
  void theOptionsForTokensMeanTheSameAsInEtcd() {
    var login = server("--auth-token-ttl=60").login();
    assertEquals(new LoginSettings(null, Duration.ofMinutes(1), 10), login);
    var jwt = server("--auth-token=jwt,pub-key=/p,priv-key=/k,sign-method=RS256").login().jwt();
    var expected = new JwtSettings("RS256", Path.of("/p"), Path.of("/k"), Duration.ofMinutes(5));
    assertEquals(expected, jwt);
  }

  @Test
  void aWildcardListenerIsFineWithAnAddressToAdvertise() {
    var options = server("--listen-peer=0.0.0.0:2380", "--advertise-peer=http://n1.example:2380");
    assertEquals("http://n1.example:2380", options.advertisedAddresses().peerUrls().getFirst());
  }

  @Test
  void helpAndVersionAreNoErrors() {
    assertEquals(0, parse("server", "--help").exitCode());
    for (var setting : ServerOption.values()) {
      assertTrue(out.toString().contains(setting.option()), setting.option());
    }
    assertEquals(0, parse("server", "--version").exitCode());
    assertTrue(out.toString().contains("kelvin " + Version.KELVIN));
    assertEquals("", err.toString());
  }

  @Test
  void theNodeImplementsAllCommandsExceptThoseOfTheClient() {
    var here = CommandLineParser.KELVIN;
    for (var command : Commands.KELVIN.commands()) {
      boolean ofNode =
          command.isForeign() && !List.of("backup", "migrate", "standby").contains(command.name());
      assertTrue(ofNode == here.command(command.name()).isPresent() || command.isGroup());
      for (var inner : command.commands()) {
        assertEquals(
            inner.isForeign(),
            here.command(command.name()).flatMap(c -> c.command(inner.name())).isPresent());
      }
    }
  }

  @Test
  void completionKnowsTheCommandsOfAllPrograms() {
    assertEquals(0, parse("completion", "bash").exitCode());
    var script = out.toString();
    for (var word :
        List.of(
            "move-leader",
            "keep-alive",
            "--count-only",
            "--log-segment-size",
            "set-aside",
            "--from-cacert",
            "--s3-region")) {
      assertTrue(script.contains(word), word);
    }
    assertFalse(script.contains("train"));
  }

  @Test
  void completionIsForShellsThatItKnows() {
    assertRefused("SHELL must be bash or zsh, got \"fish\"", "completion", "fish");
  }

  @Test
  void aMissingFileIsNamed() {
    var result = parse("server", "--config", "/nowhere/kelvin.properties");
    assertEquals(2, result.exitCode());
    assertTrue(
        err.toString().startsWith("kelvin: --config: cannot read /nowhere/kelvin.properties"));
  }
}
