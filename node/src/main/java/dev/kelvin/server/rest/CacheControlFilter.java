package dev.kelvin.server.rest;

import io.quarkus.vertx.http.runtime.filters.Filters;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import jakarta.ws.rs.core.HttpHeaders;

/**
 * Sets {@code Cache-Control: no-cache} on every response of the HTTP port. A cache may then store a
 * response, but must revalidate it before each use. Without the header, some caches answer in place
 * of a node for minutes.
 */
@Singleton
public class CacheControlFilter {
  /** Filters with a higher priority run first. This one runs before every handler that responds. */
  private static final int FIRST = 2000;

  void filter(@Observes Filters filters) {
    filters.register(
        request -> {
          request.response().putHeader(HttpHeaders.CACHE_CONTROL, "no-cache");
          request.next();
        },
        FIRST);
  }
}
