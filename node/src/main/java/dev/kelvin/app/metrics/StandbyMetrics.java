package dev.kelvin.app.metrics;

import static dev.kelvin.app.metrics.Exposition.Type.GAUGE;

import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.store.model.Standbys;
import org.jspecify.annotations.NullMarked;

/** The role of the cluster, and how well it follows its primary. */
@NullMarked
final class StandbyMetrics {
  private StandbyMetrics() {}

  static void write(Exposition page, JournalState journal, long nowMillis) {
    var standby = journal.getStandby();
    page.gauge(
        "kelvin_standby",
        "1 if the cluster is a standby.",
        standby.getRole() == ClusterRole.STANDBY ? 1 : 0);
    page.gauge(
        "kelvin_standby_fenced",
        "1 if the cluster is fenced.",
        standby.getRole() == ClusterRole.FENCED ? 1 : 0);
    long lagMillis = Standbys.lagMillis(journal, nowMillis);
    page.family(
        GAUGE,
        "kelvin_standby_lag_seconds",
        "Age of a standby's newest state; 0 in a primary, and -1 before the first copy.");
    page.value(lagMillis < 0 ? -1 : lagMillis / 1000.0);
    page.gauge(
        "kelvin_standby_failing",
        "1 while a standby has a reason not to follow its primary.",
        standby.getProgress().getReason().isEmpty() ? 0 : 1);
  }
}
