package dev.kelvin.server.rest;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScrapeQueueTest {
  private final Vertx vertx = Vertx.vertx();
  private final Semaphore arrived = new Semaphore(0);
  private final BlockingQueue<RoutingContext> passed = new LinkedBlockingQueue<>();
  private final List<Socket> clients = new ArrayList<>();
  private int port;

  @BeforeEach
  void listen() throws Exception {
    var router = Router.router(vertx);
    router.route().handler(passed::add);
    new ScrapeQueue().route(router);
    var server =
        vertx
            .createHttpServer()
            .requestHandler(
                request -> {
                  router.handle(request);
                  // After the task in which a scrape that need not wait goes on.
                  vertx.runOnContext(_ -> arrived.release());
                });
    port = await(server.listen(0, "127.0.0.1")).actualPort();
  }

  @AfterEach
  void close() throws Exception {
    for (var client : clients) {
      client.close();
    }
    await(vertx.close());
  }

  private static <T> T await(Future<T> result) throws Exception {
    return result.toCompletionStage().toCompletableFuture().get(10, SECONDS);
  }

  private void get(String path) throws Exception {
    var client = new Socket("127.0.0.1", port);
    clients.add(client);
    var request = "GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n";
    client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    assertTrue(arrived.tryAcquire(10, SECONDS));
  }

  private String nextPath() throws Exception {
    var next = passed.poll(10, SECONDS);
    assertNotNull(next);
    return next.request().path();
  }

  @Test
  void theSeventeenthScrapeWaitsUntilAnotherIsAnsweredOrItsClientLeaves() throws Exception {
    for (int i = 0; i < 16; i++) {
      get("/metrics");
    }
    var running = new ArrayList<RoutingContext>();
    assertEquals(16, passed.drainTo(running));
    get("/metrics/jvm");
    get("/metrics");
    get("/livez");
    assertEquals("/livez", nextPath());
    running.getFirst().end();
    assertEquals("/metrics/jvm", nextPath());
    clients.get(1).close();
    assertEquals("/metrics", nextPath());
  }
}
