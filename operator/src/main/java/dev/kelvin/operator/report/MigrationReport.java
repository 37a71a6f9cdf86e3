package dev.kelvin.operator.report;

import dev.kelvin.operator.crd.MigrationStatus;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Facts;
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
  private static final String FOLLOWING = "Following";
  private static final String FAILING = "Failing";
  private static final String CREATING_USERS = "CreatingUsers";
  private static final String DONE = "Done";
  private static final String ABANDONING = "Abandoning";
  private static final String ABANDONED = "Abandoned";

  private MigrationReport() {}

  /**
   * @param progress empty while there is no leader
   */
  static @Nullable MigrationStatus of(
      Facts facts, Optional<Migration.Progress> progress, @Nullable MigrationStatus before) {
    var tasks = facts.tasks();
    if (tasks.migration().isEmpty()) {
      // The number of the last cutover stays, in case the field comes back.
      boolean open = progress.map(known -> known.phase() == Migration.Phase.FOLLOWING).orElse(true);
      return before == null || !open
          ? null
          : new MigrationStatus("Stopped", null, before.cutover(), before.cutoverFailure());
    }
    var migration = tasks.migration().get();
    var last = before == null ? STARTING : before.phase();
    var phase =
        progress
            .map(known -> phase(facts, migration, known.phase(), last))
            .orElseGet(
                () -> last.equals(FOLLOWING) || last.equals(FAILING) ? following(tasks) : last);
    return new MigrationStatus(
        phase,
        progress
            .filter(
                known ->
                    known.phase() == Migration.Phase.FOLLOWING
                        && following(tasks).equals(FOLLOWING))
            .map(Migration.Progress::lagRevisions)
            .orElse(null),
        migration.begunCutover() == 0 ? null : migration.begunCutover(),
        migration.cutoverFailure().isEmpty() || phase.equals(DONE) || phase.equals(CREATING_USERS)
            ? null
            : migration.cutoverFailure());
  }

  private static String phase(
      Facts facts, Migration migration, Migration.Phase known, String last) {
    var tasks = facts.tasks();
    // The members know that a migration is abandoned before its Job has lifted the fences of etcd.
    boolean abandoning = migration.abandon() && !tasks.is(Task.ABANDON, TaskRun.State.SUCCEEDED);
    return switch (known) {
      case NONE -> {
        if (migration.abandon()) {
          yield ABANDONED;
        }
        yield tasks.trouble(Task.FOLLOW).isPresent() ? FAILING : STARTING;
      }
      case FOLLOWING -> {
        if (tasks.is(Task.CUTOVER, TaskRun.State.RUNNING)) {
          yield "CuttingOver";
        }
        yield migration.abandon() ? ABANDONING : following(tasks);
      }
      case DONE -> last.equals(DONE) || usersCanLogIn(facts.auth()) ? DONE : CREATING_USERS;
      case ABANDONED -> abandoning && !last.equals(ABANDONED) ? ABANDONING : ABANDONED;
    };
  }

  private static String following(Tasks tasks) {
    if (tasks.trouble(Task.FOLLOW).isPresent()) {
      return FAILING;
    }
    return tasks.is(Task.FOLLOW, TaskRun.State.RUNNING) ? FOLLOWING : STARTING;
  }

  /** The operator adds the user {@code app} only after the cutover, because etcd can have one. */
  private static boolean usersCanLogIn(Auth auth) {
    return auth.declared().isEmpty()
        || (auth.outdated().isEmpty()
            && auth.present()
                .filter(present -> present.enabled() && present.wrong().isEmpty())
                .flatMap(Auth.Present::grants)
                .equals(auth.declared()));
  }
}
