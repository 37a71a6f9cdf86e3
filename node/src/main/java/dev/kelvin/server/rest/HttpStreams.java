package dev.kelvin.server.rest;

import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Pools;
import dev.kelvin.transport.ClientConnection;
import dev.kelvin.transport.VertxInternals;
import io.vertx.ext.web.RoutingContext;
import org.jspecify.annotations.NullMarked;

/** Admits requests that can go on forever, such as watches. */
@NullMarked
final class HttpStreams {
  /** The objects of a stream, beside those of its connection. */
  private static final int STREAM_BYTES = 4 << 10;

  private HttpStreams() {}

  /** Takes what a stream needs until its response ends. Returns false if the node lacks it. */
  static boolean admit(RoutingContext context, Pools share) {
    var channel = VertxInternals.handlerContext(context.request()).channel();
    var memory = share.pool(Pool.CLIENTS).reserve();
    if (!memory.admit(STREAM_BYTES) || !ClientConnection.beginStream(channel)) {
      memory.close();
      return false;
    }
    context.addEndHandler(
        _ -> {
          memory.close();
          ClientConnection.endStream(channel);
        });
    return true;
  }
}
