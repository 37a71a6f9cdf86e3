package dev.kelvin.operator.model;

import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import dev.kelvin.operator.facts.TaskRun.State;
import dev.kelvin.operator.facts.WriterStatus;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** The writer of backups, and the Job that takes the last one before a hibernation. */
final class ModelBackups {
  private static final WriterStatus HEALTHY =
      new WriterStatus(
          true, "Running", null, null, null, null, null, null, null, null, null, false);

  /** Whether the spec asks for backups. */
  boolean wanted;

  /** Whether the target refuses snapshots. */
  boolean broken;

  /** The latest generation of the spec for which a last backup was saved. */
  long savedGeneration;

  private final Map<Task, State> states = new EnumMap<>(Task.class);
  private long jobGeneration;

  void start(Task task, long generation) {
    states.put(task, State.RUNNING);
    if (task == Task.HIBERNATE) {
      jobGeneration = generation;
    }
  }

  void delete(Task task) {
    states.remove(task);
  }

  void tick(Random random, boolean served) {
    if (states.get(Task.HIBERNATE) == State.RUNNING && served && !broken && random.nextBoolean()) {
      states.put(Task.HIBERNATE, State.SUCCEEDED);
      savedGeneration = jobGeneration;
    }
  }

  Map<Task, TaskRun> runs(long generation) {
    Map<Task, TaskRun> runs = new EnumMap<>(Task.class);
    states.forEach(
        (task, state) ->
            runs.put(
                task,
                new TaskRun(
                    state,
                    task == Task.BACKUP || jobGeneration == generation,
                    broken && state == State.RUNNING ? "BucketMissing" : "")));
    return runs;
  }

  Optional<WriterStatus> writer() {
    return states.containsKey(Task.BACKUP) ? Optional.of(HEALTHY) : Optional.empty();
  }
}
