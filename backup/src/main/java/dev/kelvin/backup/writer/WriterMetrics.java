package dev.kelvin.backup.writer;

import dev.kelvin.backup.Reason;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** The status of a writer in the text format of Prometheus. What is not known is left out. */
@NullMarked
final class WriterMetrics {
  private static final String PREFIX = "kelvin_backup_";

  private final MetricSnapshots.Builder all = MetricSnapshots.builder();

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
    metrics.all.metricSnapshot(
        CounterSnapshot.builder()
            .name(PREFIX + "failures")
            .help("Failed tries of the writer.")
            .dataPoint(CounterDataPointSnapshot.builder().value((double) status.failures()).build())
            .build());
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
    return PrometheusTextFormatWriter.create().toDebugString(metrics.all.build());
  }

  private void addTime(String name, String help, Instant time) {
    add(name + "_timestamp_seconds", help, time.getEpochSecond());
  }

  private void add(String name, String help, Number value) {
    all.metricSnapshot(
        GaugeSnapshot.builder()
            .name(PREFIX + name)
            .help(help)
            .dataPoint(GaugeDataPointSnapshot.builder().value(value.doubleValue()).build())
            .build());
  }
}
