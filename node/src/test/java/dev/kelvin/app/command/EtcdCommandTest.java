package dev.kelvin.app.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.app.options.Address;
import dev.kelvin.app.options.LogFormat;
import dev.kelvin.app.options.LogTarget;
import dev.kelvin.app.options.Options;
import dev.kelvin.config.MembershipRules;
import dev.kelvin.datadir.DataDirectory;
import dev.kelvin.datadir.Identity;
import dev.kelvin.server.EtcdVersion;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final Map<String, String> environment = new HashMap<>();
  @TempDir Path directory;

  private ParsedCommandLine parse(String... flags) {
    var args = Stream.concat(Stream.of("etcd"), Stream.of(flags)).toArray(String[]::new);
    return CommandLineParser.parse(
        args, new Console(environment, new PrintWriter(out, true), new PrintWriter(err, true)));
  }

  /** Parses flags that are separated by spaces. */
  private Options options(String flags) {
    var parsed = parse(flags.isEmpty() ? new String[0] : flags.split(" "));
    assertEquals("", err.toString());
    return parsed.options().orElseThrow();
  }

  private String file(String text) throws Exception {
    return Files.writeString(directory.resolve("etcd.yml"), text).toString();
  }

  @Test
  void withoutFlagsANodeIsAClusterOfItsOwnLikeEtcd() {
    var options = options("");
    assertEquals("default", options.name());
    assertEquals(Path.of("default.etcd").toAbsolutePath(), options.dataDir());
    assertTrue(options.singleNode());
    assertTrue(options.exitWhenRemoved());
    assertEquals(new Address("127.0.0.1", 2379), options.listenAddresses().client());
    assertEquals(new Address("127.0.0.1", 2380), options.listenAddresses().peer());
    assertEquals(new Address("127.0.0.1", 0), options.listenAddresses().http());
    assertEquals("http://localhost:2379", options.advertisedAddresses().clientUrls().getFirst());
    assertEquals(LogFormat.ETCD, options.logFormat());
    assertTrue(options.logTarget().stderr());
    assertEquals("", parse().warning());
  }

  @ParameterizedTest
  @ValueSource(strings = {"--name n1", "--name=n1", "-name n1", "-name=n1", "--name x --name n1"})
  void aFlagIsSpelledInManyWaysAndTheLastOneCounts(String flags) {
    assertEquals("n1", options(flags).name());
  }

  /** The members of a compose file. Only the name and the own address differ between them. */
  @ParameterizedTest
  @CsvSource({"a, ''", "b, 'a:2380,c:2380'", "c, 'a:2380,b:2380'"})
  void aNewClusterIsFoundedByOneOfItsNodes(String name, String joined) {
    var flags =
        "--name %1$s --initial-advertise-peer-urls http://%1$s:2380 --listen-peer-urls"
            + " http://0.0.0.0:2380 --listen-client-urls http://0.0.0.0:2379"
            + " --advertise-client-urls http://%1$s:2379 --initial-cluster-token t"
            + " --initial-cluster a=http://a:2380,b=http://b:2380,c=http://c:2380"
            + " --initial-cluster-state new";
    var options = options(flags.formatted(name));
    assertEquals(joined, String.join(",", texts(options.join())));
    assertEquals(name.equals("a") ? 2 : 0, options.initialMembers().size());
    assertEquals("http://" + name + ":2380", options.advertisedAddresses().peerUrls().getFirst());
    assertEquals("http://" + name + ":2379", options.advertisedAddresses().clientUrls().getFirst());
  }

  private static List<String> texts(List<Address> addresses) {
    return addresses.stream().map(Address::toString).toList();
  }

  @Test
  void aNodeOfAnExistingClusterJoinsTheOthers() {
    var options =
        options(
            "--name b --initial-cluster a=http://a:1,b=http://b:2"
                + " --initial-cluster-state=existing");
    assertEquals(List.of("a:1"), texts(options.join()));
    assertFalse(options.singleNode());
    assertEquals("http://b:2", options.advertisedAddresses().peerUrls().getFirst());
  }

  /** Clients ask the members for their addresses, so 0.0.0.0 would lead them to themselves. */
  @ParameterizedTest
  @CsvSource({
    "--listen-client-urls=http://0.0.0.0:2379, http://localhost:2379",
    "--listen-client-urls=http://0.0.0.0:1 --initial-advertise-peer-urls=http://n1:2380,"
        + " http://n1:1",
    "--advertise-client-urls=http://0.0.0.0:1 --initial-advertise-peer-urls=http://n1:2380,"
        + " http://n1:1",
    "--listen-client-urls=http://10.0.0.1:1, http://10.0.0.1:1"
  })
  void clientsAreToldAnAddressThatTheyCanReach(String flags, String url) {
    assertEquals(url, options(flags).advertisedAddresses().clientUrls().getFirst());
  }

  @Test
  void severalUrlsAndPortsThatTheSystemChoosesWork() {
    var addresses =
        options(
                "--listen-client-urls=http://127.0.0.1:1,http://10.0.0.1:1"
                    + " --listen-peer-urls=http://localhost:0"
                    + " --listen-metrics-urls=http://127.0.0.1:2381")
            .listenAddresses();
    assertEquals(List.of("127.0.0.1:1", "10.0.0.1:1"), texts(addresses.clients()));
    assertEquals(0, addresses.peer().port());
    assertEquals(2381, addresses.http().port());
  }

  @ParameterizedTest
  @CsvSource({
    "'', false",
    "--listen-metrics-urls=http://0.0.0.0:2381, true",
    "--listen-client-http-urls=http://0.0.0.0:2381, false"
  })
  void aPortForMetricsOffersNoKeys(String flags, boolean expected) {
    assertEquals(expected, options(flags).httpMetricsOnly());
  }

  @ParameterizedTest
  @CsvSource({"'', true", "--enable-grpc-gateway, true", "--enable-grpc-gateway=false, false"})
  void theJsonGatewayCanBeSwitchedOff(String flags, boolean expected) {
    assertEquals(expected, options(flags).grpcGateway());
  }

  @ParameterizedTest
  @CsvSource({"1, true", "True, true", "0, false", "F, false"})
  void aFlagAndAVariableCanSayYesAndNoInEtcdsWords(String word, boolean expected) {
    assertEquals(expected, options("--enable-grpc-gateway=" + word).grpcGateway());
    environment.put("ETCD_FORCE_NEW_CLUSTER", "0");
    environment.put("ETCD_ENABLE_GRPC_GATEWAY", word);
    assertEquals(expected, options("").grpcGateway());
  }

  @Test
  void aNodeOfItsOwnCanBeFoundedFromASnapshot() throws Exception {
    environment.put("KELVIN_FROM_SNAPSHOT", file(""));
    environment.put("KELVIN_BOOTSTRAP", "true");
    var options = options("");
    assertTrue(options.bootstrap());
    assertTrue(options.restoration().isPresent());
  }

  @Test
  void numbersHaveEtcdsUnits() {
    var options =
        options(
            "--heartbeat-interval=50 --election-timeout=500 --quota-backend-bytes=8589934592"
                + " --max-request-bytes=2097152 --max-txn-ops=1000 --auto-compaction-retention=1"
                + " --experimental-watch-progress-notify-interval=1m30s");
    assertEquals(50, options.replication().heartbeatInterval().toMillis());
    assertEquals(500, options.replication().electionTimeout().toMillis());
    assertEquals(8L << 30, options.limits().quotaBytes());
    assertEquals(2 << 20, options.limits().maxRequestBytes());
    assertEquals(1000, options.limits().maxTxnOps());
    assertEquals(3_600_000, options.autoCompaction().retention());
    assertEquals(90, options.watchProgressInterval().toSeconds());
  }

  @Test
  void theLogCanBeText() {
    var options = options("--log-format=console --log-outputs=stdout --log-level=panic");
    assertEquals(LogFormat.TEXT, options.logFormat());
    assertFalse(options.logTarget().stderr());
    assertEquals("error", options.logLevel());
  }

  @Test
  void theEnvironmentCountsWhereTheCommandLineIsSilent() {
    environment.put("ETCD_NAME", "environment");
    environment.put("ETCD_MAX_TXN_OPS", "7");
    environment.put("ETCD_DATA_DIR", "");
    environment.put("ETCD_CLIENT_CERT_AUTH", "true");
    environment.put("ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL", "5s");
    environment.put("KELVIN_DISK_RESERVE", "1MiB");
    var options = options("--name line --client-cert-auth=false");
    assertEquals("line", options.name());
    assertEquals(7, options.limits().maxTxnOps());
    assertTrue(options.dataDir().endsWith("line.etcd"));
    assertEquals(5, options.watchProgressInterval().toSeconds());
    assertEquals(1 << 20, options.storage().reserve().baseBytes());
  }

  @Test
  void allThatHasNoEffectIsNamedWithWhatHappensInstead() {
    environment.put("ETCD_PORT_2379_TCP_ADDR", "10.0.0.1");
    environment.put("ETCD_SNAPSHOT_COUNT", "10000");
    environment.put("ETCD_NMAE", "n1");
    var parsed =
        parse("--max-wals=5", "--pre-vote=false", "--logger=zap", "--quota-backend-bytes=0");
    assertLinesMatch(
        Stream.of(
            "--quota-backend-bytes: 0 means no quota.*",
            "without effect on Kelvin: --max-wals, ETCD_SNAPSHOT_COUNT. The Raft log is cut .*",
            "without effect on Kelvin: --pre-vote. Elections always have a pre-vote.*",
            "without effect on Kelvin: ETCD_NMAE. etcd 3.7 has no such setting either"),
        parsed.warning().lines());
  }

  private String member() {
    var data = directory.resolve("member-data");
    try (var opened = DataDirectory.open(data)) {
      opened.save(Identity.founder(1, 2, 3));
    }
    return "--data-dir=" + data;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--initial-cluster=renamed=http://a:1,b=http://b:1",
        "--initial-cluster=nonsense",
        "--initial-cluster-state=old",
        "--discovery=https://a/token",
        "--discovery-endpoints=http://a:1",
        "--initial-advertise-peer-urls=http://:2380"
      })
  void aFlagForTheFirstStartStopsOnlyANewNode(String flag) {
    var name = flag.substring(0, flag.indexOf('='));
    var parsed = parse(member(), flag);
    assertTrue(parsed.options().orElseThrow().advertisedAddresses().keepPeerUrls());
    assertLinesMatch(Stream.of(name + ": .* and ignores that"), parsed.warning().lines());
    assertRefused(name, flag);
  }

  @ParameterizedTest
  @CsvSource({
    "new, 127.0.0.1:1, localhost:1",
    "existing, 127.0.0.1:1, localhost:1",
    "new, 127.0.0.1:2, 127.0.0.1:2",
    "new, 10.0.0.1:1, 10.0.0.1:1"
  })
  void aNewMemberGetsTheHostNameThatLeadsToIt(String state, String own, String advertised) {
    var flags =
        "--name=a --initial-cluster=a=http://localhost:1,b=http://localhost:3"
            + " --initial-cluster-state=%s --initial-advertise-peer-urls=http://%s";
    assertEquals(
        List.of("http://" + advertised),
        options(flags.formatted(state, own)).advertisedAddresses().peerUrls());
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n"})
  void aConfigurationFileReplacesFlagsAndEnvironment(String lineEnd) throws Exception {
    environment.put("ETCD_NAME", "environment");
    var text =
        """
        \ufeff# As in etcd's sample.
        name: 'file'
        data-dir:
        heartbeat-interval: 50
        listen-client-urls: http://127.0.0.1:1, http://10.0.0.1:1
        watch-progress-notify-interval: 60000000000
        auto-compaction-retention: "1"
        force-new-cluster: false
        proxy: 'off'
        discovery:
        client-transport-security:
          cert-file:
          client-cert-auth: false
        cipher-suites: [A, B]
        log-outputs: [stderr]
        """;
    var path = file(text.replace("\n", lineEnd));
    var options = options("--config-file=" + path + " --name line");
    assertEquals("file", options.name());
    assertEquals(50, options.replication().heartbeatInterval().toMillis());
    assertEquals(2, options.listenAddresses().clients().size());
    assertEquals(60, options.watchProgressInterval().toSeconds());
    assertEquals(3_600_000, options.autoCompaction().retention());
    environment.put("ETCD_CONFIG_FILE", path);
    var parsed = parse("--name=line");
    assertEquals("file", parsed.options().orElseThrow().name());
    assertTrue(
        parsed.warning().startsWith("without effect on Kelvin: --name, ETCD_NAME. The conf"));
  }

  @Test
  void aConfigurationFileCanBeJson() throws Exception {
    var json = "{\"name\": \"x\", \"quota-backend-bytes\": 8.589934592e+09}";
    var options = options("--config-file=" + file(json));
    assertEquals("x", options.name());
    assertEquals(8L << 30, options.limits().quotaBytes());
  }

  private void assertRefused(String message, String... flags) {
    err.getBuffer().setLength(0);
    var parsed = parse(flags);
    assertEquals(2, parsed.exitCode());
    var said = err.toString().strip();
    assertTrue(said.startsWith("kelvin: " + message), said);
    assertFalse(said.contains("\n"), said);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--client-cert-auth= | --client-cert-auth: must be true or false",
        "--nme=x | unknown option --nme, did you mean --name?",
        "--cert-file=x | --cert-file: needs --key-file",
        "--client-cert-auth | --client-cert-auth: needs --trusted-ca-file",
        "--peer-crl-file=x | --peer-crl-file: needs --peer-trusted-ca-file",
        "--listen-client-urls=a | --listen-client-urls: must be HOST:PORT",
        "--discovery-token=x | --discovery-token: there is no discovery service here",
        "--discovery-srv=x | --discovery-srv: needs --initial-advertise-peer-urls",
        "--auth-token=jwt | --auth-token: sign-method must be one of",
        "--listen-client-urls=unixs:///a | --listen-client-urls: unixs:// needs --cert-file",
        "--listen-client-urls=unix:// | --listen-client-urls: must name a file",
        "--listen-peer-urls=unix:///a | --listen-peer-urls: must be HOST:PORT",
        "--initial-cluster=a=http://a:1 | --initial-cluster: must contain this node, as"
            + " default=URL",
        "--initial-cluster-state=old | --initial-cluster-state: must be new or existing",
        "--log-format=xml | --log-format: must be json or console",
        "--corrupt-check-time=5ms | --corrupt-check-time: must be 0, or at least 1s",
        "--max-request-bytes=9 | --max-request-bytes: must be from 1KiB to 15MiB"
      })
  void whatCannotBeHadIsRefusedInOneLine(String flag, String message) {
    assertRefused(message, flag);
  }

  /** The flags of kubeadm, for a machine of a control plane. */
  @Test
  void aNodeOfAControlPlaneHasTls() {
    environment.put("ETCD_PEER_CLIENT_CERT_AUTH", "True");
    var options =
        options(
            "--advertise-client-urls=https://10.0.0.1:2379 --cert-file=/pki/server.crt"
                + " --client-cert-auth=true --initial-advertise-peer-urls=https://10.0.0.1:2380"
                + " --initial-cluster=cp1=https://10.0.0.1:2380 --key-file=/pki/server.key"
                + " --listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379"
                + " --listen-metrics-urls=http://127.0.0.1:2381"
                + " --listen-peer-urls=https://10.0.0.1:2380 --name=cp1"
                + " --peer-cert-file=/pki/peer.crt --peer-key-file=/pki/peer.key"
                + " --peer-trusted-ca-file=/pki/ca.crt --trusted-ca-file=/pki/ca.crt");
    var clients = options.clientTls().orElseThrow();
    assertEquals(Path.of("/pki/server.crt"), clients.own().certificate());
    assertEquals(Path.of("/pki/ca.crt"), clients.clients().trustedCa().orElseThrow());
    assertEquals(Path.of("/pki/peer.key"), options.peerTls().orElseThrow().own().key());
    assertEquals("https://10.0.0.1:2379", options.advertisedAddresses().clientUrls().getFirst());
    assertEquals("https://10.0.0.1:2380", options.advertisedAddresses().peerUrls().getFirst());
    assertEquals(
        List.of("127.0.0.1:2379", "10.0.0.1:2379"), texts(options.listenAddresses().clients()));
  }

  @Test
  void aNodeWithCertificatesAnnouncesHttpsWithoutAnyUrl() {
    var options = options("--cert-file=c --key-file=k --peer-cert-file=c --peer-key-file=k");
    assertEquals("https://localhost:2379", options.advertisedAddresses().clientUrls().getFirst());
    assertEquals("https://localhost:2380", options.advertisedAddresses().peerUrls().getFirst());
  }

  @ParameterizedTest
  @CsvSource({
    "--listen-client-urls=https://a:1, --cert-file",
    "--listen-metrics-urls=https://a:1, --cert-file",
    "--listen-peer-urls=https://a:1, --peer-cert-file",
    "--initial-advertise-peer-urls=https://a:1, --peer-cert-file",
    "--initial-cluster=default=https://a:1, --peer-cert-file",
    "'--initial-cluster=default=https://a:1,b=https://b:1 --initial-cluster-state=existing',"
        + " --peer-cert-file"
  })
  void aUrlWithTlsNeedsACertificate(String flags, String certificate) {
    var flag = flags.substring(0, flags.indexOf('='));
    assertRefused(flag + ": https:// needs " + certificate, flags.split(" "));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--listen-client-urls=http://a:1,http://b:1",
        "--advertise-client-urls=http://a:1",
        "--listen-peer-urls=http://a:1",
        "--initial-advertise-peer-urls=http://a:1",
        "--initial-cluster=default=http://a:1"
      })
  void aUrlWithoutTlsContradictsACertificate(String flag) {
    environment.put("KELVIN_ALLOW_HTTP_URLS", "false");
    var name = flag.substring(0, flag.indexOf('='));
    var certificate = name.contains("client-urls") ? "--cert-file" : "--peer-cert-file";
    assertRefused(
        name + ": must have https:// in place of http://, because of " + certificate,
        flag,
        "--cert-file=c",
        "--key-file=k",
        "--peer-cert-file=c",
        "--peer-key-file=k");
  }

  @Test
  void certificatesForPeersCanComeBeforeTheirUrlsAndOpenNoOtherPort() {
    var options =
        options(
            "--cert-file=c --key-file=k --peer-cert-file=c --peer-key-file=k"
                + " --listen-peer-urls=http://a:2 --initial-advertise-peer-urls=http://a:2");
    assertEquals(List.of("http://a:2"), options.advertisedAddresses().peerUrls());
    assertTrue(options.peerTls().orElseThrow().optional());
    assertFalse(options.clientTls().orElseThrow().optional());
  }

  @Test
  void originsAreReadAsBrowsersSendThemAndNamesOfHostsInviteNobody() {
    assertEquals(
        Set.of("https://a", "http://b:443"),
        options("--cors=https://A:443/,http://b:443").browsers().origins());
    assertEquals(Set.of(), options("--cors=example.org").browsers().origins());
  }

  @Test
  void theLogCanGoToAFileThatIsRotated() {
    var target =
        options(
                "--log-outputs=default,etcd.log --enable-log-rotation"
                    + " --log-rotation-config-json={\"maxsize\":0,\"maxbackups\":3,\"compress\":true}")
            .logTarget();
    var files = List.of(Path.of("etcd.log").toAbsolutePath());
    assertEquals(
        new LogTarget(List.of("stderr"), files, new LogTarget.Rotation(100 << 20, 3, 0)), target);
    assertRefused(
        "--log-rotation-config-json: must be like {",
        "--enable-log-rotation",
        "--log-rotation-config-json={\"maxsize\":1,");
  }

  @Test
  void limitsOfConnectionsAndMembersAreTaken() {
    environment.put("ETCD_GRPC_KEEPALIVE_MIN_TIME", "1s");
    environment.put("ETCD_EXPERIMENTAL_MAX_LEARNERS", "2");
    var options =
        options(
            "--grpc-keepalive-timeout=-1s --max-concurrent-streams=4294967295"
                + " --strict-reconfig-check=false");
    assertEquals(1, options.connections().minPingInterval().toSeconds());
    assertTrue(options.connections().pingInterval().isZero());
    assertEquals(Integer.MAX_VALUE, options.connections().maxStreams());
    assertEquals(new MembershipRules(2, false), options.replication().membership());
  }

  @Test
  void whileTlsIsOptionalUrlsCanHaveEitherScheme() {
    environment.put("KELVIN_TLS_OPTIONAL", "true");
    var options =
        options("--cert-file=c --key-file=k --listen-client-urls=http://a:1,https://127.0.0.1:1");
    assertEquals("http://a:1", options.advertisedAddresses().clientUrls().getFirst());
  }

  @Test
  void urlsForMetricsStayApartFromThoseForKeys() {
    var addresses =
        options("--listen-client-http-urls=http://a:1,http://b:1 --listen-metrics-urls=http://a:2")
            .listenAddresses();
    assertEquals("[a:1, b:1] [a:2]", addresses.allHttp() + " " + addresses.metrics());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name: [",
        "- a",
        "peer-transport-security: {cert-file: x}",
        "client-transport-security: {allowed-cn: x}"
      })
  void aBadConfigurationFileIsRefusedByName(String text) throws Exception {
    var file = file(text);
    assertRefused(file, "--config-file", file);
  }

  @Test
  void aNodeCanMakeItsCertificates() {
    environment.put("ETCD_PEER_AUTO_TLS", "True");
    var options = options("--auto-tls --listen-client-urls=https://127.0.0.1:1 --name=n1");
    assertTrue(options.peerTls().orElseThrow().selfSigned().isPresent());
    var made = options.clientTls().orElseThrow().own().certificate();
    assertTrue(made.endsWith("n1.etcd/fixtures/client/cert.pem"), made::toString);
    assertEquals("https://127.0.0.1:1", options.advertisedAddresses().clientUrls().getFirst());
  }

  /** Of the peer port, people and operators are clients, too. */
  @ParameterizedTest
  @CsvSource({
    "'', false",
    "--peer-skip-client-san-verification, false",
    "--peer-skip-client-san-verification=false, true",
    "--experimental-peer-skip-client-san-verification=false, true"
  })
  void theAddressesOfMembersAreCheckedOnRequest(String flag, boolean expected) {
    var flags = "--peer-cert-file=c --peer-key-file=k --peer-trusted-ca-file=a " + flag;
    assertEquals(expected, options(flags.strip()).peerTls().orElseThrow().clients().sameAddress());
  }

  @Test
  void valuesThatEtcdHasByItselfAreNeverRefused() {
    environment.put("ETCD_PEER_AUTO_TLS", "False");
    var options = options("--auth-token=simple --auto-tls=false --host-whitelist=* --name=n1");
    assertEquals("n1", options.name());
  }

  @ParameterizedTest
  @ValueSource(strings = {"--auth-token-ttl=0", "--bcrypt-cost=0", "--bcrypt-cost=32"})
  void optionsForLoginsThatAreOutOfRangeHaveEtcdsDefaults(String flag) {
    assertEquals(options("").login(), options(flag).login());
  }

  @Test
  void theVersionIsTheOneWhoseApiIsServed() {
    assertEquals(0, parse("--version").exitCode());
    assertTrue(out.toString().startsWith("etcd Version: " + EtcdVersion.SERVER + "\n"));
  }

  @Test
  void helpListsOnlyFlagsWithAnEffect() {
    assertEquals(0, parse("--help").exitCode());
    assertTrue(out.toString().contains("--listen-client-urls URL,..."), out.toString());
    assertFalse(out.toString().contains("--snapshot-count"), out.toString());
  }

  @ParameterizedTest
  @CsvSource({"yes, true", "On, true", "Y, true", "NO, false", "off, false", "~, false"})
  void aFileHasTheBooleansOfYaml11(String word, boolean expected) throws Exception {
    var text = "name: 'no'\nforce-new-cluster: %1$s\npeer-transport-security:\n  auto-tls: %1$s";
    var options = options("--config-file=" + file(text.formatted(word)));
    assertEquals("no", options.name());
    assertEquals(expected, options.forceNewCluster());
    assertEquals(expected, options.peerTls().isPresent());
  }

  @Test
  void aNumberThatOnlyEtcdTakesIsReplacedWithAWarning() {
    var parsed =
        parse("--max-request-bytes=33554432", "--heartbeat-interval=125", "--election-timeout=625");
    var options = parsed.options().orElseThrow();
    assertEquals(15 << 20, options.limits().maxRequestBytes());
    assertEquals(120, options.replication().heartbeatInterval().toMillis());
    assertEquals(630, options.replication().electionTimeout().toMillis());
    assertTrue(
        parsed
            .warning()
            .endsWith("--max-request-bytes: Kelvin cannot use 33554432, and uses 15728640"));
  }

  @Test
  void allUrlsThatOthersCanUseAreAdvertised() {
    var urls =
        options(
                "--advertise-client-urls=http://127.0.0.1:1,http://0.0.0.0:1,https://a:1"
                    + " --initial-advertise-peer-urls=http://a:2,http://localhost:2,http://b:2")
            .advertisedAddresses();
    assertEquals(List.of("http://127.0.0.1:1", "https://a:1"), urls.clientUrls());
    assertEquals(List.of("http://a:2", "http://b:2"), urls.peerUrls());
  }

  @Test
  void aNodeWithOnlyASocketOffersNoKeysOnAPort() {
    var options = options("--listen-client-urls=unix://localhost:1");
    assertEquals(List.of(), options.listenAddresses().clients());
    assertTrue(options.httpMetricsOnly());
    assertEquals(List.of("unix://localhost:1"), options.advertisedAddresses().clientUrls());
  }
}
