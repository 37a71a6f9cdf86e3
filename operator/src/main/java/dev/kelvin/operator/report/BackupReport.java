package dev.kelvin.operator.report;

import dev.kelvin.operator.crd.BackupStatus;
import dev.kelvin.operator.decide.BackingUp;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import dev.kelvin.operator.facts.Tasks;
import dev.kelvin.operator.facts.WriterStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Builds {@code status.backup}. While the writer is away, the last window stays and the lag grows.
 * A hibernated cluster has no lag.
 */
@NullMarked
final class BackupReport {
  private BackupReport() {}

  static @Nullable BackupStatus of(
      Tasks tasks, @Nullable BackupStatus before, boolean hibernated, Instant now) {
    if (!tasks.backups().wanted()) {
      return null;
    }
    var target = tasks.backups().target().orElseThrow();
    // An outdated writer can have another target, and one without a window knows nothing yet.
    var writer =
        tasks
            .run(Task.BACKUP)
            .filter(TaskRun::current)
            .flatMap(_ -> tasks.backups().writer())
            .filter(status -> status.window() != null);
    var last = Optional.ofNullable(before).filter(status -> target.equals(status.target()));
    var window = writer.map(WriterStatus::window);
    var to = window.map(span -> point(span.to())).or(() -> last.map(BackupStatus::restorableTo));
    var silence = tasks.backups().writerSilence();
    return new BackupStatus(
        BackingUp.isHealthy(tasks) && silence.isZero(),
        target,
        writer.map(WriterStatus::continuous).orElse(null),
        writer
            .map(WriterStatus::lagSeconds)
            .map(seconds -> Math.round(seconds) + silence.toSeconds())
            .or(() -> to.map(end -> Duration.between(Instant.parse(end.time()), now).toSeconds()))
            .filter(_ -> !hibernated)
            .orElse(null),
        window
            .map(span -> point(span.from()))
            .or(() -> last.map(BackupStatus::restorableFrom))
            .orElse(null),
        to.orElse(null),
        writer.map(WriterStatus::gaps).map(List::size).orElse(null),
        writer.map(WriterStatus::nextSnapshot).orElse(null),
        writer
            .map(WriterStatus::lastTest)
            .map(test -> new BackupStatus.TestRestore(test.time(), test.ok(), test.restored()))
            .or(() -> last.map(BackupStatus::lastTest))
            .orElse(null),
        BackingUp.hasRival(tasks) ? true : null);
  }

  static BackupStatus.Point point(WriterStatus.Point point) {
    return new BackupStatus.Point(point.revision(), point.time());
  }
}
