package dev.kelvin.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GatewayClientTest {
  /** What the client takes from a server that sends this text. */
  private static Server.Answer answer(Rpc rpc, int http, String text) throws IOException {
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        rpc.paths[0],
        exchange -> {
          exchange.sendResponseHeaders(http, 0);
          try (var out = exchange.getResponseBody()) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
          }
        });
    server.start();
    try {
      var reply = new Reply(false);
      new GatewayClient("127.0.0.1:" + server.getAddress().getPort())
          .begin(rpc, rpc.paths[0], "", List.of(rpc.request), reply);
      return Server.await(reply);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void spacesDoNotMatter() throws IOException {
    assertEquals(
        "header { revision: 3 } count: 1",
        answer(Rpc.RANGE, 200, "{\"header\":{\"revision\":\"3\"}, \"count\":\"1\"}").toString());
    assertEquals(
        "ID: 7", answer(Rpc.LEASE_KEEP_ALIVE, 200, "{\"result\":{\"ID\":\"7\"}}\n").toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"count\":1}",
        "{\"count\":\"0\"}",
        "{\"count\":\"1\",\"more\":true}",
        "{\"count\":\"1\",\"total\":\"1\"}",
        "{\"result\":{\"count\":\"1\"}}",
        "count"
      })
  void anotherFormIsNotTaken(String text) throws IOException {
    assertEquals(Status.Code.INTERNAL, answer(Rpc.RANGE, 200, text).status().getCode());
  }

  @Test
  void errorsHaveTheirStatusOfHttp() throws IOException {
    assertEquals(
        "NOT_FOUND \"none\", HTTP 404",
        answer(Rpc.RANGE, 404, "{\"code\":5, \"message\":\"none\"}").toString());
    assertEquals(
        "NOT_FOUND \"none\", HTTP 404",
        answer(
                Rpc.LEASE_KEEP_ALIVE,
                404,
                "{\"error\":{\"grpc_code\":5,\"code\":5,\"message\":\"none\"}}\n")
            .toString());
    assertEquals(
        Status.Code.INTERNAL,
        answer(Rpc.RANGE, 404, "{\"message\":\"none\",\"code\":5}").status().getCode());
  }
}
