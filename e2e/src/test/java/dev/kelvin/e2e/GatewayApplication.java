package dev.kelvin.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** One of a {@link Crowd}, on the JSON gateway. It repeats what fails, as APISIX and Patroni do. */
@NullMarked
final class GatewayApplication {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Nearly all that a lease has left at a renewal. A handshake that is given up begins anew. */
  private static final Duration TIMEOUT = Duration.ofSeconds(6);

  private static final Duration PAUSE = Duration.ofMillis(500);

  private final Crowd crowd;
  private final String name;
  private final HttpClient http;
  private volatile String token = "";

  private interface Step {
    void take() throws IOException, InterruptedException;
  }

  private GatewayApplication(Crowd crowd, String name) throws IOException {
    this.crowd = crowd;
    this.name = name;
    var tls =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .trustManager(crowd.secret.resolve("ca.crt").toFile())
            .build();
    http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(((JdkSslContext) tls).context())
            .build();
    crowd.closeLater(http::shutdownNow);
  }

  static void start(Crowd crowd, int number) throws IOException, InterruptedException {
    var application = new GatewayApplication(crowd, "gateway-" + number);
    application.logIn("");
    application.watch("tick", "");
    application.watch("quiet/", "quiet0");
    var lease = application.lease();
    var lock = Map.of("name", bytes("lock/gateway-" + number / 2), "lease", lease);
    if (number % 2 == 0) {
      application.call("lock/lock", lock);
    } else {
      application.repeat(() -> application.awaitLock(lock));
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  /** Replaces a token, unless another thread has done so. */
  private synchronized void logIn(String expired) throws IOException, InterruptedException {
    if (token.equals(expired)) {
      var user =
          Map.of("name", "app", "password", Files.readString(crowd.secret.resolve("password")));
      token = call("auth/authenticate", user).path("token").asText();
    }
  }

  private HttpRequest.Builder request(String method, Map<String, ?> body) throws IOException {
    return HttpRequest.newBuilder(crowd.endpoint.resolve("/v3/" + method))
        .header("Authorization", method.startsWith("auth/") ? "" : token)
        .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)));
  }

  private JsonNode call(String method, Map<String, ?> body)
      throws IOException, InterruptedException {
    return send(request(method, body).timeout(TIMEOUT).build());
  }

  private JsonNode send(HttpRequest request) throws IOException, InterruptedException {
    var response = http.send(request, HttpResponse.BodyHandlers.ofString());
    var answer = JSON.readTree(response.body());
    if (response.statusCode() != 200 || answer.has("error")) {
      throw new IOException(response.body());
    }
    return answer;
  }

  private void repeat(Step step) {
    var thread =
        Thread.ofVirtual()
            .start(
                () -> {
                  try {
                    while (true) {
                      attempt(step);
                    }
                  } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                  }
                });
    crowd.closeLater(thread::interrupt);
  }

  private void attempt(Step step) throws InterruptedException {
    var used = token;
    try {
      step.take();
    } catch (IOException | UncheckedIOException e) {
      if (String.valueOf(e.getMessage()).contains("auth token")) {
        attempt(() -> logIn(used));
      } else {
        Thread.sleep(PAUSE);
      }
    }
  }

  private void awaitLock(Map<String, ?> lock) throws IOException, InterruptedException {
    send(request("lock/lock", lock).build());
    crowd.note(name + " has got the lock of another");
    Thread.sleep(TIMEOUT);
  }

  private String lease() throws IOException, InterruptedException {
    var lease = call("lease/grant", Map.of("TTL", Crowd.TTL_SECONDS)).path("ID").asText();
    repeat(
        () -> {
          if (call("lease/keepalive", Map.of("ID", lease)).at("/result/TTL").asLong() == 0) {
            crowd.note(name + " has lost its lease");
          }
          Thread.sleep(Duration.ofSeconds(Crowd.TTL_SECONDS).dividedBy(3));
        });
    call("kv/put", Map.of("key", bytes("alive/" + name), "lease", lease));
    return lease;
  }

  private void watch(String key, String end) throws IOException, InterruptedException {
    var events = crowd.new Events(name);
    var next =
        new AtomicLong(
            call("kv/range", Map.of("key", bytes(key))).at("/header/revision").asLong() + 1);
    repeat(
        () -> {
          var create =
              Map.of("key", bytes(key), "range_end", bytes(end), "start_revision", next.get());
          var request = request("watch", Map.of("create_request", create)).build();
          try (var lines = http.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
            for (var line : (Iterable<String>) lines::iterator) {
              var result = JSON.readTree(line).path("result");
              if (result.has("compact_revision")) {
                crowd.note(name + " cannot resume a watch: " + line);
              }
              if (result.isMissingNode() || result.path("canceled").asBoolean()) {
                throw new IOException(line);
              }
              for (var kv : result.path("events").findValues("kv")) {
                next.set(kv.path("mod_revision").asLong() + 1);
                events.add(
                    kv.path("version").asLong(), new String(kv.path("value").binaryValue(), UTF_8));
              }
            }
          }
          Thread.sleep(PAUSE);
        });
  }
}
