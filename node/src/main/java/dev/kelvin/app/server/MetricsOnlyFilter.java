package dev.kelvin.app.server;

import dev.kelvin.app.options.Address;
import dev.kelvin.server.rest.AdmissionFilter;
import dev.kelvin.server.rest.HttpConnections;
import dev.kelvin.server.rest.MetricsAccess;
import dev.kelvin.transport.ListenAddress;
import dev.kelvin.transport.VertxInternals;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

/**
 * Hides keys from the HTTP port with {@code --http-metrics-only}, and from {@code
 * --listen-metrics}. Many people may reach a port that was opened for Prometheus. Clients of the
 * client port still find all that the HTTP port has, but for the metrics of owners.
 */
@Singleton
public class MetricsOnlyFilter {
  /** Filters with a higher priority run first. This one runs before every handler that responds. */
  private static final int FIRST = 1500;

  void filter(@Observes Filters filters, Launch launch) {
    boolean everywhere = launch.options().httpMetricsOnly();
    var addresses =
        launch.options().listenAddresses().metrics().stream().map(Address::socketAddress).toList();
    if (everywhere || !addresses.isEmpty()) {
      filters.register(
          context ->
              check(
                  context,
                  everywhere
                      || ListenAddress.covers(
                          addresses,
                          VertxInternals.handlerContext(context.request())
                              .channel()
                              .localAddress())),
          FIRST);
    }
  }

  private static void check(RoutingContext context, boolean metricsOnly) {
    boolean relayed = HttpConnections.isRelayed(context.request());
    if (metricsOnly && !relayed) {
      MetricsAccess.showOwners(context);
    }
    if (!metricsOnly || AdmissionFilter.isForEverybody(context) || relayed) {
      context.next();
    } else {
      context
          .response()
          .setStatusCode(404)
          .end(
              "This port has only /health, /livez, /readyz, /metrics, /metrics/jvm and"
                  + " /version.\n");
    }
  }
}
