package dev.kelvin.operator.observe;

import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.facts.Slip;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the slips in a spec. The schema accepts them, because clusters can run with them. */
@NullMarked
final class Slips {
  private static final long MIB = 1 << 20;

  /** That of a node's smallest disk plan. */
  private static final long MIN_VOLUME_BYTES = 128 * MIB;

  private Slips() {}

  static List<Slip> of(Effective effective) {
    var spec = effective.spec();
    var slips = new ArrayList<Slip>();
    tinyRequest("resources", spec.resources()).ifPresent(slips::add);
    tinyRequest("taskResources", spec.taskResources()).ifPresent(slips::add);
    if (effective.storageBytes() < MIN_VOLUME_BYTES) {
      slips.add(
          new Slip(
              "StorageTooSmall",
              "spec.storage.size is %s, and a node needs at least 128Mi: raise it"
                  .formatted(effective.storage().size())));
    }
    if (spec.bootstrap() != null && !effective.namesOrigin() && effective.backup().isEmpty()) {
      slips.add(
          new Slip(
              "EmptyBootstrap",
              "spec.bootstrap is empty, so nothing is restored: set spec.bootstrap.fromBackup.target, or remove spec.bootstrap"));
    }
    return slips;
  }

  private static Optional<Slip> tinyRequest(
      String field, @Nullable ResourceRequirements resources) {
    return Optional.ofNullable(resources)
        .map(ResourceRequirements::getRequests)
        .map(requests -> requests.get("memory"))
        .filter(
            memory ->
                memory.getNumericalAmount().signum() > 0
                    && memory.getNumericalAmount().doubleValue() < MIB)
        .map(
            memory ->
                new Slip(
                    "MemoryRequestTooSmall",
                    "spec.%s.requests.memory is %s, which reserves next to nothing: write a unit such as 512Mi"
                        .formatted(field, memory)));
  }
}
