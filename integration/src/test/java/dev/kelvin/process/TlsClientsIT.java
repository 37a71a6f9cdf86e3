package dev.kelvin.process;

import static dev.kelvin.process.LockWorker.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.TestCa;
import dev.kelvin.checker.process.TestCa.Issued;
import dev.kelvin.testing.Tools;
import dev.kelvin.tls.Credential;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** etcd's clients at a node that takes only those with a valid certificate. */
@Tag("beside-others")
@Timeout(180)
@Tag("slow")
class TlsClientsIT {
  @TempDir static Path dir;

  /** What clients show that the node refuses; empty if they show nothing. */
  private static final Map<String, Optional<Issued>> REFUSED = new LinkedHashMap<>();

  private static TestCa ca;
  private static Optional<Issued> application;
  private static NodeProcess node;

  @BeforeAll
  static void startNode() throws Exception {
    ca = new TestCa(Files.createDirectory(dir.resolve("certificates")), "ca");
    var revoked = ca.issue("revoked");
    // Both CAs have the same name. Otherwise, some clients would not show the certificate.
    var other = new TestCa(Files.createDirectory(dir.resolve("others")), "ca");
    REFUSED.put("no certificate", Optional.empty());
    REFUSED.put("one of another CA", Optional.of(other.issue("foreign")));
    REFUSED.put("an expired one", Optional.of(ca.issue("late", Duration.ofDays(-1))));
    REFUSED.put("a revoked one", Optional.of(revoked));
    application = Optional.of(ca.issue("application"));
    var options = new ArrayList<>(ca.serverOptions(ca.issue("node")));
    options.addAll(List.of("--client-crl-file=" + ca.revoke(revoked), "--bootstrap"));
    node = new NodeProcess(dir, "n1");
    node.connectWith(ca.client(application.orElseThrow()));
    node.start(options.toArray(String[]::new)).awaitReady();
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  /** A command of etcdctl, with the certificate that it shows. */
  private static String[] showing(Optional<Issued> shown, String... command) {
    var options = shown.map(ca::clientOptions).orElse(List.of("--cacert=" + ca.file()));
    return Stream.concat(Stream.of(command), options.stream()).toArray(String[]::new);
  }

  private static Client jetcd(Optional<Issued> shown) throws IOException {
    var credential =
        shown.isPresent() ? Credential.read(shown.get().certificate(), shown.get().key()) : null;
    return Client.builder()
        .endpoints("https://" + node.clientAddress())
        .waitForReady(false)
        .sslContext(
            tls -> {
              tls.trustManager(ca.file().toFile());
              if (credential != null) {
                tls.keyManager(credential.key(), credential.chain());
              }
            })
        .build();
  }

  @Test
  void etcdctlPutsGetsWatchesAndLocks() throws Exception {
    Tools.assumeOnPath("etcdctl");
    var etcdctl = new Etcdctl("https://" + node.clientAddress());
    etcdctl.ok(showing(application, "put", "go", "1"));
    assertEquals("go\n1\n", etcdctl.ok(showing(application, "get", "go")));
    try (var watch = etcdctl.start(showing(application, "watch", "go", "--rev=1"));
        var lock = etcdctl.start(showing(application, "lock", "go-lock"))) {
      watch.says("PUT", "go", "1");
      assertTrue(lock.line().startsWith("go-lock/"));
    }
  }

  @Test
  void aPasswordStandsInForAnOptionalCertificateOnlyWhileClientsHaveToLogIn() throws Exception {
    Tools.assumeOnPath("etcdctl");
    var options = new ArrayList<>(ca.serverOptions(ca.issue("optional")));
    options.addAll(
        List.of(
            "--client-cert-optional",
            "--bootstrap",
            "--root-password-file=" + Files.writeString(dir.resolve("password"), "pen")));
    try (var other = new NodeProcess(dir, "n2").start(options.toArray(String[]::new))) {
      other.awaitOutput("ready to serve client requests");
      var etcdctl = new Etcdctl("https://" + other.clientAddress());
      var root = Optional.of(ca.issue("root"));
      etcdctl.ok(showing(Optional.empty(), "put", "k", "v", "--user=root:pen"));
      assertTrue(
          etcdctl.refused(showing(Optional.empty(), "get", "k")).contains("user name is empty"));

      etcdctl.ok(showing(root, "auth", "disable"));
      etcdctl.refused(showing(Optional.empty(), "get", "k", "--command-timeout=2s"));
      assertEquals("k\nv\n", etcdctl.ok(showing(application, "get", "k")));
    }
  }

  @Test
  void etcdctlIsRefusedWithoutAValidCertificate() {
    Tools.assumeOnPath("etcdctl");
    var etcdctl = new Etcdctl("https://" + node.clientAddress());
    REFUSED.forEach(
        (what, shown) -> {
          var said = etcdctl.refused(showing(shown, "get", "go", "--command-timeout=2s"));
          // With etcd, it says the same.
          assertTrue(said.contains("Error: context deadline exceeded"), what + ": " + said);
        });
  }

  /** Go's clients print these as "unknown certificate authority" and "expired certificate". */
  @ParameterizedTest
  @CsvSource({"one of another CA, unknown_ca", "an expired one, certificate_expired"})
  void aClientGetsTheAlertThatEtcdSends(String shown, String alert) throws Exception {
    var sockets = ca.client(REFUSED.get(shown).orElseThrow()).context().getSocketFactory();
    var host = node.place.host();
    int port = node.place.clientPort();
    try (var socket = sockets.createSocket(new BufferedSocket(host, port), host, port, true)) {
      var refusal = assertThrows(SSLException.class, () -> socket.getInputStream().read());
      assertTrue(refusal.getMessage().endsWith("fatal alert: " + alert), refusal.getMessage());
    }
  }

  /**
   * Sends the messages of a handshake together, as Go does. Java sends them one by one, and misses
   * the alert if the server has closed the connection before the last one.
   */
  private static final class BufferedSocket extends Socket {
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();

    BufferedSocket(String host, int port) throws IOException {
      super(host, port);
    }

    @Override
    public OutputStream getOutputStream() {
      return unsent;
    }

    @Override
    public InputStream getInputStream() throws IOException {
      var out = super.getOutputStream();
      return new FilterInputStream(super.getInputStream()) {
        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
          unsent.writeTo(out);
          unsent.reset();
          return super.read(bytes, offset, length);
        }
      };
    }
  }

  @Test
  void jetcdPutsGetsWatchesAndLocks() throws Exception {
    try (var client = jetcd(application)) {
      var key = bytes("java");
      var values = client.getKVClient();
      var put = values.put(key, bytes("1")).get(10, TimeUnit.SECONDS);
      var got = values.get(key).get(10, TimeUnit.SECONDS).getKvs();
      assertEquals(bytes("1"), got.getFirst().getValue());

      var seen = new LinkedBlockingQueue<WatchResponse>();
      var since = WatchOption.builder().withRevision(put.getHeader().getRevision()).build();
      try (var _ = client.getWatchClient().watch(key, since, seen::add)) {
        var event = seen.poll(10, TimeUnit.SECONDS).getEvents().getFirst();
        assertEquals(bytes("1"), event.getKeyValue().getValue());
      }

      long lease = client.getLeaseClient().grant(60).get(10, TimeUnit.SECONDS).getID();
      var lock = client.getLockClient().lock(bytes("java-lock"), lease).get(10, TimeUnit.SECONDS);
      assertTrue(lock.getKey().toString(StandardCharsets.UTF_8).startsWith("java-lock/"));
    }
  }

  @Test
  void jetcdIsRefusedWithoutAValidCertificate() throws Exception {
    for (var refused : REFUSED.entrySet()) {
      try (var client = jetcd(refused.getValue())) {
        var call = client.getKVClient().get(bytes("java"));
        var failure =
            assertThrows(
                ExecutionException.class, () -> call.get(30, TimeUnit.SECONDS), refused.getKey());
        assertEquals(Status.Code.UNAVAILABLE, Status.fromThrowable(failure).getCode());
      }
    }
  }
}
