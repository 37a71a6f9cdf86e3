package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Has a snapshot saved before a cluster with backups hibernates. No pod stops without it. */
@NullMarked
final class LastBackup {
  static final String FAILS = "LastBackupFails";

  private LastBackup() {}

  /** Returns empty if the snapshot is saved, or if the spec names no target for one. */
  static Optional<Step> take(View view) {
    var tasks = view.facts().tasks();
    boolean saved =
        tasks.run(Task.HIBERNATE).filter(TaskRun::current).isPresent()
            && tasks.is(Task.HIBERNATE, TaskRun.State.SUCCEEDED);
    if (saved || !tasks.backups().wanted() || !Switching.role(view).isPrimary()) {
      return Optional.empty();
    }
    // With a volume claim as the target, the Job can only run beside the writer.
    return BackingUp.STARTS
        .next(view)
        .or(() -> TaskSteps.keep(view, Task.HIBERNATE, true))
        .or(() -> tasks.trouble(Task.HIBERNATE).flatMap(LastBackup::failure))
        .or(() -> View.wait("LastBackup", "waiting for the last backup"));
  }

  private static Optional<Step> failure(String why) {
    return View.wait(
        FAILS,
        "the cluster stays awake, because its last backup fails: %s; correct that, or remove spec.backup to hibernate without it",
        BackupFields.ofWriter(why));
  }
}
