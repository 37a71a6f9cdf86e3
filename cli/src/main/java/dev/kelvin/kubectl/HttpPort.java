package dev.kelvin.kubectl;

import dev.kelvin.tls.ClientTls;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.NullMarked;

/** The HTTP port of one pod, through a port-forward. Thread-safe. */
@NullMarked
final class HttpPort implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final PortForward forward;
  private final HttpClient client;
  private final String scheme;

  /**
   * @param host the name that the pod's certificate must have
   */
  HttpPort(Kubectl kubectl, Pod pod, Optional<ClientTls> tls, String host) {
    forward = PortForward.start(kubectl, pod.name(), Pod.HTTP_PORT);
    var builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(PATIENCE);
    if (tls.isPresent()) {
      var parameters = new SSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(host)));
      builder.sslContext(tls.get().context()).sslParameters(parameters);
    }
    client = builder.build();
    scheme = tls.isPresent() ? "https://" : "http://";
  }

  /** Begins a request for a path, which begins with a slash and can have a query. */
  HttpRequest.Builder request(String path) throws IOException {
    return HttpRequest.newBuilder(
        URI.create(scheme + PortForward.HOST + ":" + forward.port() + path));
  }

  /** Waits for a short response as a whole. */
  HttpResponse<String> fetch(HttpRequest.Builder request) throws IOException {
    return send(request.timeout(PATIENCE), BodyHandlers.ofString());
  }

  HttpResponse<String> get(String path) throws IOException {
    return fetch(request(path));
  }

  <T> HttpResponse<T> send(HttpRequest.Builder request, HttpResponse.BodyHandler<T> handler)
      throws IOException {
    try {
      return client.send(request.build(), handler);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  /** Some exceptions of Java's HTTP client have no message. */
  static String reason(Exception failure) {
    return Objects.requireNonNullElse(failure.getMessage(), "no connection");
  }

  @Override
  public void close() {
    client.shutdownNow();
    forward.close();
  }
}
