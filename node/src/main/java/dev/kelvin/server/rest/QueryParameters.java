package dev.kelvin.server.rest;

import com.google.protobuf.ByteString;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The query parameters of a request. Their values may be any bytes. Unknown parameters are refused,
 * because otherwise a misspelt {@code ttl} would store a key without a time to live. Errors are
 * thrown as {@link ProblemException}.
 */
final class QueryParameters {
  private final Map<String, ByteString> values = new HashMap<>();

  private QueryParameters() {}

  static QueryParameters of(HttpServerRequest request, String... known) {
    return of(request.query(), known);
  }

  /**
   * @param raw the query, percent-encoded; null for none
   */
  static QueryParameters of(String raw, String... known) {
    var query = new QueryParameters();
    if (raw == null) {
      return query;
    }
    for (var parameter : raw.split("&")) {
      if (parameter.isEmpty()) {
        continue;
      }
      int equals = parameter.indexOf('=');
      var name = PercentCode.query(equals < 0 ? parameter : parameter.substring(0, equals));
      var value = PercentCode.query(equals < 0 ? "" : parameter.substring(equals + 1));
      if (query.values.put(name.toStringUtf8(), value) != null) {
        throw Problem.badRequest("given twice: " + name.toStringUtf8()).exception();
      }
    }
    var unknown = new TreeSet<>(query.values.keySet());
    List.of(known).forEach(unknown::remove);
    if (!unknown.isEmpty()) {
      var list = known.length == 0 ? "none" : String.join(", ", known);
      throw Problem.badRequest(
              "no such parameter: " + String.join(", ", unknown) + " (there are: " + list + ")")
          .exception();
    }
    return query;
  }

  boolean has(String name) {
    return values.containsKey(name);
  }

  /** Returns the value of a parameter; empty if the parameter is missing. */
  ByteString bytes(String name) {
    return values.getOrDefault(name, ByteString.EMPTY);
  }

  /** Returns the value of a boolean parameter. Without a value, as in {@code ?json}, it is true. */
  boolean flag(String name) {
    var value = values.get(name);
    if (value == null) {
      return false;
    }
    return switch (value.toStringUtf8()) {
      case "", "true" -> true;
      case "false" -> false;
      default -> throw Problem.badRequest(name + " must be true or false").exception();
    };
  }

  /**
   * @param otherwise the result if the parameter is missing
   */
  long number(String name, long min, long max, long otherwise) {
    var value = values.get(name);
    if (value == null) {
      return otherwise;
    }
    try {
      var text = value.toStringUtf8();
      if (text.matches("\\d{1,19}")) {
        long number = Long.parseLong(text);
        if (number >= min && number <= max) {
          return number;
        }
      }
    } catch (NumberFormatException e) {
      // The number has 19 digits and is too large for a long.
      throw range(name, min, max).exception();
    }
    throw range(name, min, max).exception();
  }

  private static Problem range(String name, long min, long max) {
    var limit = max == Long.MAX_VALUE ? "of at least " + min : "from " + min + " to " + max;
    return Problem.badRequest(name + " must be a number " + limit);
  }

  /** Whether to answer with the data of this node, which may be old. */
  boolean serializable() {
    var consistency = bytes("consistency").toStringUtf8();
    if (has("consistency") && !Set.of("linearizable", "serializable").contains(consistency)) {
      throw Problem.badRequest("consistency must be linearizable or serializable").exception();
    }
    return consistency.equals("serializable") || flag("serializable");
  }
}
