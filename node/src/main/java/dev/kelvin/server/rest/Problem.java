package dev.kelvin.server.rest;

import dev.kelvin.error.ApiError;
import io.vertx.core.http.HttpServerResponse;
import jakarta.ws.rs.core.Response;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * An error response in the format of RFC 9457: a status for programs and a text for people.
 *
 * @param members additional members of the JSON object; all of them are numbers
 * @param headers response headers in addition to {@code Content-Type}
 */
record Problem(int status, String detail, Map<String, Long> members, Map<String, String> headers) {
  static final String TYPE = "application/problem+json";

  private static final Map<String, String> SOON = Map.of("Retry-After", "1");
  private static final ApiError COMPACTED = ApiError.COMPACTED;

  /** A client that shows who it is can succeed. */
  private static final Set<ApiError> UNKNOWN_CLIENT =
      Set.of(
          ApiError.USER_EMPTY,
          ApiError.INVALID_AUTH_TOKEN,
          ApiError.OLD_AUTH_REVISION,
          ApiError.WRONG_PASSWORD);

  Problem {
    members = Collections.unmodifiableMap(new LinkedHashMap<>(members));
    headers = Collections.unmodifiableMap(new LinkedHashMap<>(headers));
  }

  Problem(int status, String detail) {
    this(status, detail, Map.of(), headers(status));
  }

  /** With the scheme Basic, browsers would ask for a password and send it for other sites, too. */
  private static Map<String, String> headers(int status) {
    return switch (status) {
      case 401 -> Map.of("WWW-Authenticate", "Bearer");
      case 429, 503 -> SOON;
      default -> Map.of();
    };
  }

  static Problem of(ApiError error) {
    var problem = new Problem(status(error), error.text());
    return problem.passes()
        ? problem.withHeader("Retry-After", Long.toString(error.waitSeconds()))
        : problem;
  }

  static Problem badRequest(String detail) {
    return new Problem(400, detail);
  }

  /**
   * Maps gRPC's status codes to HTTP's in the usual way, except where HTTP has a more precise one.
   */
  private static int status(ApiError error) {
    if (error.equals(ApiError.TOO_LARGE)) {
      return 413;
    }
    if (error.equals(COMPACTED)) {
      return 410;
    }
    if (error.equals(ApiError.NO_SPACE)
        || error.equals(ApiError.TOO_MANY_LEASES)
        || ApiError.isTenantFull(error.text())) {
      return 507;
    }
    if (error.equals(ApiError.LEARNER)) {
      // Another node can serve the request.
      return 503;
    }
    if (UNKNOWN_CLIENT.contains(error)) {
      return 401;
    }
    return switch (error.code()) {
      case 3, 9, 11 -> 400;
      case 5 -> 404;
      case 7 -> 403;
      case 8 -> 429;
      case 14 -> 503;
      default -> 500;
    };
  }

  Problem with(String member, long value) {
    var more = new LinkedHashMap<>(members);
    more.put(member, value);
    return new Problem(status, detail, more, headers);
  }

  Problem withHeader(String name, String value) {
    var more = new LinkedHashMap<>(headers);
    more.put(name, value);
    return new Problem(status, detail, members, more);
  }

  /** Whether the same request is likely to succeed a little later. */
  boolean passes() {
    return status == 429 || status == 503;
  }

  private String json() {
    var json = EntryJson.JSON.createObjectBuilder();
    json.add("status", status).add("title", title()).add("detail", detail);
    members.forEach(json::add);
    return json.build().toString();
  }

  private String title() {
    if (status == 507) {
      return "Insufficient Storage";
    }
    var reason = Response.Status.fromStatusCode(status);
    return reason == null ? "Error" : reason.getReasonPhrase();
  }

  Response response() {
    var response = Response.status(status).type(TYPE).entity(json());
    headers.forEach(response::header);
    return response.build();
  }

  /** Sends the same response as {@link #response}, for handlers that are not JAX-RS resources. */
  void answer(HttpServerResponse response) {
    headers.forEach(response::putHeader);
    response.setStatusCode(status).putHeader("Content-Type", TYPE).end(json());
  }

  /** Returns an exception for code that decodes requests. The response is this problem. */
  ProblemException exception() {
    return new ProblemException(this);
  }
}
