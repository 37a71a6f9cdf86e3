package dev.kelvin.server.rest;

import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;

/**
 * Lets requests for metrics wait in order while several others are being answered. Each takes a
 * thread while its page is written, and memory until the client has received it.
 */
@Singleton
public class ScrapeQueue {

  /** Time after which a client is disconnected that receives nothing of its page. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** A count and no reservation, because a node must show its metrics when its memory is full. */
  private final Semaphore turns = new Semaphore(16);

  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  void route(@Observes Router router) {
    // This order is after the filters and before the routes that respond.
    router.route("/metrics*").order(-1).handler(this::await);
  }

  private void await(RoutingContext context) {
    var loop = RequestEventLoop.current();
    Runnable scrape =
        () ->
            loop.execute(
                () -> {
                  UnreadResponse.watch(
                      context.request(),
                      PATIENCE,
                      () -> {
                        turns.release();
                        next();
                      });
                  context.next();
                });
    waiting.add(scrape);
    context.addEndHandler(_ -> waiting.remove(scrape));
    next();
  }

  private void next() {
    while (!waiting.isEmpty() && turns.tryAcquire()) {
      Objects.requireNonNullElse(waiting.poll(), turns::release).run();
    }
  }
}
