package dev.kelvin.operator.decide;

import dev.kelvin.operator.decide.Alarms.Trouble;
import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces members with damaged data, one at a time, while the others are a healthy quorum. The
 * member is removed, its node sets the data aside, and {@link Membership} lets it join again.
 */
@NullMarked
final class Repair implements Concern {
  static final String DAMAGED = "DataDamaged";

  /** Waits for a person if the members without damage can be no quorum. */
  static final Concern IMPOSSIBLE =
      view -> isImpossible(view) ? trouble(view).flatMap(Trouble::await) : Optional.empty();

  @Override
  public Optional<Step> next(View view) {
    var pods = damaged(view).stream().filter(pod -> pod.ordinal() < view.goal()).toList();
    for (var pod : pods) {
      if (member(view, pod).isEmpty()) {
        return view.voters().stream().filter(view::healthy).count()
                >= View.majority(view.voters().size())
            ? Optional.of(new Step.SetAside(pod.ordinal(), node(pod).member()))
            : view.quorumAtRisk(
                "%s gives its damaged data up once the voters are a healthy quorum",
                view.pod(pod.ordinal()));
      }
    }
    boolean joining =
        view.learner().isPresent()
            || view.facts().pods().stream()
                .anyMatch(
                    pod ->
                        pod.ordinal() < view.goal()
                            && pod.node().filter(NodeStatus::blank).isPresent());
    return pods.stream()
        .flatMap(pod -> member(view, pod).stream())
        .filter(member -> member.learner() || (!joining && view.mayMiss(member)))
        .findFirst()
        .map(
            member ->
                new Step.Remove(
                    view.cluster(), member.id(), member.ordinal(), "its data is damaged"));
  }

  static List<Pod> damaged(View view) {
    return view.facts().pods().stream()
        .filter(
            pod ->
                !pod.deleting()
                    && pod.node()
                        .filter(
                            node ->
                                node.state() == NodeStatus.State.DAMAGED && !view.isForeign(node))
                        .isPresent())
        .toList();
  }

  private static NodeStatus node(Pod pod) {
    return pod.node().orElseThrow();
  }

  private static Optional<Member> member(View view, Pod pod) {
    return view.members().stream().filter(member -> member.id() == node(pod).member()).findFirst();
  }

  private static boolean isImpossible(View view) {
    int voters = view.voters().isEmpty() ? view.facts().pods().size() : view.voters().size();
    long lost =
        damaged(view).stream()
            .filter(
                pod ->
                    view.voters().isEmpty()
                        || member(view, pod).filter(member -> !member.learner()).isPresent())
            .count();
    return view.serving().isEmpty() && voters - lost < View.majority(voters);
  }

  static Optional<Trouble> trouble(View view) {
    var findings =
        damaged(view).stream()
            .map(
                pod ->
                    "%s has damaged data (%s)"
                        .formatted(view.pod(pod.ordinal()), node(pod).refusal()))
            .toList();
    var outlook =
        isImpossible(view)
            ? "the others are no quorum, so nothing is deleted: keep all volumes, and recover with a member that has no damage, or restore a snapshot under another name"
            : "the operator replaces such a member while the others are a healthy quorum";
    return findings.isEmpty()
        ? Optional.empty()
        : Optional.of(new Trouble(DAMAGED, String.join("; ", findings) + "; " + outlook));
  }
}
