package dev.kelvin.server.rest;

import io.vertx.core.VertxException;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

/**
 * Responds to requests that the framework finds malformed before they reach a resource, for example
 * because they have no {@code Host}. The framework would log an error for each of them, so a client
 * could fill the log.
 */
@Singleton
public class MalformedRequests {
  private static final int BAD_REQUEST = 400;

  void route(@Observes Router router) {
    router.route().order(Integer.MIN_VALUE).failureHandler(MalformedRequests::answer);
  }

  private static void answer(RoutingContext context) {
    if (context.statusCode() != BAD_REQUEST
        || !(context.failure() instanceof VertxException why)
        || context.response().headWritten()) {
      context.next();
      return;
    }
    Problem.badRequest(why.getMessage()).answer(context.response());
  }
}
