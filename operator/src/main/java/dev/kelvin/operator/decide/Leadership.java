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
          .or(() -> View.wait(reason(view), "%s", message(view)));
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
        .map(v -> new Step.Transfer(view.cluster(), v.id(), v.ordinal(), message(view)));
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

  static String reason(View view) {
    if (view.outsideLeader().isPresent()) {
      return "LeaderOutside";
    }
    if (quorumAnswers(view)) {
      return "NoLeader";
    }
    return Abstentions.exist(view) ? "WaitingForMembers" : "QuorumLost";
  }

  /** The number of voters whose nodes answer, know that they are voters, and do not abstain. */
  static long answering(View view) {
    return view.voters().stream()
        .flatMap(v -> view.nodeOf(v).stream())
        .filter(n -> n.state() == NodeStatus.State.VOTER && !n.abstains())
        .count();
  }

  /** Whether those that answer can elect a leader. Voters that abstain can if none is missing. */
  static boolean quorumAnswers(View view) {
    return answering(view) >= View.majority(view.voters().size())
        || (Abstentions.exist(view)
            && !view.voters().isEmpty()
            && Abstentions.missing(view).isEmpty());
  }

  static String message(View view) {
    var outsider = view.outsideLeader();
    if (outsider.isPresent()) {
      return "member %s at %s leads, and the operator needs a pod as the leader"
          .formatted(View.hex(outsider.get().id()), outsider.get().peer());
    }
    if (quorumAnswers(view)) {
      return "the voters answer, and none leads yet";
    }
    var said =
        Abstentions.exist(view)
            ? Abstentions.waiting(view)
            : "%d of %d voters answer, fewer than a quorum: nothing can be written"
                .formatted(answering(view), view.voters().size());
    if (QuorumRecovery.begun(view).isPresent()) {
      // No other recovery begins before this one ends.
      return said;
    }
    return QuorumRecovery.best(view)
        .map(
            pod ->
                said
                    + "; if the others are gone for good, set spec.recovery to {name: <any new word>, survivor: %s}: it has the most, up to term %d, entry %d, and what only the others held is lost"
                        .formatted(
                            view.pod(pod.ordinal()),
                            pod.node().orElseThrow().lastTerm(),
                            pod.node().orElseThrow().lastIndex()))
        .orElse(said);
  }
}
