package dev.kelvin.operator.facts;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The tasks of a cluster.
 *
 * @param runs those that have a Deployment or Job
 * @param missing which Secret or valid setting a task lacks, in words
 * @param migration empty if the spec asks for none
 */
@NullMarked
public record Tasks(
    Map<Task, TaskRun> runs,
    Map<Task, String> missing,
    Optional<Migration> migration,
    Backups backups) {
  public static final Tasks NONE = new Tasks(Map.of(), Map.of(), Optional.empty(), Backups.NONE);

  public Optional<TaskRun> run(Task task) {
    return Optional.ofNullable(runs.get(task));
  }

  public boolean is(Task task, TaskRun.State state) {
    return run(task).filter(run -> run.state() == state).isPresent();
  }

  /** Why a task cannot start, does not run or has failed. */
  public Optional<String> trouble(Task task) {
    return Optional.ofNullable(missing.get(task))
        .or(() -> run(task).map(TaskRun::trouble).filter(trouble -> !trouble.isEmpty()));
  }
}
