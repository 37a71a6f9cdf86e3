package dev.kelvin.operator.facts;

import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Where the pods of a cluster run, and where they could.
 *
 * @param closedNodes the Kubernetes nodes that the pods select, and that are cordoned or not ready
 * @param exclusive whether the scheduler never puts two of the pods on one Kubernetes node
 * @param outages by the ordinal of the pod that is known to be affected
 */
@NullMarked
public record Placement(
    Domains nodes,
    Domains zones,
    Set<String> closedNodes,
    boolean exclusive,
    Map<Integer, Outage> outages) {
  public static final Placement UNKNOWN =
      new Placement(
          new Domains(Map.of(), Set.of()),
          new Domains(Map.of(), Set.of()),
          Set.of(),
          false,
          Map.of());

  /**
   * The failure domains of one kind: Kubernetes nodes, or zones.
   *
   * @param ofPods by ordinal, the domain that a pod is known to be in, or to need for its volume
   * @param usable the domains that are known to accept a new pod of the cluster
   */
  public record Domains(Map<Integer, String> ofPods, Set<String> usable) {}

  /**
   * A pod, or its volume, is tied to a Kubernetes node that is unreachable or was deleted.
   *
   * @param since from when on that is certain
   * @param cordoned whether that Kubernetes node is under maintenance
   */
  public record Outage(Instant since, boolean cordoned) {}
}
