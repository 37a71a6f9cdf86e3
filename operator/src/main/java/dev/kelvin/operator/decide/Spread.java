package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Keeps voters on different Kubernetes nodes through a replacement, if they are so before it. */
@NullMarked
final class Spread {
  private Spread() {}

  /**
   * Whether a pod without a vote has taken the Kubernetes node of a restarting voter. With a
   * required anti-affinity and a local volume, that voter could never run again.
   */
  static boolean displacesVoter(View view, Pod pod) {
    var node = node(view, pod.ordinal());
    return view.facts().placement().exclusive()
        && node.isPresent()
        && pod.node().filter(status -> hasNoVote(view, status)).isPresent()
        && view.facts().pods().stream()
            .filter(other -> !other.started() && node(view, other.ordinal()).equals(node))
            .anyMatch(other -> mayBeVoter(view, other, pod));
  }

  private static boolean hasNoVote(View view, NodeStatus node) {
    return node.blank()
        || node.state() == NodeStatus.State.REMOVED
        || (node.state() == NodeStatus.State.LEARNER
            && view.voters().stream().noneMatch(voter -> voter.id() == node.member()));
  }

  /** While no member answers, the pod with the older claim may be one. */
  private static boolean mayBeVoter(View view, Pod pod, Pod rival) {
    if (!view.members().isEmpty()) {
      return view.memberAt(pod.ordinal()).filter(member -> !member.learner()).isPresent();
    }
    return view.facts()
        .claim(pod.ordinal())
        .flatMap(
            own ->
                view.facts().claim(rival.ordinal()).filter(c -> c.created().isAfter(own.created())))
        .isPresent();
  }

  /**
   * Whether a new pod can be expected on a Kubernetes node of its own, or need not be.
   *
   * @param leaving ordinal of a pod whose Kubernetes node becomes free; -1 for none
   */
  static boolean hasRoom(View view, int leaving) {
    var placement = view.facts().placement();
    var usable = placement.nodes().usable();
    return !(isSpread(view) || placement.exclusive())
        || usable.isEmpty()
        || !taken(view, leaving).containsAll(usable);
  }

  /**
   * The Kubernetes node on which a pod without a member must not join, because it has a voter. A
   * pod other than the spare does join there if the cluster lacks a voter, or if no other node can
   * become free.
   */
  static Optional<String> conflict(View view, int ordinal) {
    var placement = view.facts().placement();
    var taken = taken(view, -1);
    boolean canWait =
        ordinal >= view.size()
            || (view.isWhole()
                && !(taken.containsAll(placement.nodes().usable())
                    && taken.containsAll(placement.closedNodes())));
    return node(view, ordinal)
        .filter(taken::contains)
        .filter(_ -> placement.exclusive() || (canWait && isSpread(view)));
  }

  private static boolean isSpread(View view) {
    var taken = taken(view, -1);
    return view.size() > 1 && taken.size() > 1 && Set.copyOf(taken).size() == taken.size();
  }

  private static List<String> taken(View view, int except) {
    return view.voters().stream()
        .filter(voter -> voter.ordinal() != except)
        .flatMap(voter -> node(view, voter.ordinal()).stream())
        .toList();
  }

  private static Optional<String> node(View view, int ordinal) {
    return Optional.ofNullable(view.facts().placement().nodes().ofPods().get(ordinal));
  }
}
