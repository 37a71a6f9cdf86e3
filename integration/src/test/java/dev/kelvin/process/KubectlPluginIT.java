package dev.kelvin.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.TestCa;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code ctl} and {@code console} with a stand-in for kubectl. One node stands for all pods. It has
 * a user's own certificate, which is valid only for the names of pods.
 */
@Tag("slow")
@Timeout(180)
class KubectlPluginIT {
  private static final String PASSWORD = "pen:cil";
  private static final String KEY = "{\"key\": \"aw==\"}";
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final HttpClient BROWSER =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir static Path shared;
  private static NodeProcess node;
  private static String certificateSecret;

  @TempDir Path dir;

  @BeforeAll
  static void startNode() throws Exception {
    var ca = new TestCa(shared, "ca");
    var names = new GeneralNames(new GeneralName(GeneralName.dNSName, "*.demo-peers.shop.svc"));
    ca.extend(Extension.create(Extension.subjectAlternativeName, false, names));
    var issued = ca.issueFor("node");
    certificateSecret =
        "{data: {ca.crt: '%s', tls.crt: '%s', tls.key: '%s'}}"
            .formatted(
                base64(Files.readString(ca.file())),
                base64(Files.readString(issued.certificate())),
                base64(Files.readString(issued.key())));
    node =
        new NodeProcess(shared, "demo-0")
            .start(
                "--bootstrap",
                "--bcrypt-cost=4",
                "--root-password-file=" + Files.writeString(shared.resolve("password"), PASSWORD),
                "--advertise-client=https://demo-0.demo-peers.shop.svc:2379",
                "--cert-file=" + issued.certificate(),
                "--key-file=" + issued.key(),
                "--trusted-ca-file=" + ca.file(),
                "--tls-optional");
    node.awaitOutput("ready to serve client requests");
  }

  @AfterAll
  static void stopNode() {
    node.close();
    BROWSER.shutdownNow();
  }

  @BeforeEach
  void describeCluster() throws IOException {
    Files.createSymbolicLink(
        dir.resolve("kubectl"), Path.of("../cli/src/test/resources/kubectl").toAbsolutePath());
    describe("shop", "REQUIRED");
    answer("get secret demo-client-tls", "{data: {}}");
    answer("get secret demo-node-tls", certificateSecret);
    answer("get secret own-root", "{data: {password: '%s'}}".formatted(base64(PASSWORD)));
    for (var pod : List.of("demo-0", "demo-1")) {
      answer(
          "port-forward " + pod + " :2379",
          "Forwarding from " + node.clientAddress() + " -> 2379\n");
      answer(
          "port-forward " + pod + " :2381", "Forwarding from " + node.httpAddress() + " -> 2381\n");
    }
  }

  private void describe(String namespace, String tls) throws IOException {
    answer(
        "get kvclusters.kelvin.dev demo",
        "{metadata: {name: demo, namespace: %s}, spec: {tls: {secretName: own}, auth: {rootSecretName: own-root}}}"
            .formatted(namespace));
    answer(
        "get pods",
        "{items: "
            + Stream.of("demo-0", "demo-1")
                .map(
                    pod ->
                        "{metadata: {name: %s, annotations: {'kelvin.dev/tls': '%s'}}, status: {containerStatuses: [{name: kelvin, state: {running: {}}}]}}"
                            .formatted(pod, tls))
                .toList()
            + "}");
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private void answer(String request, String text) throws IOException {
    Files.writeString(dir.resolve(request), text);
  }

  private Process start(String line) throws IOException {
    var builder = NodeProcess.command(List.of(("../bin/kubectl-kelvin " + line).split(" ")));
    builder.environment().put("KUBECTL_PATH", dir.resolve("kubectl").toString());
    return builder.redirectErrorStream(true).start();
  }

  private void run(String line, int exit, String words) throws Exception {
    var process = start(line);
    var said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(exit, process.waitFor(), said);
    assertTrue(said.contains(words), said);
  }

  private List<ProcessHandle> forwards() throws IOException {
    return Files.readAllLines(dir.resolve("forwards")).stream()
        .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
        .toList();
  }

  @Test
  void ctlFindsItsWayAndLeavesNothingBehind() throws Exception {
    run("ctl demo -- put greeting hello --timeout=1m", 0, "OK");
    run(
        "ctl demo -- etcdctl endpoint status --cluster --command-timeout=1m",
        0,
        "demo-0.demo-peers");
    run("ctl demo -- get greeting --user=root:wrong --timeout=1m", 1, "authentication failed");
    answer("port-forward demo-0 :2379.error", "forbidden");
    run("ctl demo --pod demo-0 -- get greeting", 5, "forbidden");
    describe("shop", "");
    run("ctl demo -o json -- get greeting --timeout=1m", 0, base64("hello"));
    assertEquals(List.of(), forwards());
    assertFalse(Files.readString(dir.resolve("calls")).contains(PASSWORD));
  }

  @Test
  void theConsoleDoesNotStartWithAWrongPasswordOrCertificate() throws Exception {
    answer("get secret own-root", "{data: {password: '%s'}}".formatted(base64("wrong")));
    run("console demo", 1, "refuses the password");
    describe("other", "REQUIRED");
    run("console demo", 1, "the certificate is for *.demo-peers.shop.svc");
    assertEquals(List.of(), forwards());
  }

  @Test
  void theConsoleServesOnlyItsUserAndOutlastsItsPod() throws Exception {
    var console = start("console demo");
    try {
      var url =
          URI.create(
              console
                  .inputReader(UTF_8)
                  .lines()
                  .filter(line -> line.startsWith("http://"))
                  .findFirst()
                  .orElseThrow());
      var put = url.resolve("../v3/kv/put");
      assertEquals(403, status(post(url.resolve("/v3/kv/put"), KEY)));
      assertEquals(403, status(post(put, KEY).header("Origin", "http://127.0.0.1:1")));
      assertEquals(403, status(post(put, KEY).header("Sec-Fetch-Site", "cross-site")));
      try (var socket = new Socket(InetAddress.ofLiteral(url.getHost()), url.getPort())) {
        socket
            .getOutputStream()
            .write(
                "GET %s HTTP/1.1\r\nHost: foreign.test\r\n\r\n"
                    .formatted(url.getPath())
                    .getBytes(UTF_8));
        assertEquals("HTTP/1.1 403", new String(socket.getInputStream().readNBytes(12), UTF_8));
      }

      var watch = post(url.resolve("../v3/watch"), "{\"create_request\": " + KEY + "}");
      var oldest = BROWSER.send(watch.build(), BodyHandlers.ofInputStream()).body();
      for (int i = 0; i < 32; i++) {
        BROWSER.send(watch.build(), BodyHandlers.ofInputStream());
      }
      assertThrows(IOException.class, oldest::readAllBytes);
      var events = BROWSER.send(watch.build(), BodyHandlers.ofLines()).body().iterator();
      assertTrue(events.next().contains("created"));
      assertEquals(200, status(post(put, KEY).header("Origin", "http://" + url.getAuthority())));
      assertTrue(events.next().contains("events"));

      // This ends the token.
      assertEquals(
          200,
          status(
              post(
                  url.resolve("../v3/auth/user/changepw"),
                  "{\"name\": \"root\", \"password\": \"" + PASSWORD + "\"}")));
      assertEquals(200, status(post(put, KEY)));

      answer("port-forward demo-0 :2381.error", "not found");
      forwards().forEach(ProcessHandle::destroy);
      assertThrows(UncheckedIOException.class, () -> events.forEachRemaining(_ -> {}));
      assertEquals(200, status(post(put, KEY)));

      var toOtherPod = forwards().getLast();
      console.destroyForcibly();
      node.await("the end of the port-forward", PATIENCE, () -> !toOtherPod.isAlive());
    } finally {
      console.destroyForcibly();
    }
  }

  private static HttpRequest.Builder post(URI url, String body) {
    return HttpRequest.newBuilder(url).POST(BodyPublishers.ofString(body));
  }

  private static int status(HttpRequest.Builder request) throws Exception {
    return BROWSER.send(request.build(), BodyHandlers.discarding()).statusCode();
  }
}
