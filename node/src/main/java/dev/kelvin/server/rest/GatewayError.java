package dev.kelvin.server.rest;

import dev.kelvin.error.ApiError;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.http.HttpServerResponse;
import java.util.Objects;

/**
 * Answers with errors of the JSON gateway. They have the fields of etcd 3.6 and later ({@code
 * code}, {@code message}), and those of earlier releases, which some clients need.
 */
final class GatewayError {
  private GatewayError() {}

  /**
   * @param stream whether the request is for a stream of responses, which can have begun
   */
  static void answer(HttpServerResponse response, Status status, boolean stream) {
    int http = http(status.getCode());
    if (!response.headWritten()) {
      response.setStatusCode(http).putHeader("Content-Type", GatewayCall.TYPE);
    }
    int code = status.getCode().value();
    var text = Objects.requireNonNullElse(status.getDescription(), "");
    var error = EntryJson.JSON.createObjectBuilder();
    if (stream) {
      error
          .add("grpc_code", code)
          .add("http_code", http)
          .add("http_status", HttpResponseStatus.valueOf(http).reasonPhrase());
    } else {
      error.add("error", text);
    }
    error.add("code", code).add("message", text);
    var json = stream ? EntryJson.JSON.createObjectBuilder().add("error", error) : error;
    response.end(json.build() + (stream ? "\n" : ""));
  }

  /** As in grpc-gateway. */
  private static int http(Status.Code code) {
    return switch (code) {
      case OK -> 200;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case CANCELLED -> 499;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
    };
  }

  static Status status(ApiError error) {
    return Status.fromCodeValue(error.code()).withDescription(error.text());
  }
}
