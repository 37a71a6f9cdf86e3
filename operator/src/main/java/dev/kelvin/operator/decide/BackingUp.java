package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.Tasks;
import dev.kelvin.operator.facts.WriterStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Runs the writer of backups, and reports its troubles. They hold up no other step. */
@NullMarked
public final class BackingUp implements Concern {
  static final String FAILS = "BackupFails";
  private static final String TWO_PRIMARIES = "TwoPrimaries";
  static final String RESTORE_FAILS = "RestoreFails";

  /** Waits for the first word of the writer, so that a ready cluster has a backup. */
  static final Concern STARTS =
      view -> {
        var tasks = view.facts().tasks();
        return Switching.needsWriter(view) && !isHealthy(tasks) && trouble(tasks).isEmpty()
            ? View.wait("BackupStarts", "waiting for the backup to start")
            : Optional.empty();
      };

  /** An election or a lost packet causes these. They count only when the lag grows. */
  private static final Set<String> PASSING = Set.of("ClusterUnreachable", "TargetUnreachable");

  private static final int MAX_LAG_SECONDS = 60;

  BackingUp() {}

  @Override
  public Optional<Step> next(View view) {
    return TaskSteps.keep(view, Task.BACKUP, Switching.needsWriter(view));
  }

  /** Whether backups are known to be written. */
  public static boolean isHealthy(Tasks tasks) {
    return started(tasks).isPresent() && trouble(tasks).isEmpty();
  }

  static Optional<WriterStatus> started(Tasks tasks) {
    return tasks
        .backups()
        .writer()
        .filter(writer -> !writer.reason().equals("Starting"))
        .filter(writer -> writer.window() != null || !isPassing(writer));
  }

  private static boolean isPassing(WriterStatus writer) {
    return PASSING.contains(writer.reason()) && !lags(writer);
  }

  private static boolean lags(WriterStatus writer) {
    return Objects.requireNonNullElse(writer.lagSeconds(), 0.0) > MAX_LAG_SECONDS;
  }

  static Optional<Trouble> trouble(Tasks tasks) {
    return tasks
        .trouble(Task.BACKUP)
        .or(() -> started(tasks).flatMap(BackingUp::failure))
        .map(
            why ->
                hasRival(tasks)
                    ? new Trouble(TWO_PRIMARIES, why)
                    : new Trouble(FAILS, "the backup fails: " + BackupFields.ofWriter(why)));
  }

  /** Whether a related cluster takes writes beside this one. */
  public static boolean hasRival(Tasks tasks) {
    return started(tasks).filter(writer -> writer.reason().equals(TWO_PRIMARIES)).isPresent();
  }

  private static Optional<String> failure(WriterStatus writer) {

    if (writer.healthy()) {
      return Objects.requireNonNullElse(writer.continuous(), false) && lags(writer)
          ? Optional.of("it is more than %d seconds behind the cluster".formatted(MAX_LAG_SECONDS))
          : Optional.empty();
    }
    return isPassing(writer)
        ? Optional.empty()
        : Optional.of(writer.reason() + ": " + writer.message());
  }

  static Optional<Trouble> restoreTrouble(View view) {
    return view.facts()
        .tasks()
        .backups()
        .restoreFailure()
        .map(
            why ->
                new Trouble(
                    RESTORE_FAILS,
                    "the backup cannot be restored: " + BackupFields.ofRestore(why)));
  }

  static Optional<Trouble> leftover(View view) {
    if (view.serving().isEmpty() || FoundingOnce.showsSnapshot(view)) {
      return Optional.empty();
    }
    return switch (view.facts().tasks().backups().leftover()) {
      case HARMLESS, PROVISION -> Optional.empty();
      case NOT_RESTORED ->
          Optional.of(
              new Trouble(
                  "BackupNotRestored",
                  "spec.bootstrap.fromBackup was not restored, because the cluster was there before: create a KvCluster with another name"));
      case PINNED ->
          Optional.of(
              new Trouble(
                  "RestorePinned",
                  "it would not come back with its newest state if it were created again: remove at and timeline from spec.bootstrap.fromBackup, where they change nothing now"));
    };
  }

  static Optional<Trouble> gap(View view) {
    return started(view.facts().tasks())
        .map(WriterStatus::gaps)
        .filter(gaps -> !gaps.isEmpty())
        .map(List::getLast)
        .map(
            gap ->
                new Trouble(
                    "BackupGap",
                    "its backup lacks the changes from %s to %s, so no moment between them can be restored"
                        .formatted(gap.from().time(), gap.to().time())));
  }

  static Optional<Trouble> snapshotsOnly(View view) {
    return started(view.facts().tasks())
        .filter(writer -> writer.reason().equals("OldClusterFormat"))
        .map(
            _ ->
                new Trouble(
                    "SnapshotsOnly",
                    "its backup has only snapshots until all members have run this release"));
  }
}
