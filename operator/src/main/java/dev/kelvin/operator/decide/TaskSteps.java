package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The steps that start and delete tasks. One that was refused does not hold up the others. */
@NullMarked
final class TaskSteps {
  private TaskSteps() {}

  /** Keeps a task up to date while it is wanted, and deletes it afterwards. */
  static Optional<Step> keep(View view, Task task, boolean wanted) {
    if (!wanted) {
      return delete(view, task);
    }
    return view.facts().tasks().run(task).filter(TaskRun::current).isPresent()
        ? Optional.empty()
        : start(view, task);
  }

  /** Returns no step while the task would fail for a reason that is known. */
  static Optional<Step> start(View view, Task task) {
    var facts = view.facts();
    return facts.pods().stream().anyMatch(Pod::ready)
            && (task.isOfStandby() ? rootCanLogIn(facts.auth()) : canLogIn(facts.auth()))
            && !facts.tasks().missing().containsKey(task)
        ? unlessRefused(view, new Step.StartTask(task))
        : Optional.empty();
  }

  static Optional<Step> delete(View view, Task task) {
    return view.facts()
        .tasks()
        .run(task)
        .flatMap(_ -> unlessRefused(view, new Step.DeleteTask(task)));
  }

  private static Optional<Step> unlessRefused(View view, Step step) {
    return view.waitsAsRefused(step) ? Optional.empty() : Optional.of(step);
  }

  /** The standby of a primary without authentication asks for no login. */
  static boolean rootCanLogIn(Auth auth) {
    return auth.declared().isEmpty()
        || auth.present()
            .filter(present -> present.grants().isPresent())
            .filter(present -> !present.wrong().contains(Auth.ROOT))
            .isPresent();
  }

  private static boolean canLogIn(Auth auth) {
    return auth.declared().isEmpty()
        || auth.present()
            .filter(present -> present.enabled() && !present.wrong().contains(Auth.OPERATOR))
            .flatMap(Auth.Present::grants)
            .filter(grants -> grants.users().containsKey(Auth.OPERATOR))
            .isPresent();
  }
}
