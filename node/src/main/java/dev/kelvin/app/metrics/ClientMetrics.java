package dev.kelvin.app.metrics;

import static dev.kelvin.app.metrics.Exposition.Type.COUNTER;

import dev.kelvin.group.ClientUpkeep;
import dev.kelvin.proto.history.LeaseExpiry.Reason;
import dev.kelvin.store.model.LeaseExpiries;
import dev.kelvin.transport.ClientDrain;
import java.util.EnumSet;
import org.jspecify.annotations.NullMarked;

/** Writes the metrics of lease holders, and of moved connections. */
@NullMarked
final class ClientMetrics {
  private ClientMetrics() {}

  static void write(Exposition page, ClientUpkeep clients) {
    page.family(
        COUNTER,
        "kelvin_lease_expiries_total",
        "Leases of clients that this member ended as leader.");
    for (var reason : EnumSet.complementOf(EnumSet.of(Reason.UNRECOGNIZED))) {
      page.value(clients.expiries().count(reason), "reason", LeaseExpiries.label(reason));
    }
    page.counter(
        "kelvin_lease_late_renewals_total",
        "Renewals that succeeded after two thirds of the TTL.",
        clients.holders().lateRenewals());
    page.gauge(
        "kelvin_leases_overdue",
        "Leases whose renewal is missing after two thirds of the TTL.",
        clients.holders().overdueLeases());
    page.counter(
        "kelvin_connections_moved_total",
        "Connections whose clients were asked to connect again, because this member leaves.",
        ClientDrain.PROCESS.movedConnections());
  }
}
