package dev.kelvin.server.rest;

import dev.kelvin.login.Caller;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.trace.Trace;
import dev.kelvin.transport.ClientAddresses;
import dev.kelvin.transport.VertxInternals;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import org.jspecify.annotations.NullMarked;

/**
 * Decides who sees the metrics that name tenants, users and addresses. Nobody is refused, so that
 * wrong credentials do not stop the other metrics.
 */
@NullMarked
@Singleton
public class MetricsAccess {
  /** The order of the route: after the filters, and before {@link ScrapeQueue}. */
  public static final int ORDER = -2;

  private static final String SEES_OWNERS = "kelvin.sees-owners";

  private final RequestHandler requests;
  private final AdmissionFilter admission;

  @Inject
  MetricsAccess(RequestHandler requests, AdmissionFilter admission) {
    this.requests = requests;
    this.admission = admission;
  }

  public static void showOwners(RoutingContext context) {
    context.put(SEES_OWNERS, true);
  }

  public static boolean seesOwners(RoutingContext context) {
    return context.get(SEES_OWNERS, false);
  }

  void route(@Observes Router router) {
    router.get("/metrics").order(ORDER).handler(this::check);
  }

  private void check(RoutingContext context) {
    var http = context.request();
    if (!requests.access().isOn()) {
      showOwners(context);
    }
    // A client without the certificate that keys need must not try passwords here.
    if (seesOwners(context)
        || !http.headers().contains(HttpHeaders.AUTHORIZATION)
        || !admission.missing(http).isEmpty()) {
      context.next();
      return;
    }
    var address = ClientAddresses.of(VertxInternals.handlerContext(http).channel());
    var trace = new Trace("http", address, "GET /metrics");
    new CallerLookup(
            http,
            requests,
            trace,
            RequestEventLoop.current(),
            caller -> {
              if (isRoot(caller)) {
                showOwners(context);
              }
              context.next();
            },
            refusal -> {
              trace.refused(refusal);
              trace.end();
              context.next();
            })
        .start();
  }

  private boolean isRoot(Caller caller) {
    var rights = requests.access().rights(caller);
    return rights.state().admin(rights.client()) == null;
  }
}
