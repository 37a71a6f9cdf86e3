package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Answer;
import dev.kelvin.operator.facts.NodeStatus.State;
import dev.kelvin.operator.facts.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * Replaces a pod at once if it has an older template, is not ready, and does not answer or cannot
 * join. This is how a cluster recovers from a bad image, whatever operation is in progress. The
 * cluster loses no working voter, because the pod stays while the leader hears from it. If the data
 * would be lost with the pod, the other voters must be a quorum.
 */
final class BrokenPods implements Concern {
  /** How long the node of a running pod may be silent. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @Override
  public Optional<Step> next(View view) {
    return view.facts().pods().stream()
        .filter(p -> !p.deleting() && !p.ready() && view.outdated(p))
        .filter(p -> broken(view, p))
        .filter(p -> mayGo(view, p))
        .max(Comparator.comparingInt(Pod::ordinal))
        .map(
            p ->
                new Step.DeletePod(
                    p.ordinal(),
                    p.uid(),
                    p.version(),
                    "it does not work, and its template has changed"));
  }

  /**
   * Whether a pod does not work. If it runs, only a long silence counts, because the cause may be
   * the operator's own connection. Without a leader, the outage must have lasted as long.
   */
  private static boolean broken(View view, Pod pod) {
    if (pod.node()
        .filter(
            n ->
                n.state() == State.DAMAGED
                    || (n.state() == State.JOINING && !n.refusal().isEmpty()))
        .isPresent()) {
      return true;
    }
    return pod.answer() instanceof Answer.Unreachable(var since)
        && (!pod.running()
            || (hasLasted(view, since)
                && (view.serving().isPresent()
                    || view.facts()
                        .unavailableSince()
                        .filter(t -> hasLasted(view, t))
                        .isPresent())));
  }

  private static boolean hasLasted(View view, Instant since) {
    return Duration.between(since, view.now()).compareTo(PATIENCE) > 0;
  }

  private static boolean mayGo(View view, Pod pod) {
    var member = view.memberAt(pod.ordinal());
    boolean heard = view.serving().isPresent() && member.filter(m -> m.active()).isPresent();
    if (heard) {
      return false;
    }
    if (!view.losesData(pod.ordinal())) {
      return true;
    }
    if (view.leader().isEmpty()) {
      // Without a leader it is unknown whose data the pod has. Before the founding there is no
      // data.
      return view.founding().isEmpty();
    }
    return member.isEmpty() || view.mayMiss(member.get());
  }
}
