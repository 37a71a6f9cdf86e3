package dev.kelvin.app.metrics;

import static dev.kelvin.app.metrics.Exposition.Type.COUNTER;
import static dev.kelvin.app.metrics.Exposition.Type.GAUGE;

import dev.kelvin.server.cache.TcpServerMeter;
import java.util.List;
import java.util.Locale;

/** Writes the metrics of the TCP servers that are open. */
final class TcpMetrics {
  private static final String LABEL = "door";

  private TcpMetrics() {}

  static void write(Exposition page, List<TcpServerMeter> meters) {
    if (meters.isEmpty()) {
      return;
    }
    page.family(GAUGE, "kelvin_tcp_connections", "Open connections of a TCP port.");
    meters.forEach(meter -> page.value(meter.connections(), LABEL, meter.protocol()));
    page.family(COUNTER, "kelvin_tcp_connections_total", "What became of connections.");
    for (var meter : meters) {
      page.value(meter.accepted(), LABEL, meter.protocol(), "outcome", "accepted");
      page.value(meter.refused(), LABEL, meter.protocol(), "outcome", "refused");
      page.value(meter.timedOut(), LABEL, meter.protocol(), "outcome", "too_slow");
    }
    page.family(COUNTER, "kelvin_tcp_requests_total", "Requests answered, by result.");
    for (var meter : meters) {
      for (var result : TcpServerMeter.Result.values()) {
        var name = result.name().toLowerCase(Locale.ROOT);
        page.value(meter.answered(result), LABEL, meter.protocol(), "result", name);
      }
    }
  }
}
