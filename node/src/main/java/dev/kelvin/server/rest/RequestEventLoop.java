package dev.kelvin.server.rest;

import io.vertx.core.Vertx;
import java.util.concurrent.Executor;

/**
 * Finds the executor for the response to an HTTP request: the request's Vert.x context, which runs
 * on one event loop.
 */
final class RequestEventLoop {
  private RequestEventLoop() {}

  /**
   * @throws IllegalStateException if the thread does not handle an HTTP request
   */
  static Executor current() {
    var context = Vertx.currentContext();
    if (context == null) {
      throw new IllegalStateException("not on a Vert.x context: " + Thread.currentThread());
    }
    return task -> context.runOnContext(ignored -> task.run());
  }
}
