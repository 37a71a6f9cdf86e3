package dev.kelvin.operator.observe;

import dev.kelvin.operator.children.TaskBuilder;
import dev.kelvin.operator.children.TaskObject;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.Tasks;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What was read of the tasks of a cluster.
 *
 * @param built the Deployments and Jobs that follow from the spec, whether it is their time or not
 * @param present those that exist
 * @param builder builds further Jobs
 */
@NullMarked
public record TaskReading(
    Tasks facts,
    Map<Task, TaskObject> built,
    Map<Task, HasMetadata> present,
    Optional<TaskBuilder> builder) {
  public static final TaskReading NONE =
      new TaskReading(Tasks.NONE, Map.of(), Map.of(), Optional.empty());
}
