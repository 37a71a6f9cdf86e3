package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import java.util.Comparator;
import java.util.Optional;

/**
 * Waits while there is no leader, or while its member list is not settled. Without a leader,
 * nothing can be decided about members, and no running pod is touched. Either the voters elect a
 * leader, or the quorum is lost.
 *
 * <p>If there is a leader, its pod is labelled for the service that leads to it. If a member leads
 * that is no pod, leadership is transferred to a pod: the operator can ask only pods, and only they
 * can have the label.
 */
final class Leadership implements Concern {
  @Override
  public Optional<Step> next(View view) {
    if (view.leader().isEmpty() && view.serving().isPresent()) {
      return View.wait("MembersChange", "a change of members is under way");
    }
    if (view.leader().isEmpty()) {
      return transfer(view)
          .or(() -> NewAddresses.introduce(view))
          .or(() -> Quorum.trouble(view).await());
    }
    if (!view.wanted().leaderService()) {
      return Optional.empty();
    }
    var pod =
        view.facts().pods().stream()
            .filter(p -> p.node().filter(n -> n == view.leader().get()).isPresent())
            .findFirst();
    boolean others = view.facts().pods().stream().anyMatch(p -> p.leader() && !isLeaders(view, p));
    return pod.filter(p -> !p.leader() || others).map(p -> new Step.LabelLeader(p.ordinal()));
  }

  private static boolean isLeaders(View view, Pod pod) {
    return pod.node().filter(n -> n == view.leader().get()).isPresent();
  }

  /** Transfers leadership from a member that is no pod to the pod with the longest log. */
  private static Optional<Step> transfer(View view) {
    return view.outsideLeader()
        .flatMap(
            _ ->
                view.voters().stream()
                    .filter(v -> canLead(view, v))
                    .max(Comparator.comparingLong(v -> lastIndex(view, v))))
        .map(
            v ->
                new Step.Transfer(
                    view.cluster(), v.id(), v.ordinal(), Quorum.trouble(view).message()));
  }

  /** A leader that is short of disk space would transfer leadership back. */
  static boolean canLead(View view, Member voter) {
    return view.podOf(voter)
        .filter(p -> p.ready() && !p.deleting())
        .flatMap(Pod::node)
        .filter(n -> !n.shortOfSpace())
        .isPresent();
  }

  private static long lastIndex(View view, Member voter) {
    return view.nodeOf(voter).map(NodeStatus::lastIndex).orElse(0L);
  }
}
