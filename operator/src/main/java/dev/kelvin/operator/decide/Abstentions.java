package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Reports members that abstain because their volumes went back in time. They need no step: they
 * catch up from a leader, and without a quorum they elect one as soon as all voters run.
 */
@NullMarked
final class Abstentions {
  private Abstentions() {}

  static boolean exist(View view) {
    return view.ours().anyMatch(NodeStatus::abstains);
  }

  static List<Trouble> troubles(View view) {
    return view.facts().pods().stream()
        .filter(pod -> pod.node().filter(n -> view.isOurs(n) && n.abstains()).isPresent())
        .map(
            pod ->
                new Trouble(
                    "MemberAbstains",
                    "%s abstains (%s)"
                        .formatted(
                            view.pod(pod.ordinal()),
                            pod.node().orElseThrow().history().abstention())))
        .toList();
  }

  /** The voters that do not answer with their data. */
  static List<Member> missing(View view) {
    return view.voters().stream().filter(voter -> view.nodeOf(voter).isEmpty()).toList();
  }

  /** Says for whom the members wait, while those that do not abstain are no quorum. */
  static String waiting(View view) {
    return missing(view).stream()
        .map(voter -> describe(view, voter))
        .collect(
            Collectors.joining(
                ", ",
                "volumes went back in time, so nothing can be written until all voters run: the members wait for ",
                ""));
  }

  private static String describe(View view, Member voter) {
    boolean empty =
        view.facts().pod(voter.ordinal()).flatMap(Pod::node).filter(NodeStatus::blank).isPresent();
    return view.describe(voter) + (empty ? " (its volume is empty)" : "");
  }
}
