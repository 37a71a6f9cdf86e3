package dev.kelvin.operator.report;

import dev.kelvin.operator.crd.MigrationStatus;
import dev.kelvin.operator.facts.Migration;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import dev.kelvin.operator.facts.Tasks;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Builds {@code status.migration}. */
@NullMarked
final class MigrationReport {
  private static final String STARTING = "Starting";
  private static final String DONE = "Done";
  private static final String ABANDONED = "Abandoned";

  private MigrationReport() {}

  /**
   * @param progress empty while there is no leader
   */
  static @Nullable MigrationStatus of(
      Tasks tasks, Optional<Migration.Progress> progress, @Nullable MigrationStatus before) {
    if (tasks.migration().isEmpty()) {
      // The number of the last cutover stays, in case the field comes back.
      boolean open = progress.map(known -> known.phase() == Migration.Phase.FOLLOWING).orElse(true);
      return before == null || !open
          ? null
          : new MigrationStatus("Stopped", null, before.cutover(), before.cutoverFailure());
    }
    var migration = tasks.migration().get();
    var phase =
        progress
            .map(
                known ->
                    switch (known.phase()) {
                      case NONE -> migration.abandon() ? ABANDONED : STARTING;
                      case FOLLOWING ->
                          tasks.is(Task.CUTOVER, TaskRun.State.RUNNING)
                              ? "CuttingOver"
                              : "Following";
                      case DONE -> DONE;
                      case ABANDONED -> ABANDONED;
                    })
            .orElse(before == null ? STARTING : before.phase());
    return new MigrationStatus(
        phase,
        progress
            .filter(
                known ->
                    known.phase() == Migration.Phase.FOLLOWING
                        && tasks.is(Task.FOLLOW, TaskRun.State.RUNNING))
            .map(Migration.Progress::lagRevisions)
            .orElse(null),
        migration.begunCutover() == 0 ? null : migration.begunCutover(),
        migration.cutoverFailure().isEmpty() || phase.equals(DONE)
            ? null
            : migration.cutoverFailure());
  }
}
