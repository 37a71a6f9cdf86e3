package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Operation;
import dev.kelvin.operator.facts.Task;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Deletes the Jobs that no operation needs any more. */
@NullMarked
final class LeftJobs implements Concern {
  @Override
  public Optional<Step> next(View view) {
    // The snapshot of a hibernation that was given up or put off gets old.
    boolean hibernating =
        view.isDuring(Operation.Kind.HIBERNATE) && view.facts().tasks().backups().wanted();
    return TaskSteps.delete(view, Task.HIBERNATE)
        .filter(_ -> !hibernating)
        .or(() -> TaskSteps.delete(view, Task.VOLUME));
  }
}
