package dev.kelvin.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kelvin.auth.AuthState;
import dev.kelvin.membership.NodeState;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.FakeNode;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import jakarta.inject.Inject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * The application with its ports open, and clients of these ports. The servers use a {@link
 * FakeNode}. All subclasses in a JVM share one start of the application.
 */
public abstract class ServerTestBase {
  private final HttpClient http;
  @Inject Node node;
  FakeNode fake;
  public ManagedChannel channel;

  /** The HTTP client asks for HTTP/2. */
  public ServerTestBase() {
    this(HttpClient.Version.HTTP_2);
  }

  ServerTestBase(HttpClient.Version version) {
    http = HttpClient.newBuilder().version(version).build();
  }

  @BeforeEach
  void resetNodeAndConnect() {
    fake = (FakeNode) node;
    fake.state = NodeState.VOTER;
    fake.replica.leader = FakeNode.MEMBER;
    fake.silence = 0;
    fake.caughtUpAgo = 0;
    fake.store.compactRevision = 0;
    fake.replica.failure = null;
    fake.replica.store = fake.store::apply;
    fake.store.auth = AuthState.NONE;
    fake.store.cold = false;
    fake.store.broken = false;
    channel = NettyChannelBuilder.forAddress("localhost", grpcPort()).usePlaintext().build();
  }

  @AfterEach
  void disconnect() {
    channel.shutdownNow();
    http.shutdownNow();
  }

  static int grpcPort() {
    return ConfigProvider.getConfig().getValue("quarkus.grpc.server.test-port", Integer.class);
  }

  static int httpPort() {
    return ConfigProvider.getConfig().getValue("quarkus.http.test-port", Integer.class);
  }

  /** A channel whose calls fail when there is no leader. */
  Channel requiringLeader() {
    var headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  static void assertRefused(Status.Code code, String text, Runnable call) {
    var refusal = assertThrows(StatusRuntimeException.class, call::run);
    assertEquals(code, refusal.getStatus().getCode());
    assertEquals(text, refusal.getStatus().getDescription());
  }

  HttpResponse<byte[]> send(String method, String path, BodyPublisher body, String... headers)
      throws Exception {
    var uri = URI.create("http://localhost:" + httpPort() + path);
    var request = HttpRequest.newBuilder(uri).method(method, body).timeout(Duration.ofSeconds(10));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return http.send(request.build(), BodyHandlers.ofByteArray());
  }

  public HttpResponse<byte[]> send(String method, String path, String... headers) throws Exception {
    return send(method, path, BodyPublishers.noBody(), headers);
  }

  public static String text(HttpResponse<byte[]> response) {
    return new String(response.body(), StandardCharsets.UTF_8);
  }
}
