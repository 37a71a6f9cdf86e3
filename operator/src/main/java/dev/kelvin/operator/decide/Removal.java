package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Takes a member out of the cluster, for whatever reason. */
@NullMarked
final class Removal {
  private static final String DRAINING = "Draining";

  private Removal() {}

  /** The first of these steps that leads on, or else the first reason to wait. */
  static Optional<Step> first(List<Step> steps) {
    return steps.stream()
        .filter(step -> !(step instanceof Step.Wait(var why, _)) || why.equals(DRAINING))
        .findFirst()
        .or(() -> steps.stream().findFirst());
  }

  /**
   * Returns the removal, or what has to come before it: the guard, a transfer of leadership and a
   * drain.
   *
   * @param keepsVolume whether the member's volume stays afterwards
   */
  static Step of(View view, Member member, boolean keepsVolume, String why) {
    var name = view.pod(member.ordinal());
    if (!keepsVolume
        && view.nodeOf(member).filter(node -> !node.history().others().isEmpty()).isPresent()) {
      return new Step.Wait(
          OtherHistories.REASON,
          "%s stays while its volume keeps writes that the cluster lacks: copy what you need, and delete their folder"
              .formatted(name));
    }
    return guard(view, member)
        .or(() -> handOver(view, member))
        .or(() -> drain(view, member))
        .orElse(new Step.Remove(view.cluster(), member.id(), member.ordinal(), why));
  }

  /**
   * The other voters must be a healthy quorum. If the member works, as many of them as the spec
   * asks for must also serve clients, and keep their volumes.
   */
  private static Optional<Step> guard(View view, Member member) {
    var name = view.pod(member.ordinal());
    if (member.learner()) {
      return Optional.empty();
    }
    if (view.healthyWithout(member) < View.majority(view.voters().size() - 1)) {
      return view.quorumAtRisk("%s leaves once the other voters are a healthy quorum", name);
    }
    if (!view.works(member)) {
      return Optional.empty();
    }
    var staying =
        view.voters().stream()
            .filter(voter -> !voter.equals(member) && view.healthy(voter))
            .filter(voter -> view.podOf(voter).filter(Pod::ready).isPresent())
            .toList();
    if (staying.size() < view.size()) {
      return View.wait(
          "QuorumAtRisk",
          "%s leaves once enough other pods are ready and healthy voters (%d of %d)",
          name,
          staying.size(),
          view.size());
    }
    return staying.stream()
        .filter(voter -> view.losesVolume(voter.ordinal()) && !view.losesVolume(member.ordinal()))
        .filter(voter -> !view.isSurplus(voter))
        .findFirst()
        .flatMap(
            doomed ->
                View.wait(
                    "DataWouldBeLost",
                    "no other member leaves while the volume claim of %s is being deleted",
                    view.pod(doomed.ordinal())));
  }

  /**
   * The guard has found a healthy voter. One that stays, and keeps the leadership, is preferred.
   */
  private static Optional<Step> handOver(View view, Member member) {
    return view.voters().stream()
        .filter(v -> view.leads(member) && !view.leads(v) && v.ordinal() >= 0 && view.healthy(v))
        .max(
            Comparator.comparing((Member v) -> !view.isSurplus(v))
                .thenComparing(v -> Leadership.canLead(view, v))
                .thenComparing(v -> v.ordinal() < view.size())
                .thenComparingLong(Member::match)
                .thenComparingInt(v -> -v.ordinal()))
        .map(
            to ->
                new Step.Transfer(
                    view.cluster(),
                    to.id(),
                    to.ordinal(),
                    view.pod(member.ordinal()) + " is to leave"));
  }

  /**
   * A removed member refuses its clients at once, while its pod stays in the services for seconds.
   * Members are drained one at a time, so that the clients have somewhere to go.
   */
  private static Optional<Step> drain(View view, Member member) {
    return view.nodeOf(member)
        .filter(node -> node.state() == NodeStatus.State.VOTER && !node.abstains())
        .filter(node -> node.drain() != NodeStatus.Drain.DONE)
        .flatMap(
            _ ->
                view.facts().pods().stream()
                    .filter(pod -> pod.node().filter(NodeStatus::drains).isPresent())
                    .findFirst()
                    .flatMap(
                        pod ->
                            View.wait(
                                DRAINING,
                                "waiting for the clients of %s to move",
                                view.pod(pod.ordinal())))
                    .or(() -> Optional.of(new Step.Drain(view.ordinalOf(member), member.id()))));
  }
}
