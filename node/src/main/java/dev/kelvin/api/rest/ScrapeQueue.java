package dev.kelvin.api.rest;

import dev.kelvin.api.ResponseMemory;
import dev.kelvin.error.ApiError;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Duration;

/**
 * Lets requests for metrics wait in order while several others are being answered. Each takes a
 * thread while its page is written, and memory until the client has received it.
 */
@Singleton
public class ScrapeQueue {
  /** Approximate memory for one page, in bytes. */
  private static final long PAGE_BYTES = 1 << 20;

  /** Time after which a client is disconnected that receives nothing of its page. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final ResponseMemory pages = new ResponseMemory(16 * PAGE_BYTES);

  void route(@Observes Router router) {
    // This order is after the filters and before the routes that respond.
    router.route("/metrics*").order(-1).handler(this::await);
  }

  private void await(RoutingContext context) {
    var loop = RequestEventLoop.current();
    Runnable scrape =
        () -> {
          UnreadResponse.watch(context.request(), PATIENCE, () -> pages.giveBack(PAGE_BYTES));
          context.next();
        };
    if (!pages.take(PAGE_BYTES, 0, context.response()::closed, () -> loop.execute(scrape))) {
      Problem.of(ApiError.TOO_MANY_REQUESTS).answer(context.response());
    }
  }
}
