package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Answer;
import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Pod;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Tells which pods are lost with their Kubernetes node, and from when on they are replaced. */
@NullMarked
final class Outages {
  static final String UNREACHABLE = "NodeUnreachable";

  private Outages() {}

  /** The outage of a pod that neither the operator nor the leader hears from. */
  static Optional<Placement.Outage> of(View view, Pod pod) {
    return Optional.ofNullable(view.facts().placement().outages().get(pod.ordinal()))
        .filter(_ -> pod.node().isEmpty())
        .filter(_ -> view.memberAt(pod.ordinal()).filter(Member::active).isEmpty());
  }

  static boolean isDue(View view, Pod pod) {
    return due(view, pod).filter(time -> !view.now().isBefore(time)).isPresent();
  }

  /** The outage and the silence must both have lasted, because a member can outlive its kubelet. */
  private static Optional<Instant> due(View view, Pod pod) {
    return of(view, pod)
        .filter(outage -> !outage.cordoned())
        .map(
            outage ->
                pod.answer() instanceof Answer.Unreachable(var silent)
                        && silent.isAfter(outage.since())
                    ? silent
                    : outage.since())
        .flatMap(start -> view.wanted().replaceUnreachableAfter().map(start::plus));
  }

  /** What becomes of a pod in an outage whose replacement is not due. */
  static String outlook(View view, Pod pod) {
    if (of(view, pod).filter(Placement.Outage::cordoned).isPresent()) {
      return "it is cordoned, so the operator waits for the end of its maintenance; if it will not come back, delete its Node object";
    }
    if (view.serving().isEmpty()) {
      return "without a leader, the operator can only wait for it";
    }
    return due(view, pod)
        .map(time -> time.truncatedTo(ChronoUnit.SECONDS))
        .map("the operator waits for it until %s"::formatted)
        .orElse("the pod waits for it, because spec.replaceUnreachableAfter is never");
  }
}
