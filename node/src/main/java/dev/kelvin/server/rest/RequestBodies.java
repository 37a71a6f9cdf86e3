package dev.kelvin.server.rest;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.memory.MemoryPool;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Reservation;
import dev.kelvin.server.RequestHandler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.function.Consumer;

/**
 * Reads request bodies as they arrive, without a thread that waits for them. The size and the time
 * of each body are limited, and so is the memory for all incomplete bodies together.
 */
@Singleton
class RequestBodies {

  /** Maximum time from a request's head to the end of its body. */
  private static final long MAX_MILLIS = 30_000;

  /** Time that a client gets to read an error before its connection is closed. */
  private static final long LINGER_MILLIS = 1_000;

  private final int maxBytes;
  private final MemoryPool memory;

  @Inject
  RequestBodies(RequestHandler requests) {
    maxBytes = requests.limits().maxRequestBytes();
    memory = requests.memory().pool(Pool.REQUESTS);
  }

  /** Reads a body that is a value. */
  void read(HttpServerRequest request, Consumer<ByteString> whole, Consumer<Problem> refused) {
    read(request, maxBytes, whole, refused);
  }

  /**
   * Reads a body. Must be called on the event loop of the request, before any part of the body has
   * arrived. Calls one of the callbacks there, once.
   */
  void read(
      HttpServerRequest request,
      int maxBytes,
      Consumer<ByteString> whole,
      Consumer<Problem> refused) {
    if (request.isEnded()) {
      whole.accept(ByteString.EMPTY);
      return;
    }
    var body = new Body(request, maxBytes, whole, refused);
    request.pause();
    request.handler(body::arrived);
    request.endHandler(_ -> body.complete());
    request.exceptionHandler(_ -> body.refuse(Problem.badRequest("the body ends too early")));
    if ("100-continue".equalsIgnoreCase(request.getHeader("Expect"))) {
      request.response().writeContinue();
    }
    request.resume();
  }

  /**
   * Closes the connection of a refused request after {@link #LINGER_MILLIS}, because the client may
   * still send the body. Must be called before the response is sent, which tells the client to use
   * another connection from now on. An HTTP/2 connection stays open for its other requests.
   */
  static void closeSoon(HttpServerRequest request) {
    if (request.version() != HttpVersion.HTTP_2) {
      request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
      var connection = request.connection();
      Vertx.currentContext().owner().setTimer(LINGER_MILLIS, _ -> connection.close());
    }
  }

  private final class Body {
    private final HttpServerRequest request;
    private final int maxBytes;
    private final Consumer<ByteString> whole;
    private final Consumer<Problem> refused;
    private final Vertx vertx = Vertx.currentContext().owner();
    private final long timer = vertx.setTimer(MAX_MILLIS, _ -> late());
    private final Reservation held = memory.reserveSmall();
    private int size;

    /** Null once the body is complete or refused. Its request keeps this object until it ends. */
    private ByteString.Output bytes = ByteString.newOutput();

    Body(
        HttpServerRequest request,
        int maxBytes,
        Consumer<ByteString> whole,
        Consumer<Problem> refused) {
      this.request = request;
      this.maxBytes = maxBytes;
      this.whole = whole;
      this.refused = refused;
    }

    private void arrived(Buffer part) {
      if (bytes == null) {
        return;
      }
      int length = part.length();
      if (length > maxBytes - size) {
        closeSoon(request);
        refuse(Problem.of(ApiError.TOO_LARGE));
      } else if (!held.admit(length)) {
        closeSoon(request);
        refuse(Problem.of(ApiError.TOO_MANY_REQUESTS));
      } else {
        size += length;
        bytes.write(part.getBytes(), 0, length);
      }
    }

    private void complete() {
      var all = bytes;
      if (end()) {
        whole.accept(all.toByteString());
      }
    }

    private void late() {
      closeSoon(request);
      refuse(new Problem(408, "the body did not arrive within " + MAX_MILLIS + " ms"));
    }

    private void refuse(Problem problem) {
      if (end()) {
        refused.accept(problem);
      }
    }

    private boolean end() {
      boolean first = bytes != null;
      if (first) {
        bytes = null;
        held.close();
        vertx.cancelTimer(timer);
      }
      return first;
    }
  }
}
