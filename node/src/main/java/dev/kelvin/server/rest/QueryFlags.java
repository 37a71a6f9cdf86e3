package dev.kelvin.server.rest;

import jakarta.ws.rs.core.UriInfo;

/** Looks for query parameters that need no value, such as {@code ?verbose}. */
final class QueryFlags {
  private QueryFlags() {}

  static boolean has(UriInfo uri, String name) {
    String query;
    try {
      query = uri.getRequestUri().getRawQuery();
    } catch (RuntimeException e) {
      // The query has characters that a URI must not have.
      return false;
    }
    if (query != null) {
      for (var parameter : query.split("&")) {
        if (parameter.equals(name) || parameter.startsWith(name + "=")) {
          return true;
        }
      }
    }
    return false;
  }
}
