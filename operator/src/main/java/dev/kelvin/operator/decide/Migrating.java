package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Migration;
import dev.kelvin.operator.facts.Migration.Phase;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun.State;
import dev.kelvin.operator.facts.Tasks;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Fills the cluster from a running etcd. A cutover stops etcd's writes, so each one that the spec
 * asks for is begun once, and is never interrupted.
 */
@NullMarked
final class Migrating implements Concern {
  static final String FAILS = "MigrationFails";
  static final String CUTOVER_FAILED = "CutoverFailed";
  static final String STOPPED = "MigrationStopped";

  /** No member is taken away while etcd is fenced. */
  static final Concern CUTTING_OVER =
      view ->
          view.facts().tasks().is(Task.CUTOVER, State.RUNNING)
              ? View.wait("Migrating", "waiting for the cutover to end")
              : Optional.empty();

  private static final String FENCE =
      "; an interrupted cutover can have left etcd fenced (etcdctl alarm list, etcdctl alarm disarm)";

  /** Waits until the cluster takes writes. */
  static final Concern UNFINISHED = Migrating::unfinished;

  @Override
  public Optional<Step> next(View view) {
    var tasks = view.facts().tasks();
    if (view.serving().isEmpty() || tasks.is(Task.CUTOVER, State.RUNNING)) {
      return Optional.empty();
    }
    if (tasks.migration().isEmpty()) {
      return Stream.of(Task.FOLLOW, Task.CUTOVER, Task.ABANDON)
          .filter(task -> !(task == Task.FOLLOW && renewsLeases(view, State.RUNNING)))
          .flatMap(task -> TaskSteps.delete(view, task).stream())
          .findFirst();
    }
    var migration = tasks.migration().get();
    boolean over = phase(view) == Phase.DONE || phase(view) == Phase.ABANDONED;
    return TaskSteps.keep(view, Task.FOLLOW, !over && !migration.abandon())
        .filter(_ -> !renewsLeases(view, State.RUNNING) && !renewsLeases(view, State.WAITING))
        .or(() -> migration.abandon() ? abandon(view) : cutOver(view, migration));
  }

  /** After the cutover, the follower renews etcd's leases. It exits when etcd is stopped. */
  private static boolean renewsLeases(View view, State state) {
    return phase(view) == Phase.DONE && view.facts().tasks().is(Task.FOLLOW, state);
  }

  private static Optional<Step> cutOver(View view, Migration migration) {
    boolean late =
        !migration.cutoverFailure().isEmpty()
            && view.facts().tasks().is(Task.CUTOVER, State.WAITING);
    if (migration.cutover() == 0 || late) {
      return TaskSteps.delete(view, Task.CUTOVER);
    }
    return migration.cutover() > migration.begunCutover()
            && phase(view) == Phase.FOLLOWING
            && view.operation().isEmpty()
        ? TaskSteps.start(view, Task.CUTOVER)
        : Optional.empty();
  }

  private static Optional<Step> abandon(View view) {
    return TaskSteps.delete(view, Task.CUTOVER)
        .or(
            () ->
                view.facts().tasks().is(Task.ABANDON, State.SUCCEEDED)
                    ? Optional.empty()
                    : TaskSteps.keep(view, Task.ABANDON, isAbandoning(view)));
  }

  /** The phase changes before the fences are lifted, so only the Job knows that all is done. */
  private static boolean isAbandoning(View view) {
    var tasks = view.facts().tasks();
    return tasks.migration().filter(Migration::abandon).isPresent()
        && (phase(view) == Phase.FOLLOWING || phase(view) == Phase.ABANDONED)
        && !tasks.is(Task.ABANDON, State.SUCCEEDED);
  }

  private static Phase phase(View view) {
    return view.serving().map(leader -> leader.migration().phase()).orElse(Phase.NONE);
  }

  private static Optional<Step> unfinished(View view) {
    return trouble(view)
        .flatMap(Trouble::await)
        .or(
            () ->
                view.facts()
                    .tasks()
                    .migration()
                    .filter(_ -> phase(view) != Phase.DONE)
                    .map(migration -> new Step.Wait("Migrating", awaited(view, migration))));
  }

  private static String awaited(View view, Migration migration) {
    if (migration.abandon()) {
      return "the migration is being abandoned";
    }
    if (phase(view) == Phase.NONE) {
      return "waiting for the first data from etcd";
    }
    return migration.cutover() > 0
        ? "waiting for the cutover to begin"
        : "the cluster follows etcd, and takes no writes until you set spec.bootstrap.fromEtcd.cutover to "
            + (migration.begunCutover() + 1L);
  }

  static Optional<Trouble> trouble(View view) {
    var tasks = view.facts().tasks();
    var phase = phase(view);
    if (view.serving().isEmpty() || phase == Phase.DONE) {
      return Optional.empty();
    }
    if (phase == Phase.ABANDONED || tasks.migration().filter(Migration::abandon).isPresent()) {
      boolean unfenced = phase == Phase.NONE || tasks.is(Task.ABANDON, State.SUCCEEDED);
      return isAbandoning(view)
          ? failure(tasks, Task.ABANDON)
          : Optional.of(
              new Trouble(
                  STOPPED,
                  "the migration was abandoned: delete the KvCluster and its volume claims"
                      + (unfenced ? "" : FENCE)));
    }
    if (tasks.migration().isEmpty()) {
      return phase == Phase.NONE
          ? Optional.empty()
          : Optional.of(
              new Trouble(
                  STOPPED,
                  "the cluster takes no writes before a cutover: put spec.bootstrap.fromEtcd back"
                      + FENCE));
    }
    var migration = tasks.migration().get();
    if (migration.cutover() == 0 || migration.cutover() > migration.begunCutover()) {
      return failure(tasks, Task.FOLLOW);
    }
    return migration.cutoverFailure().isEmpty()
        ? failure(tasks, Task.CUTOVER)
        : Optional.of(
            new Trouble(
                CUTOVER_FAILED,
                "cutover %d has failed: %s; to try again, set spec.bootstrap.fromEtcd.cutover to %d. If its pod was killed, etcd can refuse writes until then, or until you set abandon%s"
                    .formatted(
                        migration.begunCutover(),
                        migration.cutoverFailure(),
                        migration.begunCutover() + 1L,
                        failure(tasks, Task.FOLLOW)
                            .map(also -> "; " + also.message())
                            .orElse(""))));
  }

  static Optional<Trouble> risk(View view) {
    return view.facts()
        .tasks()
        .migration()
        .filter(migration -> migration.abandon() && phase(view) == Phase.DONE)
        .map(
            _ ->
                new Trouble(
                    "AbandonedTooLate",
                    "the cutover was done before it could be abandoned: etcd stays fenced, and this cluster takes the writes"));
  }

  private static Optional<Trouble> failure(Tasks tasks, Task task) {
    return tasks
        .trouble(task)
        .map(why -> new Trouble(FAILS, "kelvin migrate %s fails: %s".formatted(task.word(), why)));
  }
}
