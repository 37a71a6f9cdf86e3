package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Operation;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The next step for a cluster, and what the status reports about it.
 *
 * @param budget {@code minAvailable} that the PodDisruptionBudget is to have; 0 for none
 * @param operation the operation in progress, which the status is to record
 */
public record Decision(
    Step step,
    int budget,
    Optional<Operation> operation,
    List<Condition> conditions,
    Summary summary) {
  /**
   * The reason to wait of a cluster that matches its spec, except for an upgrade that has to wait.
   */
  static final String UPGRADE_WAITS = "UpgradeWaits";

  /** The reasons to wait of a cluster that has nothing to do. */
  private static final Set<String> AT_REST =
      Set.of("AsSpecified", "Paused", UPGRADE_WAITS, Hibernation.ASLEEP);

  public Decision {
    conditions = List.copyOf(conditions);
  }

  /** Whether the cluster has nothing to do. */
  public boolean isAtRest() {
    return isAtRest(step);
  }

  static boolean isAtRest(Step step) {
    return step instanceof Step.Wait(var reason, _) && AT_REST.contains(reason);
  }

  /** Whether the condition of this type is true. */
  public boolean holds(Condition.Type type) {
    return conditions.stream().anyMatch(c -> c.type() == type && c.holds());
  }
}
