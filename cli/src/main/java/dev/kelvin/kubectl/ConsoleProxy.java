package dev.kelvin.kubectl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.error.ApiError;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.NullMarked;

/**
 * Passes a browser's requests on to a pod, with the certificate and the login. Other users of the
 * machine and foreign pages reach its port too, so every path begins with a secret.
 */
@NullMarked
final class ConsoleProxy implements AutoCloseable {
  private static final int MAX_REQUEST_MIB = 32;
  private static final int MAX_ERROR_BYTES = 1 << 16;

  /**
   * Java's server does not notice that a browser has left a silent stream. A browser has six
   * connections, so the oldest of this many requests can be ended.
   */
  private static final int MAX_OPEN_REQUESTS = 32;

  private static final List<String> REQUEST_HEADERS =
      List.of(
          "Accept",
          "Authorization",
          "Content-Type",
          "Grpc-Metadata-Hasleader",
          "If-Match",
          "If-None-Match");
  private static final Set<String> HOP_HEADERS =
      Set.of("connection", "content-length", "keep-alive", "transfer-encoding");

  private final Upstream upstream;
  private final HttpServer server;
  private final String prefix;
  private final SequencedSet<Thread> openRequests = new LinkedHashSet<>();

  private record Answer(int status, Map<String, List<String>> headers, InputStream body) {}

  ConsoleProxy(Upstream upstream, int port) throws IOException {
    this.upstream = upstream;
    var secret = new byte[16];
    new SecureRandom().nextBytes(secret);
    prefix = "/" + HexFormat.of().formatHex(secret);
    System.setProperty("sun.net.httpserver.nodelay", "true");
    System.setProperty("jdk.httpserver.maxConnections", "256");
    server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.ofLiteral(PortForward.HOST), port),
            0,
            "/",
            this::handle);
    server.setExecutor(Thread::startVirtualThread);
    server.start();
  }

  String url() {
    return "http://" + PortForward.HOST + ":" + server.getAddress().getPort() + prefix + "/ui/";
  }

  /** An exception breaks the connection, so the browser cannot take a part for the whole. */
  private void handle(HttpExchange exchange) throws IOException {
    if (!admits(exchange)) {
      respond(exchange, error(403, "open the address that kubectl kelvin console has printed"));
      return;
    }
    synchronized (openRequests) {
      openRequests.add(Thread.currentThread());
      if (openRequests.size() > MAX_OPEN_REQUESTS) {
        openRequests.removeFirst().interrupt();
      }
    }
    try {
      respond(exchange, answer(exchange));
    } finally {
      synchronized (openRequests) {
        openRequests.remove(Thread.currentThread());
      }
    }
  }

  private boolean admits(HttpExchange exchange) {
    var headers = exchange.getRequestHeaders();
    var host = String.valueOf(headers.getFirst("Host"));
    var origin = headers.getFirst("Origin");
    var site = Objects.requireNonNullElse(headers.getFirst("Sec-Fetch-Site"), "none");
    var expected = (prefix + "/").getBytes(UTF_8);
    var path = exchange.getRequestURI().toString().getBytes(UTF_8);
    return MessageDigest.isEqual(expected, Arrays.copyOf(path, expected.length))
        && host.matches("(127\\.0\\.0\\.1|localhost)(:\\d+)?")
        && (origin == null || origin.equals("http://" + host))
        && (reads(exchange) || site.equals("none") || site.equals("same-origin"));
  }

  private static boolean reads(HttpExchange exchange) {
    return Set.of("GET", "HEAD").contains(exchange.getRequestMethod());
  }

  private Answer answer(HttpExchange exchange) throws IOException {
    var body = exchange.getRequestBody().readNBytes(MAX_REQUEST_MIB << 20);
    if (exchange.getRequestBody().read() >= 0) {
      return error(413, "a request can have " + MAX_REQUEST_MIB + " MiB");
    }
    try {
      try {
        return askWithLogin(exchange, body);
      } catch (IOException e) {
        upstream.check();
        // A write that the pod may have received must not be sent twice.
        if (reads(exchange)
            || e instanceof ConnectException
            || e instanceof SSLHandshakeException) {
          return askWithLogin(exchange, body);
        }
        throw e;
      }
    } catch (IOException | FailedException | UsageException e) {
      return error(503, "kubectl kelvin got no answer: " + HttpPort.reason(e));
    }
  }

  private Answer askWithLogin(HttpExchange exchange, byte[] body) throws IOException {
    var token = upstream.token();
    var answer = ask(exchange, body, token);
    if (answer.status() != 400 && answer.status() != 401) {
      return answer;
    }
    byte[] refusal;
    try (var stream = answer.body()) {
      refusal = stream.readNBytes(MAX_ERROR_BYTES);
    }
    if (Stream.of(ApiError.INVALID_AUTH_TOKEN, ApiError.OLD_AUTH_REVISION, ApiError.USER_EMPTY)
        .map(ApiError::text)
        .anyMatch(new String(refusal, UTF_8)::contains)) {
      var renewed = upstream.logIn();
      if (!renewed.equals(token)) {
        return ask(exchange, body, renewed);
      }
    }
    return new Answer(answer.status(), answer.headers(), new ByteArrayInputStream(refusal));
  }

  private Answer ask(HttpExchange exchange, byte[] body, String token) throws IOException {
    var port = upstream.port();
    var request =
        port.request(exchange.getRequestURI().toString().substring(prefix.length()))
            .method(exchange.getRequestMethod(), BodyPublishers.ofByteArray(body));
    for (var name : REQUEST_HEADERS) {
      exchange
          .getRequestHeaders()
          .getOrDefault(name, List.of())
          .forEach(value -> request.header(name, value));
    }
    if (!token.isEmpty()) {
      request.setHeader("Authorization", token);
    }
    var response = port.send(request, BodyHandlers.ofInputStream());
    return new Answer(response.statusCode(), response.headers().map(), response.body());
  }

  /** The console shows the message, as for an error of the JSON gateway. */
  private static Answer error(int status, String message) {
    var json = Tree.of(Map.of("error", message, "message", message)).toString();
    return new Answer(
        status,
        Map.of("Content-Type", List.of("application/json")),
        new ByteArrayInputStream(json.getBytes(UTF_8)));
  }

  private static void respond(HttpExchange exchange, Answer answer) throws IOException {
    try (var body = answer.body()) {
      var headers = exchange.getResponseHeaders();
      headers.putAll(answer.headers());
      HOP_HEADERS.forEach(headers::remove);
      headers.set("Referrer-Policy", "same-origin");
      boolean empty =
          exchange.getRequestMethod().equals("HEAD")
              || answer.status() == 204
              || answer.status() == 304;
      exchange.sendResponseHeaders(answer.status(), empty ? -1 : 0);
      var buffer = new byte[1 << 14];
      for (int count = 0; !empty && count >= 0; count = body.read(buffer)) {
        exchange.getResponseBody().write(buffer, 0, count);
        exchange.getResponseBody().flush();
      }
    }
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
