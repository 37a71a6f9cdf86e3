package dev.kelvin.backup.writer;

import dev.kelvin.backup.Reason;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** The status of a writer in the text format of Prometheus. What is not known is left out. */
@NullMarked
final class WriterMetrics {
  private final StringBuilder text = new StringBuilder();

  private WriterMetrics() {}

  static String of(WriterStatus status) {
    var metrics = new WriterMetrics();
    metrics.add("healthy", "1 if the backup works.", status.healthy() ? 1 : 0);
    metrics.add(
        "continuous", "1 if changes are written between snapshots.", status.continuous() ? 1 : 0);
    metrics.add("lag_seconds", "Age of the newest state in the target.", status.lagSeconds());
    metrics.add("snapshots", "Snapshots of the timeline, up to 100.", status.snapshots().size());
    metrics.add("gaps", "Gaps of the timeline, up to 100.", status.gaps().size());
    metrics.add("stored_bytes", "Size of the timeline in the target.", status.storedBytes());
    metrics.add("failures_total", "Failed tries of the writer.", status.failures());
    metrics.add("warnings", "Warnings in the status.", status.warnings().size());
    metrics.add(
        "unrelated_timelines",
        "Timelines in the target from which the cluster does not descend.",
        status.unrelatedTimelines().size());
    metrics.add(
        "two_primaries",
        "1 if a related cluster takes writes beside this one.",
        status.reason() == Reason.TWO_PRIMARIES ? 1 : 0);
    var window = status.window();
    if (window != null) {
      metrics.addTime("window_start", "Start of the newest window.", window.from().time());
      metrics.addTime("window_end", "End of the newest window.", window.to().time());
    }
    var next = status.nextSnapshot();
    if (next != null) {
      metrics.addTime(
          "last_snapshot", "Time of the newest snapshot.", status.snapshots().getLast().time());
      metrics.addTime("next_snapshot", "When the next snapshot is due.", next);
    }
    var test = status.lastTest();
    if (test != null) {
      metrics.addTime("last_test", "Time of the last test restore.", test.time());
      metrics.add(
          "last_test_success", "1 if the last test restore found no fault.", test.ok() ? 1 : 0);
    }
    return metrics.text.toString();
  }

  private void addTime(String name, String help, Instant time) {
    add(name + "_timestamp_seconds", help, time.getEpochSecond());
  }

  private void add(String name, String help, Number value) {
    text.append(
        "# HELP %1$s %2$s\n# TYPE %1$s %3$s\n%1$s %4$s\n"
            .formatted(
                "kelvin_backup_" + name,
                help,
                name.endsWith("_total") ? "counter" : "gauge",
                value));
  }
}
