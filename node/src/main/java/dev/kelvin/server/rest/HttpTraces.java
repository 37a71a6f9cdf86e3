package dev.kelvin.server.rest;

import dev.kelvin.trace.Trace;
import dev.kelvin.transport.ClientAddresses;
import dev.kelvin.transport.VertxInternals;
import io.vertx.core.http.HttpServerRequest;
import org.jspecify.annotations.NullMarked;

/** Begins the traces of the HTTP API. */
@NullMarked
final class HttpTraces {
  private HttpTraces() {}

  static Trace begin(HttpServerRequest http) {
    // The key and the query stay out of the name.
    var path = http.path().startsWith("/v1/watch") ? " /v1/watch" : " /v1/kv";
    var address = ClientAddresses.of(VertxInternals.handlerContext(http).channel());
    return new Trace("http", address, http.method().name() + path);
  }
}
