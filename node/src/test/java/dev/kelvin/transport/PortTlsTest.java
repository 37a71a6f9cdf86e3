package dev.kelvin.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.TestCa;
import dev.kelvin.checker.process.TestCa.Issued;
import dev.kelvin.client.Client;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.Method;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerChannels;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.Handlers;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.check.Limits;
import dev.kelvin.server.etcd.ServerAddresses;
import dev.kelvin.server.etcd.service.ClientPort;
import dev.kelvin.tls.ChannelSecurity;
import dev.kelvin.tls.ClientTls;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The client port as clients meet it, a fake node behind it. */
@Timeout(60)
@Tag("beside-others")
@Tag("slow")
class PortTlsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /** For calls that fail: the client tries them again until then. */
  private static final Duration SHORT = Duration.ofSeconds(1);

  /** How a client of HTTP/2 begins, with settings that change nothing. */
  private static final byte[] HELLO =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

  @TempDir Path dir;
  private TestCa ca;
  private Issued node;

  @BeforeEach
  void found() throws Exception {
    ca = new TestCa(dir, "ca");
    node = ca.issue("node");
  }

  private static final class Port implements AutoCloseable {
    private final ReadPool pool = new ReadPool(1, 16);
    private final BlockingQueue<String> mistakes = new LinkedBlockingQueue<>();
    private final PortTls tls;
    private final ClientPort clientPort;
    private final int number;

    Port(TlsSettings settings) throws IOException {
      tls = PortTls.open(Optional.of(settings), (_, mistake) -> mistakes.add(mistake));
      var fake = new FakeNode();
      var limits = new Limits(1 << 20, 128, 0);
      var requests = Handlers.of(fake, limits, pool);
      var addresses =
          new ServerAddresses(
              List.of(), List.of(), false, () -> new InetSocketAddress("127.0.0.1", 1));
      clientPort = new ClientPort(fake, limits, requests, addresses, tls);
      number = clientPort.number();
    }

    Endpoint endpoint(boolean tls) {
      return new Endpoint("127.0.0.1", number, tls);
    }

    /** Whether the port answers a client. */
    boolean admits(ClientTls client) {
      try (var socket = client.context().getSocketFactory().createSocket("127.0.0.1", number)) {
        socket.getOutputStream().write(HELLO);
        return socket.getInputStream().read() >= 0;
      } catch (IOException e) {
        return false;
      }
    }

    String mistake() throws InterruptedException {
      return String.valueOf(mistakes.poll(10, TimeUnit.SECONDS));
    }

    @Override
    public void close() {
      clientPort.close();
      pool.close();
      tls.close();
    }
  }

  private static void put(Endpoint endpoint, Duration patience, Optional<ClientTls> tls) {
    try (var client = new Client(List.of(endpoint), patience, tls)) {
      client.call(Method.PUT, PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
    }
  }

  private static void refuses(TlsSettings settings, ClientTls client, String reason)
      throws Exception {
    try (var port = new Port(settings)) {
      assertFalse(port.admits(client));
      var mistake = port.mistake();
      assertTrue(mistake.contains(reason), mistake);
    }
  }

  @Test
  void aClientWithoutTlsIsToldWhatIsMissing() throws Exception {
    try (var port = new Port(TestSettings.of(node))) {
      put(port.endpoint(true), PATIENCE, Optional.of(ca.client()));
      var plain = port.endpoint(false);
      var e = assertThrows(NoEndpointException.class, () -> put(plain, SHORT, Optional.empty()));
      assertTrue(e.getMessage().contains("does it need https://?"), e.getMessage());
      assertEquals("does not speak TLS, which this port requires", port.mistake());
    }
  }

  @Test
  void aSilentClientIsDisconnectedAndAnAdmittedOneIsNot() throws Exception {
    try (var port = new Port(TestSettings.of(node));
        var admitted =
            ca.client().context().getSocketFactory().createSocket("127.0.0.1", port.number)) {
      admitted.getOutputStream().write(HELLO);
      try (var silent = new Socket("127.0.0.1", port.number)) {
        silent.setSoTimeout(30_000);
        silent.getInputStream().readAllBytes();
      }
      assertEquals("did not complete the TLS handshake", port.mistake());
      admitted.setSoTimeout(200);
      assertThrows(SocketTimeoutException.class, admitted.getInputStream()::readAllBytes);
      assertTrue(port.mistakes.isEmpty(), port.mistakes::toString);
    }
  }

  @Test
  void aClientCannotSendWithoutEndWhileItsHandshakeWaits() throws Exception {
    var client = ca.client().context().createSSLEngine();
    client.setUseClientMode(true);
    var greeting = ByteBuffer.allocate(1 << 16);
    client.wrap(ByteBuffer.allocate(0), greeting);
    try (var files = new TlsFiles(TestSettings.of(node))) {
      var entry =
          new TlsEntry(files.contexts().tcp(), _ -> false, null, true, null, _ -> {}, (_, _) -> {});
      var channel = new EmbeddedChannel(entry);
      channel.writeInbound(Unpooled.wrappedBuffer(greeting.flip()));
      channel.writeInbound(Unpooled.wrappedBuffer(new byte[100_000]));
      assertTrue(channel.isOpen());
      channel.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
      assertFalse(channel.isOpen());
    }
  }

  @Test
  void aPortWithOptionalTlsServesBoth() throws Exception {
    try (var port = new Port(TestSettings.optional(node))) {
      put(port.endpoint(false), PATIENCE, Optional.empty());
      put(port.endpoint(true), PATIENCE, Optional.of(ca.client()));
      assertTrue(port.mistakes.isEmpty(), port.mistakes::toString);
    }
  }

  @Test
  void aClientIsToldForWhichHostsTheCertificateIs() throws Exception {
    try (var port = new Port(TestSettings.of(node))) {
      var other = new Endpoint("localhost", port.number, true);
      var tls = Optional.of(ca.client());
      var e = assertThrows(NoEndpointException.class, () -> put(other, SHORT, tls));
      assertTrue(
          e.getMessage().contains("the certificate is for node, 127.0.0.1, not for localhost"),
          e.getMessage());
    }
  }

  @Test
  void onlyClientsWithAValidCertificateAreAdmitted() throws Exception {
    var good = ca.issue("good");
    var revoked = ca.issue("revoked");
    var late = ca.issue("late", Duration.ofDays(-1));
    // It has the same name, so that the client shows its certificate.
    var foreign = new TestCa(Files.createDirectory(dir.resolve("foreign")), "ca").issue("foreign");
    var settings = TestSettings.checking(node, ca.file(), ca.revoke(revoked), List.of());
    try (var port = new Port(settings)) {
      assertTrue(port.admits(ca.client(good)));
    }
    refuses(settings, ca.client(), "was refused");
    refuses(settings, ca.client(revoked), "is revoked");
    refuses(settings, ca.client(late), "has expired");
    refuses(settings, ca.client(foreign), "was refused");
  }

  @Test
  void aCertificateCanNeedACertainName() throws Exception {
    var settings = TestSettings.checking(node, ca.file(), ca.revoke(node), List.of("good"));
    try (var port = new Port(settings)) {
      assertTrue(port.admits(ca.client(ca.issue("good"))));
    }
    refuses(settings, ca.client(ca.issue("other")), "is of CN=other, which is not allowed");
  }

  @Test
  void aCertificateCanBeGoodOnlyAtItsOwnAddresses() throws Exception {
    var settings = TestSettings.checkingAddresses(node, ca.file());
    try (var port = new Port(settings)) {
      assertTrue(port.admits(ca.client(ca.issueFor("here", "127.0.0.2", "127.0.0.1"))));
      assertTrue(port.admits(ca.client(ca.issueFor("everywhere"))));
    }
    var elsewhere = ca.client(ca.issueFor("elsewhere", "127.0.0.2", "::1"));
    refuses(settings, elsewhere, "is for 127.0.0.2, 0:0:0:0:0:0:0:1, not for the address");
  }

  /** Two nodes use the newer of their two connections, whoever has opened it. */
  @Test
  void aNodeConnectsToNoOtherWhoseCertificateIsRevoked() throws Exception {
    var settings = TestSettings.checking(ca.issue("own"), ca.file(), ca.revoke(node), List.of());
    try (var port = new Port(TestSettings.of(node));
        var own = PortTls.open(Optional.of(settings), (_, _) -> {})) {
      var address = new PeerAddress("127.0.0.1", port.number, true);
      var channel = new PeerChannels(own).to(address).build();
      try {
        var calls = KVGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
        var request = RangeRequest.getDefaultInstance();
        var e = assertThrows(StatusRuntimeException.class, () -> calls.range(request));
        var reason = ChannelSecurity.reason(e.getStatus());
        assertTrue(reason.contains("is revoked"), reason);
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  void aClientWithACopyOfTheCertificateThatANodeMakesCanCheckIt() throws Exception {
    var settings = TestSettings.selfSigned(dir.resolve("made"));
    try (var port = new Port(settings)) {
      var copy = Optional.of(settings.own().certificate());
      put(port.endpoint(true), PATIENCE, Optional.of(ClientTls.of(copy, Optional.empty())));
      assertFalse(port.admits(ca.client()));
    }
  }
}
