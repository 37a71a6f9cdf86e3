package dev.kelvin.operator.app;

import dev.kelvin.operator.crd.BackupStatus;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The gauges of {@code status.backup}. The operator exports them, so they also tell of a writer
 * that does not run.
 */
@NullMarked
enum BackupGauge {
  HEALTHY("Whether backups are being written"),
  LAG_SECONDS("Age of the newest state in the target"),
  WINDOW_SECONDS("Length of the newest window that can be restored"),
  GAPS("Gaps before that window"),
  LAST_TEST_TIMESTAMP_SECONDS("Time of the last test of the newest backup"),
  TWO_PRIMARIES("Whether a cluster of the same origin takes writes beside this one");

  final String description;

  BackupGauge(String description) {
    this.description = description;
  }

  String meterName() {
    return "kelvin.cluster.backup." + name().toLowerCase(Locale.ROOT).replace('_', '.');
  }

  /** Returns NaN for what is unknown. */
  double value(@Nullable BackupStatus status) {
    if (status == null) {
      return Double.NaN;
    }
    return switch (this) {
      case HEALTHY -> status.healthy() ? 1 : 0;
      case LAG_SECONDS -> number(status.lagSeconds());
      case WINDOW_SECONDS -> seconds(status.restorableTo()) - seconds(status.restorableFrom());
      case TWO_PRIMARIES -> Boolean.TRUE.equals(status.twoPrimaries()) ? 1 : 0;
      case GAPS -> number(status.gaps());
      case LAST_TEST_TIMESTAMP_SECONDS ->
          status.lastTest() == null ? Double.NaN : seconds(status.lastTest().time());
    };
  }

  private static double number(@Nullable Number value) {
    return value == null ? Double.NaN : value.doubleValue();
  }

  private static double seconds(BackupStatus.@Nullable Point point) {
    return point == null ? Double.NaN : seconds(point.time());
  }

  private static double seconds(String time) {
    return Instant.parse(time).toEpochMilli() / 1000.0;
  }
}
