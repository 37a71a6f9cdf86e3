package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Pod;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Lets members find each other whose volumes come from a KvCluster with another name or namespace.
 * They know only the old addresses. Once they have a leader, each announces its new one.
 */
@NullMarked
final class NewAddresses {
  private NewAddresses() {}

  static Optional<Step> introduce(View view) {
    var pods =
        view.facts().pods().stream()
            .filter(pod -> !pod.deleting() && pod.node().filter(view::isOurs).isPresent())
            .toList();
    return pods.size() > 1 && pods.stream().anyMatch(NewAddresses::isLost)
        ? Optional.of(new Step.Introduce(pods.stream().map(Pod::ordinal).toList()))
        : Optional.empty();
  }

  /** Whether its member has no leader, and is listed at another address than that of its pod. */
  private static boolean isLost(Pod pod) {
    var node = pod.node().orElseThrow();
    return node.leader() == 0
        && node.members().stream()
            .anyMatch(member -> member.id() == node.member() && member.ordinal() != pod.ordinal());
  }
}
