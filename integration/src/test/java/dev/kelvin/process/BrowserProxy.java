package dev.kelvin.process;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Stands between a browser and a member, and lets a test decide what becomes of each write. */
@NullMarked
final class BrowserProxy implements AutoCloseable {
  private static final int BAD_GATEWAY = 502;

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final HttpServer server;
  private final String member;
  private volatile Consumer<Call> writes = Call::pass;

  /** A request of the browser. Unless it is answered, its connection is closed. */
  final class Call {
    private final HttpExchange exchange;
    private final byte[] body;

    private Call(HttpExchange exchange) throws IOException {
      this.exchange = exchange;
      body = exchange.getRequestBody().readAllBytes();
    }

    private boolean isWrite() {
      return exchange.getRequestURI().getPath().matches(".*/(grant|revoke|add|delete)")
          || new String(body, StandardCharsets.UTF_8)
              .matches(".*(request_put|request_delete_range|\"write\":true).*");
    }

    /** Sends the request to the member. */
    HttpResponse<byte[]> forward() {
      var request =
          HttpRequest.newBuilder(URI.create("http://" + member + exchange.getRequestURI()))
              .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
      return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray()).join();
    }

    void pass() {
      var response = forward();
      response
          .headers()
          .firstValue("Content-Type")
          .ifPresent(type -> exchange.getResponseHeaders().set("Content-Type", type));
      answer(response.statusCode(), response.body());
    }

    void fail() {
      answer(BAD_GATEWAY, new byte[0]);
    }

    private void answer(int status, byte[] bytes) {
      try {
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
      } catch (IOException e) {
        // The browser has left the page.
      }
    }
  }

  BrowserProxy(String member) throws IOException {
    this.member = member;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            var call = new Call(exchange);
            if (call.isWrite()) {
              writes.accept(call);
            } else {
              call.pass();
            }
          }
        });
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  void onWrite(Consumer<Call> handler) {
    writes = handler;
  }

  @Override
  public void close() {
    server.stop(0);
    client.shutdownNow();
  }
}
