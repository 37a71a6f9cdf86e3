package dev.kelvin.app.metrics;

import static dev.kelvin.app.metrics.Exposition.Type.GAUGE;

import dev.kelvin.store.HoldReport;
import org.jspecify.annotations.NullMarked;

/** Writes the metrics of the holds of backups. */
@NullMarked
final class HoldMetrics {
  private static final String NAME = "hold";

  private HoldMetrics() {}

  static void write(Exposition page, HoldReport report) {
    var holds = report.holds();
    page.gauge("kelvin_holds", "Backups for which changes are kept.", holds.size());
    page.gauge(
        "kelvin_holds_suspended",
        "1 while this member has no room for the compacted events that holds ask for.",
        report.suspended() ? 1 : 0);
    page.family(GAUGE, "kelvin_hold_revision", "Revision after which changes are kept.");
    holds.forEach(hold -> page.value(hold.getRevision(), NAME, hold.getName()));
    page.family(GAUGE, "kelvin_hold_lag_revisions", "Revisions after the hold.");
    holds.forEach(hold -> page.value(hold.getLagRevisions(), NAME, hold.getName()));
    page.family(GAUGE, "kelvin_hold_lag_records", "Records after the hold that are no events.");
    holds.forEach(hold -> page.value(hold.getLagRecords(), NAME, hold.getName()));
    page.family(GAUGE, "kelvin_hold_age_seconds", "Time since the hold was last renewed.");
    holds.forEach(hold -> page.value(hold.getAgeMillis() / 1000.0, NAME, hold.getName()));
    page.family(GAUGE, "kelvin_hold_broken", "1 if this member has removed events after the hold.");
    holds.forEach(hold -> page.value(hold.getBroken() ? 1 : 0, NAME, hold.getName()));
  }
}
