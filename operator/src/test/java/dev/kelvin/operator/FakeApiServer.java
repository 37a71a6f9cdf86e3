package dev.kelvin.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Notes what it is asked. It holds only what a test puts there, and answers every write as if it
 * were done, unless told to refuse: whether the real one takes it is shown by the end-to-end tests.
 */
public final class FakeApiServer implements AutoCloseable {
  /**
   * One write.
   *
   * @param type of the content
   */
  public record Asked(String method, String path, String query, String type, JsonNode body) {
    @Override
    public String toString() {
      return method + " " + path;
    }
  }

  static {
    // Otherwise each answer waits 40 ms between its head and its body.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  private final HttpServer server;
  private final KubernetesClient client;
  private final Map<String, String> objects = new ConcurrentHashMap<>();
  private final Map<String, Refusal> refusals = new ConcurrentHashMap<>();
  public final List<Asked> writes = new CopyOnWriteArrayList<>();

  public FakeApiServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    client =
        new KubernetesClientBuilder()
            .withConfig(
                new ConfigBuilder()
                    .withMasterUrl("http://127.0.0.1:" + server.getAddress().getPort())
                    .withNamespace("shop")
                    .withRequestRetryBackoffLimit(0)
                    .build())
            .build();
  }

  public KubernetesClient client() {
    return client;
  }

  /** Holds an object, in YAML, at a path. */
  public void put(String path, String yaml) {
    objects.put(
        path,
        Serialization.asJson(
            Serialization.unmarshal(
                yaml.startsWith("---") ? yaml : "---\n" + yaml, JsonNode.class)));
  }

  /** An object that is held, as JSON. */
  public String held(String path) {
    return objects.get(path);
  }

  public void remove(String path) {
    objects.remove(path);
  }

  /** Refuses requests, as METHOD PATH, with a code. */
  public void refuse(String request, int code) {
    refuse(request, code, "says the test");
  }

  public void refuse(String request, int code, String message) {
    refusals.put(request, new Refusal(code, message));
  }

  private record Refusal(int code, String message) {}

  private void answer(HttpExchange exchange) throws IOException {
    var path = exchange.getRequestURI().getPath();
    var method = exchange.getRequestMethod();
    var body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    var refusal = refusals.get(method + " " + path);
    if (method.equals("GET") && refusal == null) {
      var found = objects.get(path);
      if (found == null
          && path.matches(
              ".*/(pods|persistentvolumeclaims|storageclasses|events|deployments|jobs)")) {
        found = "{\"items\":[]}";
      }
      reply(exchange, found == null ? 404 : 200, found == null ? status(404, "not found") : found);
      return;
    }
    var asked =
        new Asked(
            method,
            path,
            Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), ""),
            exchange.getRequestHeaders().getFirst("Content-Type"),
            body.isEmpty() ? null : Serialization.unmarshal(body, JsonNode.class));
    if (!method.equals("GET")) {
      writes.add(asked);
    }
    if (refusal != null) {
      reply(exchange, refusal.code, status(refusal.code, refusal.message));
      return;
    }
    // A JSON patch is no object.
    var written = body.startsWith("[") ? objects.getOrDefault(path, body) : body;
    reply(exchange, 200, method.equals("DELETE") ? status(200, "done") : written);
  }

  private static String status(int code, String message) {
    return "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"code\":%d,\"message\":\"%s\"}"
        .formatted(code, message);
  }

  private static void reply(HttpExchange exchange, int code, String body) throws IOException {
    var bytes = body.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    exchange.sendResponseHeaders(code, bytes.length);
    try (var out = exchange.getResponseBody()) {
      out.write(bytes);
    }
  }

  @Override
  public void close() {
    client.close();
    server.stop(0);
  }
}
