package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import org.jspecify.annotations.NullMarked;

/**
 * Lets a member that serves clients send them away before it is removed. A removed member refuses
 * them at once, while its pod stays in the services for seconds.
 */
@NullMarked
final class Draining {
  private Draining() {}

  /** Returns the step, or what has to come before it. */
  static Step before(View view, Step step) {
    if (!(step instanceof Step.Remove(_, long member, int ordinal, _))) {
      return step;
    }
    boolean hasClients =
        view.facts()
            .pod(ordinal)
            .flatMap(Pod::node)
            .filter(node -> node.member() == member && node.state() == NodeStatus.State.VOTER)
            .filter(node -> node.drain() != NodeStatus.Drain.DONE && !node.abstains())
            .isPresent();
    if (!hasClients) {
      return step;
    }
    // One at a time, so that the clients have somewhere to go.
    return view.facts().pods().stream()
        .filter(pod -> pod.node().filter(NodeStatus::drains).isPresent())
        .findFirst()
        .<Step>map(
            pod ->
                new Step.Wait(
                    "Draining",
                    "waiting for the clients of %s to move".formatted(view.pod(pod.ordinal()))))
        .orElseGet(() -> new Step.Drain(ordinal, member));
  }
}
