package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.StatefulSet;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adopts a cluster that was founded earlier: if there is any trace of a founding, it is copied into
 * the status. A trace is a mark on the StatefulSet or on a volume claim, or a node with data. If
 * the recorded cluster was recovered as a new one, the new one is adopted.
 *
 * <p>Waits while a StatefulSet belongs to another owner, and while Kubernetes still deletes objects
 * of an earlier KvCluster with the same name.
 */
final class Adoption implements Concern {
  static final String STATEFUL_SET_STAYS = "StatefulSetStays";

  /**
   * After this time, the status asks for a person to look at a StatefulSet that is still being
   * deleted.
   */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @Override
  public Optional<Step> next(View view) {
    var facts = view.facts();
    var leaving = facts.statefulSet().flatMap(StatefulSet::leaving);
    if (leaving.isPresent()) {
      return leaving.get().plus(PATIENCE).isBefore(view.now())
          ? View.wait(
              STATEFUL_SET_STAYS,
              "StatefulSet %s has been going since %s: see what its pods wait for; those of a machine that is gone for good are deleted by kubectl delete pod --force",
              view.wanted().name(),
              leaving.get())
          : View.wait(
              "StatefulSetLeaves",
              "StatefulSet %s is being deleted; waiting until it is gone",
              view.wanted().name());
    }
    if (facts.statefulSet().filter(s -> !s.ours()).isPresent()) {
      return View.wait(
          "ForeignStatefulSet",
          "a StatefulSet %s of another owner is there; waiting until it is gone",
          view.wanted().name());
    }
    var traces = traces(facts);
    if (view.founding().isPresent()) {
      long known = view.founding().get().clusterId();
      return successor(facts, known).map(Step.AdoptFounding::new);
    }
    if (traces.size() > 1) {
      return View.wait(
          "FoundingsConflict",
          "traces of several clusters are there (%s) and the status tells of none; each can be the last copy of its cluster, so set the reclaim policy of their volumes to Retain before you delete the volume claims of those that are not meant",
          traces.keySet().stream().map(View::hex).collect(Collectors.joining(", ")));
    }
    if (traces.isEmpty() && isLeaving(facts)) {
      return View.wait(
          "PodsLeave",
          "pods or volumes of a KvCluster %s that was deleted are still going",
          view.wanted().name());
    }
    return traces.values().stream().findFirst().map(Step.AdoptFounding::new);
  }

  private static boolean isLeaving(Facts facts) {
    return facts.claims().stream().anyMatch(Claim::deleting)
        || facts.pods().stream().anyMatch(Pod::deleting);
  }

  /**
   * The foundings that there are traces of, by cluster ID. Clusters that another one was recovered
   * from are left out.
   */
  static Map<Long, Founding> traces(Facts facts) {
    Map<Long, Founding> found = new TreeMap<>();
    var written =
        Stream.concat(
                facts.statefulSet().flatMap(StatefulSet::founding).stream(),
                facts.claims().stream()
                    .filter(c -> !c.deleting())
                    .map(Claim::founding)
                    .flatMap(Optional::stream))
            .toList();
    written.forEach(f -> found.putIfAbsent(f.clusterId(), f));
    var nodes = nodes(facts);
    nodes.forEach(n -> found.putIfAbsent(n.cluster(), new Founding(n.cluster(), n.incarnation())));
    Set<Long> superseded = new HashSet<>();
    nodes.forEach(n -> superseded.addAll(n.ancestors()));
    found.keySet().removeAll(superseded);
    return found;
  }

  /**
   * The founding of the cluster that was recovered from the known one, if a voter of it answers.
   */
  private static Optional<Founding> successor(Facts facts, long known) {
    return nodes(facts).stream()
        .filter(n -> n.state() == NodeStatus.State.VOTER && n.ancestors().contains(known))
        .min(Comparator.comparingInt(n -> n.ancestors().indexOf(known)))
        .map(n -> new Founding(n.cluster(), n.incarnation()));
  }

  private static List<NodeStatus> nodes(Facts facts) {
    return facts.pods().stream()
        .filter(p -> !p.deleting())
        .flatMap(p -> p.node().stream())
        .filter(n -> n.cluster() != 0)
        .toList();
  }
}
