package dev.kelvin.operator.facts;

import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Where the pods of a cluster run, and where they could.
 *
 * @param outages by the ordinal of the pod that is known to be affected
 */
@NullMarked
public record Placement(Domains nodes, Domains zones, Map<Integer, Outage> outages) {
  public static final Placement UNKNOWN =
      new Placement(new Domains(Map.of(), Set.of()), new Domains(Map.of(), Set.of()), Map.of());

  /**
   * The failure domains of one kind: Kubernetes nodes, or zones.
   *
   * @param ofPods the domain of each pod that is known to have one, by ordinal
   * @param usable the domains that are known to accept a new pod of the cluster
   */
  public record Domains(Map<Integer, String> ofPods, Set<String> usable) {}

  /**
   * A pod, or its volume, is tied to a Kubernetes node that is unreachable or was deleted.
   *
   * @param since from when on that is certain
   * @param avoidable whether another Kubernetes node would accept the pod with a new volume
   */
  public record Outage(Instant since, boolean avoidable) {}
}
