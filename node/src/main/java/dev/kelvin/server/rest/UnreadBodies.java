package dev.kelvin.server.rest;

import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.http.HttpHeaders;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

/**
 * Drops the body of a request that was answered without reading it, for example because a header is
 * invalid. Quarkus pauses each request until somebody reads its body. While a request is paused,
 * Vert.x keeps a few parts of its body, and then reads nothing more from the connection.
 */
@Singleton
public class UnreadBodies {
  /** Filters with a higher priority run first. This one runs before every handler that responds. */
  private static final int FIRST = 3000;

  void filter(@Observes Filters filters) {
    filters.register(
        context -> {
          var request = context.request();
          if (request.headers().contains(HttpHeaders.CONTENT_LENGTH)
              || request.headers().contains(HttpHeaders.TRANSFER_ENCODING)) {
            context.addBodyEndHandler(_ -> request.resume());
          }
          context.next();
        },
        FIRST);
  }
}
