package dev.kelvin.server.rest;

import dev.kelvin.transport.PortTls;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Refuses clients that the client port would not admit, because they have no TLS or no certificate.
 * Health, metrics and version are for everybody, because most probes and Prometheus have neither.
 */
@Singleton
public class AdmissionFilter {
  /** Filters with a higher priority run first. This one runs before every handler that responds. */
  private static final int FIRST = 1500;

  private static final Pattern FOR_EVERYBODY =
      Pattern.compile("/(health|(livez|readyz)(/[^/]*)?|metrics(/jvm)?|version)");

  private final PortTls tls;

  @Inject
  AdmissionFilter(PortTls tls) {
    this.tls = tls;
  }

  void filter(@Observes Filters filters) {
    if (tls.isOn()) {
      filters.register(this::check, FIRST);
    }
  }

  /** Whether a request is for health, metrics or version. */
  public static boolean isForEverybody(RoutingContext context) {
    return FOR_EVERYBODY.matcher(context.normalizedPath()).matches();
  }

  private void check(RoutingContext context) {
    var missing = isForEverybody(context) ? "" : missing(context.request());
    if (missing.isEmpty()) {
      context.next();
    } else {
      new Problem(403, missing).answer(context.response());
    }
  }

  /** Returns what a client needs to be admitted; empty if it has everything. */
  String missing(HttpServerRequest request) {
    var session = request.sslSession();
    if (session == null) {
      return tls.isOptional() || HttpConnections.isRelayed(request)
          ? ""
          : "TLS is required: use https://";
    }
    return tls.needsCertificate() && !hasCertificate(session)
        ? "a client certificate is required"
        : "";
  }

  private static boolean hasCertificate(SSLSession session) {
    try {
      return session.getPeerCertificates().length > 0;
    } catch (SSLPeerUnverifiedException e) {
      return false;
    }
  }
}
