package dev.kelvin.server.rest;

import dev.kelvin.error.ApiError;
import dev.kelvin.server.check.Limits;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Request;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.util.Objects;
import org.jboss.logging.Logger;
import org.jboss.resteasy.reactive.server.ServerExceptionMapper;

/** Turns every error on the HTTP port into a {@link Problem}. */
@Singleton
public class ProblemMappers {
  private static final Logger LOG = Logger.getLogger(ProblemMappers.class);

  /** Filters with a higher priority run first. This one runs before every handler that responds. */
  private static final int FIRST = 1000;

  private final int maxBody;

  @Inject
  ProblemMappers(Limits limits) {
    maxBody = limits.maxRequestBytes();
  }

  void limits(@Observes Filters filters) {
    filters.register(this::refuseLarge, FIRST);
  }

  private void refuseLarge(RoutingContext request) {
    var length = request.request().getHeader(HttpHeaders.CONTENT_LENGTH);
    if (length != null && !GatewayRoutes.is(request.request().path()) && tooLong(length)) {
      RequestBodies.closeSoon(request.request());
      Problem.of(ApiError.TOO_LARGE).answer(request.response());
    } else {
      request.next();
    }
  }

  private boolean tooLong(String length) {
    try {
      return Long.parseLong(length) > maxBody;
    } catch (NumberFormatException e) {
      return true;
    }
  }

  @ServerExceptionMapper
  Response refused(ProblemException refused) {
    return refused.problem().response();
  }

  /** Handles errors of the framework itself, such as unknown paths and methods. */
  @ServerExceptionMapper
  Response refused(WebApplicationException refused, UriInfo uri) {
    var original = refused.getResponse();
    int status = original.getStatus();
    var path = path(uri);
    if (status < 400) {
      return original;
    }
    if (status == 404 && KvResource.is(path)) {
      // If a path pattern takes the rest of the path, the framework responds to an unsupported
      // method with 404.
      return new Problem(405, "not a method of " + path)
          .withHeader(HttpHeaders.ALLOW, KvResource.METHODS)
          .response();
    }
    var problem =
        switch (status) {
          case 404 -> new Problem(404, "no such resource: " + path);
          case 405 -> new Problem(405, "not a method of " + path);
          case 413 -> Problem.of(ApiError.TOO_LARGE);
          default -> new Problem(status, refused.getMessage());
        };
    var allow = original.getHeaderString(HttpHeaders.ALLOW);
    return (allow == null ? problem : problem.withHeader(HttpHeaders.ALLOW, allow)).response();
  }

  @ServerExceptionMapper
  Response failed(Throwable defect, Request request, UriInfo uri) {
    LOG.errorf(defect, "%s %s failed", request.getMethod(), path(uri));
    return Problem.of(ApiError.INTERNAL_ERROR).response();
  }

  /** Returns the path; empty if the request's path has characters that a URI must not have. */
  private static String path(UriInfo uri) {
    try {
      return Objects.requireNonNullElse(uri.getRequestUri().getRawPath(), "");
    } catch (RuntimeException e) {
      return "";
    }
  }
}
