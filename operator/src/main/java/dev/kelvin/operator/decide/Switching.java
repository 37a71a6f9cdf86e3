package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Standby;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun.State;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Gives the cluster the role in the spec. The operator never decides that a cluster may take
 * writes: the task that promotes it does, through the backup target. So an outdated spec is safe.
 */
@NullMarked
final class Switching implements Concern {
  static final String FENCED = "Fenced";
  static final String IMPOSSIBLE = "RoleImpossible";
  private static final String FAILS = "StandbyFails";

  /** The backup of an idle primary notes the time once a minute. */
  private static final Duration MAX_LAG = Duration.ofMinutes(3);

  /** Waits until the cluster has its role. */
  static final Concern UNFINISHED = Switching::unfinished;

  @Override
  public Optional<Step> next(View view) {
    if (view.serving().isEmpty()) {
      return Optional.empty();
    }
    var wanted = task(view);
    return demotion(view)
        .filter(step -> !view.waitsAsRefused(step))
        .or(
            () ->
                Stream.of(Task.values())
                    .filter(Task::isOfStandby)
                    .filter(
                        task ->
                            !wanted.equals(Optional.of(task))
                                || view.facts().tasks().is(task, State.SUCCEEDED))
                    .flatMap(task -> TaskSteps.delete(view, task).stream())
                    .findFirst())
        .or(() -> wanted.flatMap(task -> TaskSteps.keep(view, task, true)));
  }

  static Standby role(View view) {
    return view.serving().map(NodeStatus::standby).orElse(Standby.NONE);
  }

  private static Optional<Step> demotion(View view) {
    boolean primary = role(view).isPrimary();
    var auth = view.facts().auth();
    boolean due =
        primary
            ? view.wanted().role().standby()
            : auth.knows(Auth.ROOT) && auth.present().isPresent() && !TaskSteps.rootCanLogIn(auth);
    return due ? Optional.of(new Step.Demote(view.cluster(), primary)) : Optional.empty();
  }

  /** The one task that the cluster needs for its role. */
  private static Optional<Task> task(View view) {
    var role = role(view);
    var wish = view.wanted().role();
    if (role.isPrimary() || !view.facts().tasks().backups().wanted()) {
      return Optional.empty();
    }
    if (wish.standby()) {
      return Optional.of(Task.STANDBY);
    }
    if (wish.failoverEpoch() == role.epoch() + 1 && role.timeline() != 0) {
      return Optional.of(Task.FAILOVER);
    }
    return role.role() == Standby.Role.FENCED ? Optional.empty() : Optional.of(Task.PROMOTE);
  }

  /**
   * Whether the writer of backups is to run. That of a new standby would begin a second timeline.
   * While no leader answers, it stays as it is.
   */
  static boolean needsWriter(View view) {
    var tasks = view.facts().tasks();
    var role = role(view);
    boolean standby = view.wanted().role().standby();
    if (view.serving().isEmpty()) {
      return tasks.backups().wanted() && tasks.run(Task.BACKUP).isPresent();
    }
    boolean isNew = role.timeline() == 0 && role.revision() <= 1;
    return tasks.backups().wanted()
        && (role.isPrimary() ? !(standby && isNew) : role.unstored() || role.recovered());
  }

  private static Optional<Step> unfinished(View view) {
    var role = role(view);
    var wish = view.wanted().role();
    if (role.isPrimary()) {
      if (!wish.standby()) {
        return Optional.empty();
      }
      return View.wait(
          "Demoting", "waiting until a backup follows the cluster, so that it can hand over");
    }
    if (!view.facts().tasks().backups().wanted()) {
      return View.wait(
          IMPOSSIBLE,
          "the cluster takes no writes, and needs spec.backup to follow or to be promoted");
    }
    var task = task(view);
    if (task.equals(Optional.of(Task.FAILOVER))) {
      return View.wait("FailingOver", "waiting for the failover");
    }
    if (role.role() == Standby.Role.FENCED) {
      return fenced(role, wish);
    }
    if (role.unstored()) {
      return View.wait("Demoting", "waiting for the backup of the last writes");
    }
    if (role.timeline() == 0 || role.reason().equals("Copying")) {
      return View.wait(
          "Copying",
          "%s",
          role.message().isEmpty() ? "waiting for a copy of the primary's data" : role.message());
    }
    if (wish.standby()) {
      return Optional.empty();
    }
    return view.facts().tasks().is(Task.PROMOTE, State.RUNNING)
        ? View.wait(
            "AwaitsDemotion",
            "another cluster is the primary: to be its standby, set spec.standby to true. Otherwise this one takes over when the primary has spec.standby: true; if the primary is lost, set spec.failover to %d",
            role.epoch() + 1)
        : View.wait("Promoting", "waiting for the task that promotes the cluster");
  }

  private static Optional<Step> fenced(Standby role, Standby.Wish wish) {
    if (role.recovered()) {
      return View.wait(
          "AwaitsRecord",
          "the recovered cluster opens when the backup destination confirms that no standby has taken over; if the destination is lost, set spec.failover to %d",
          role.epoch() + 1);
    }
    if (!wish.standby()) {
      return View.wait(
          FENCED,
          "another cluster is the primary: to be its standby, set spec.standby to true, which discards nothing unasked; to take its place, set spec.failover to %d",
          role.epoch() + 1);
    }
    return role.reason().equals(FENCED)
        ? View.wait(FENCED, "%s", BackupFields.ofStandby(role.message()))
        : View.wait("Copying", "waiting for a copy of the new primary's data");
  }

  static Optional<Trouble> trouble(View view) {
    var role = role(view);
    var task = task(view);
    if (task.isEmpty()) {
      return Optional.empty();
    }
    return view.facts()
        .tasks()
        .trouble(task.get())
        .or(
            () ->
                Optional.of(role.reason() + ": " + role.message())
                    .filter(_ -> !Set.of("", "Copying", FENCED).contains(role.reason())))
        .map(why -> new Trouble(FAILS, "the standby fails: " + BackupFields.ofStandby(why)))
        .or(
            () ->
                Optional.of(
                        new Trouble(
                            "StandbyLags",
                            "the standby has no news of a primary for more than %d minutes: see that there is one, and that its backup works"
                                .formatted(MAX_LAG.toMinutes())))
                    .filter(
                        _ ->
                            role.role() == Standby.Role.STANDBY
                                && role.lag().compareTo(MAX_LAG) > 0));
  }
}
