package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Finds members with damaged data, and says what becomes of them. */
@NullMarked
final class Damage {
  static final String REASON = "DataDamaged";

  /** Waits for a person if the members without damage can be no quorum. */
  static final Concern WITHOUT_QUORUM =
      view -> costsQuorum(view) ? trouble(view).flatMap(Trouble::await) : Optional.empty();

  private Damage() {}

  static boolean has(View view, Pod pod) {
    return !pod.deleting()
        && pod.node()
            .filter(node -> node.state() == NodeStatus.State.DAMAGED && !view.isForeign(node))
            .isPresent();
  }

  private static Stream<Pod> damaged(View view) {
    return view.facts().pods().stream().filter(pod -> has(view, pod));
  }

  private static boolean costsQuorum(View view) {
    var ids = view.voters().stream().map(Member::id).toList();
    int voters = ids.isEmpty() ? view.facts().pods().size() : ids.size();
    long lost =
        damaged(view)
            .filter(pod -> ids.isEmpty() || ids.contains(pod.node().orElseThrow().member()))
            .count();
    return view.serving().isEmpty()
        && !Quorum.mayServe(view)
        && voters - lost < View.majority(voters);
  }

  static Optional<Trouble> trouble(View view) {
    var findings =
        damaged(view)
            .map(
                pod ->
                    "%s has damaged data (%s)"
                        .formatted(view.pod(pod.ordinal()), pod.node().orElseThrow().refusal()))
            .toList();
    var outlook =
        costsQuorum(view)
            ? "the others are no quorum, so nothing is deleted: keep all volumes, and recover with a member that has no damage, or restore a snapshot under another name"
            : "the operator replaces such a member while the others are a healthy quorum";
    return findings.isEmpty()
        ? Optional.empty()
        : Optional.of(new Trouble(REASON, String.join("; ", findings) + "; " + outlook));
  }
}
