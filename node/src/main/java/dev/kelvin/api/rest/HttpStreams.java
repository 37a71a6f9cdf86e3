package dev.kelvin.api.rest;

import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Pools;
import dev.kelvin.transport.FileDescriptors;
import io.vertx.ext.web.RoutingContext;
import org.jspecify.annotations.NullMarked;

/**
 * Admits requests that can go on forever, such as watches. Memory and file descriptors limit them.
 * They do not count among the connections of the HTTP port, and so cannot keep other requests out.
 */
@NullMarked
final class HttpStreams {
  /** The objects and the smallest buffers of a stream, also in the relay of the client port. */
  private static final int STREAM_BYTES = 16 << 10;

  private HttpStreams() {}

  /** Takes what a stream needs until its response ends. Returns false if the node lacks it. */
  static boolean admit(RoutingContext context, Pools plan) {
    var memory = plan.pool(Pool.CLIENTS).reserve();
    if (!memory.admit(STREAM_BYTES) || !FileDescriptors.beginHttpStream()) {
      memory.close();
      return false;
    }
    context.addEndHandler(
        _ -> {
          memory.close();
          FileDescriptors.endHttpStream();
        });
    return true;
  }
}
