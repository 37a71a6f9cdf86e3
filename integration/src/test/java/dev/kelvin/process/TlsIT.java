package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.TestCa;
import dev.kelvin.checker.process.TestCa.Issued;
import dev.kelvin.client.Client;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.Method;
import dev.kelvin.proto.etcdserverpb.MemberAddRequest;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import io.grpc.StatusRuntimeException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes whose ports take only clients that have a certificate. */
@Timeout(180)
@Tag("slow")
class TlsIT {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  @TempDir static Path dir;

  private static TestCa ca;
  private static Issued application;
  private static NodeProcess node;
  private static int jsonPort;

  @BeforeAll
  static void startNode() throws Exception {
    ca = new TestCa(Files.createDirectory(dir.resolve("certificates")), "ca");
    application = ca.issue("application");
    jsonPort = FreePorts.take();
    node = new NodeProcess(dir, "n1");
    node.connectWith(ca.client(application));
    node.start(secured("n1", "--bootstrap", "--listen-json", "127.0.0.1:" + jsonPort)).awaitReady();
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  /** Options of a node that has a new certificate for all its ports, and other options. */
  private static String[] secured(String host, String... others)
      throws GeneralSecurityException, IOException {
    return Stream.concat(Stream.of(others), ca.serverOptions(ca.issue(host)).stream())
        .toArray(String[]::new);
  }

  /** A command of {@code kelvin} with the options for a certificate. */
  private static String[] asApplication(String... command) {
    return Stream.concat(Stream.of(command), ca.clientOptions(application).stream())
        .toArray(String[]::new);
  }

  @Test
  void everyPortServesAClientWithACertificate() throws Exception {
    var kelvin = KelvinCommand.of(node);
    assertEquals("OK\n", kelvin.ok(asApplication("put", "a", "1")));
    assertEquals("a\n1\n", kelvin.ok(asApplication("get", "a")));
    var status = kelvin.run(asApplication("admin", "status", "--node", node.peerAddress()));
    assertTrue(status.out().contains("VOTER"), status.err());
    assertEquals("1", Kv.read(node, "a"));
    assertEquals("1", node.get("/v1/kv/a").body());
  }

  /** The client ends its side as Go's {@code CloseWrite} does, and leaves TCP open. */
  @Test
  void aClientOfATcpPortThatEndsItsSideGetsItsAnswerAndTheEnd() throws Exception {
    Kv.put(node, "json", "1");
    var sockets = ca.client(application).context().getSocketFactory();
    try (var connection = new Socket("127.0.0.1", jsonPort);
        var socket = sockets.createSocket(connection, "127.0.0.1", jsonPort, false);
        var answers =
            new BufferedReader(
                new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))) {
      var request = "{\"op\":\"get\",\"key\":\"json\"}\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      socket.shutdownOutput();
      var answer = answers.readLine();
      assertTrue(answer.contains("\"value\":\"1\""), answer);
      assertNull(answers.readLine());
    }
  }

  @Test
  void aClientWithoutACertificateSeesOnlyHealthAndMetrics() throws Exception {
    var get = KelvinCommand.of(node).run("get", "a", "--cacert=" + ca.file());
    assertEquals(5, get.exit(), get.err());
    node.await("a line", LIMIT, () -> node.output().contains("was refused: "));
    try (var http = HttpClient.newBuilder().sslContext(ca.client().context()).build()) {
      for (var scheme : List.of("https://", "http://")) {
        var port = scheme + node.httpAddress();
        assertEquals(200, status(http, port + "/readyz"));
        assertEquals(200, status(http, port + "/metrics"));
        assertEquals(200, status(http, port + "/metrics/jvm"));
        assertEquals(403, status(http, port + "/v1/kv/a"));
      }
    }
  }

  private static int status(HttpClient http, String url) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(url)).build();
    return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  @Test
  void peopleAndNodesWithoutTlsAreToldWhatIsMissing() throws Exception {
    var admin = KelvinCommand.of(node).run("admin", "status", "--node", node.peerAddress());
    assertTrue(admin.err().contains("does it need https://?"), admin.err());
    try (var other = new NodeProcess(dir, "plain").start("--join", node.peerAddress())) {
      other.await("a hint", LIMIT, () -> other.output().contains("is --peer-cert-file missing?"));
    }
  }

  @Test
  void anAdminCommandToAnotherPortNamesTheRightOne() throws Exception {
    for (var address : List.of(node.clientAddress(), node.httpAddress())) {
      var admin = KelvinCommand.of(node).run(asApplication("admin", "status", "--node", address));
      assertTrue(admin.err().contains("is this the peer port"), admin.err());
    }
  }

  /** The client offers HTTP/2, too, as curl and Prometheus do. */
  @Test
  void theClientPortAnswersRequestsForTheHttpPort() throws Exception {
    Kv.put(node, "http", "1");
    var tls = ca.client(application).context();
    try (var http = HttpClient.newBuilder().sslContext(tls).build()) {
      var port = "https://" + node.clientAddress();
      assertEquals(200, status(http, port + "/readyz"));
      assertEquals(200, status(http, port + "/v1/kv/http"));
    }
  }

  @Test
  void aRenewedCertificateDropsNoConnection() throws Exception {
    var tls = Optional.of(ca.client(application));
    var endpoint = Endpoint.parse(node.clientAddress(), true);
    var key = ByteString.copyFromUtf8("renewed");
    var request =
        WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(key));
    try (var client = new Client(List.of(endpoint), Client.PATIENCE, tls);
        var watch = client.open(Method.WATCH, request.build(), false)) {
      assertTrue(watch.next().getCreated());
      var old = certificate();
      ca.issue("n1");
      // Each of the two options for certificates has this file.
      node.await("both ports", LIMIT, () -> node.output().split("new certificate").length == 3);
      assertNotEquals(old, certificate());
      Kv.put(node, "renewed", "1");
      assertEquals(key, watch.next().getEvents(0).getKv().getKey());
    }
  }

  /** The certificate that the node shows to a new client. */
  private static Certificate certificate() throws IOException {
    var sockets = ca.client(application).context().getSocketFactory();
    var place = node.place;
    try (var socket = (SSLSocket) sockets.createSocket(place.host(), place.clientPort())) {
      return socket.getSession().getPeerCertificates()[0];
    }
  }

  @Test
  void aClusterChangesToTlsAndNoRequestFails() throws Exception {
    try (var cluster = LocalCluster.start(dir.resolve("cluster"))) {
      restartUnderLoad(cluster, "--tls-optional");
      for (var member : cluster.nodes) {
        member.connectWith(ca.client(application));
      }
      restartUnderLoad(cluster);
      var first = cluster.nodes.getFirst();
      first.await("URLs with TLS", LIMIT, () -> allUrlsHaveTls(first));
      var again =
          MemberAddRequest.newBuilder()
              .addPeerURLs("http://" + first.peerAddress())
              .setIsLearner(true)
              .build();
      var refusal =
          assertThrows(StatusRuntimeException.class, () -> first.members().memberAdd(again));
      assertTrue(refusal.getMessage().contains("Peer URLs already exists"), refusal.getMessage());
    }
  }

  private static boolean allUrlsHaveTls(NodeProcess member) {
    var answer = member.members().memberList(MemberListRequest.getDefaultInstance());
    return answer.getMembersList().stream().allMatch(m -> m.getPeerURLs(0).startsWith("https://"));
  }

  private static void restartUnderLoad(LocalCluster cluster, String... options) throws Exception {
    try (var writers = new Writers(cluster.nodes, 4)) {
      for (var member : cluster.nodes) {
        member.stop();
        member.start(secured("member-" + member.name, options)).awaitReady();
      }
      writers.stop();
      assertEquals(0, writers.failedRequests.get());
      assertEquals(List.of(), writers.missing(cluster.leader()));
    }
  }
}
