package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Replaces pods with an older template, one at a time: first pods that are not healthy, then
 * followers from the highest ordinal down, and the leader last. Before the leader's pod is
 * replaced, leadership is transferred to a pod that is already new. The next pod follows only when
 * all new pods are healthy and the other voters are a quorum. {@link BrokenPods} has already
 * replaced pods that do not run at all.
 */
final class Rollout implements Concern {
  @Override
  public Optional<Step> next(View view) {
    if (view.facts().statefulSet().filter(s -> s.settled()).isEmpty()) {
      return View.wait("TemplateUnseen", "the StatefulSet's controller has not seen the template");
    }
    var outdated = outdated(view);
    if (outdated.isEmpty()) {
      return awaitNew(view);
    }
    return Misfits.ephemeralObstacle(view)
        .flatMap(Trouble::await)
        .or(() -> awaitNew(view))
        .or(() -> next(view, outdated));
  }

  static List<Pod> outdated(View view) {
    return view.facts().pods().stream().filter(p -> !p.deleting() && view.outdated(p)).toList();
  }

  /**
   * Waits until every pod exists and all new pods are healthy. Only then is the next pod replaced.
   */
  private static Optional<Step> awaitNew(View view) {
    int size = Children.size(view);
    for (int ordinal = 0; ordinal < size; ordinal++) {
      var pod = view.facts().pod(ordinal);
      if (pod.isEmpty() || pod.get().deleting()) {
        return View.wait("PodRestarts", "waiting for %s to come back", view.pod(ordinal));
      }
      if (!view.outdated(pod.get()) && !well(view, pod.get())) {
        var trouble =
            lacksSpace(view, pod.get()) ? "it is short of disk space" : pod.get().trouble();
        return View.wait(
            "PodNotWell",
            "waiting for the new pod %s to become ready%s",
            view.pod(ordinal),
            trouble.isEmpty()
                ? ""
                : " ("
                    + trouble
                    + "); the other pods stay until it is, or until you correct the spec");
      }
    }
    return Optional.empty();
  }

  private static boolean well(View view, Pod pod) {
    return pod.ready()
        && member(view, pod).filter(view::healthy).isPresent()
        && !lacksSpace(view, pod);
  }

  /** Kubernetes evicts a pod whose ephemeral storage overflows, and its data end with it. */
  private static boolean lacksSpace(View view, Pod pod) {
    return view.wanted().ephemeral()
        && pod.node().filter(NodeStatus::shortOfSpace).isPresent()
        && !view.ours().allMatch(NodeStatus::shortOfSpace);
  }

  private static Optional<Member> member(View view, Pod pod) {
    return pod.node()
        .filter(view::isOurs)
        .flatMap(n -> view.members().stream().filter(m -> m.id() == n.member()).findFirst());
  }

  private static Optional<Step> next(View view, List<Pod> outdated) {
    var unwell =
        outdated.stream().filter(p -> !well(view, p)).max(Comparator.comparingInt(Pod::ordinal));
    if (unwell.isPresent()) {
      return renew(view, unwell.get());
    }
    var follower =
        outdated.stream()
            .filter(p -> member(view, p).filter(view::leads).isEmpty())
            .max(Comparator.comparingInt(Pod::ordinal));
    return renew(view, follower.orElseGet(outdated::getFirst));
  }

  private static Optional<Step> renew(View view, Pod pod) {
    var name = view.pod(pod.ordinal());
    var member = member(view, pod).or(() -> view.memberAt(pod.ordinal()));
    if (member.isEmpty()) {
      return delete(pod);
    }
    boolean alone = view.voters().size() == 1;
    if (alone) {
      return view.losesData(pod.ordinal())
          ? View.wait(
              "DataWouldBeLost",
              "%s is the only member and its data would end with the pod: run kubectl kelvin replace %1$s, or set replicas: 3",
              name)
          : delete(pod);
    }
    if (!view.mayMiss(member.get())) {
      return view.quorumAtRisk("%s restarts once the other voters are a healthy quorum", name);
    }
    if (view.leads(member.get())) {
      return successor(view)
          .<Optional<Step>>map(
              to ->
                  Optional.of(
                      new Step.Transfer(
                          view.cluster(), to.id(), to.ordinal(), name + " is to restart")))
          .orElseGet(() -> view.quorumAtRisk("%s leads, and nobody can take over yet", name));
    }
    return delete(pod);
  }

  private static Optional<Step> delete(Pod pod) {
    return Optional.of(
        new Step.DeletePod(pod.ordinal(), pod.uid(), pod.version(), "its template has changed"));
  }

  /**
   * The pod whose voter becomes the leader. A new pod is preferred, so that leadership moves only
   * once. The highest was replaced first, so its code is compiled when the leader's clients come.
   */
  private static Optional<Member> successor(View view) {
    return view.voters().stream()
        .filter(v -> v.ordinal() >= 0 && view.healthy(v) && !view.leads(v))
        .max(
            Comparator.comparing(
                    (Member v) -> view.podOf(v).filter(p -> !view.outdated(p)).isPresent())
                .thenComparingInt(Member::ordinal));
  }
}
