package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Recovery;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Tells what is known while the operator sees no leader. Silence alone proves nothing, because the
 * fault may be in the operator's own connection.
 */
@NullMarked
final class Quorum {
  static final String UNREACHABLE = "MembersUnreachable";

  static final Comparator<NodeStatus> BY_LAST_ENTRY =
      Comparator.comparingLong(NodeStatus::lastTerm).thenComparingLong(NodeStatus::lastIndex);

  /** Most outages end sooner by themselves, and a recovery loses writes. */
  private static final Duration RECOVERY_ADVICE_DELAY = Duration.ofMinutes(3);

  private Quorum() {}

  /** Whether those that answer can elect a leader. Voters that abstain can if none is missing. */
  static boolean answers(View view) {
    return answering(view) >= View.majority(view.voters().size())
        || (Abstentions.exist(view)
            && !view.voters().isEmpty()
            && Abstentions.missing(view).isEmpty());
  }

  /** The number of voters whose nodes answer, know that they are voters, and do not abstain. */
  private static long answering(View view) {
    return view.voters().stream()
        .flatMap(voter -> view.nodeOf(voter).stream())
        .filter(node -> node.state() == NodeStatus.State.VOTER && !node.abstains())
        .count();
  }

  /** The pods that give the operator no answer, and that run as far as Kubernetes knows. */
  private static List<Pod> silent(View view) {
    return view.facts().pods().stream()
        .filter(pod -> pod.node().isEmpty() && pod.running() && !pod.deleting())
        .filter(pod -> !view.facts().placement().outages().containsKey(pod.ordinal()))
        .toList();
  }

  /** Whether there is a sign of a leader: a member follows a silent pod, or such a pod is ready. */
  static boolean mayServe(View view) {
    var silent = silent(view);
    boolean followed =
        silent.stream()
            .flatMap(pod -> view.memberAt(pod.ordinal()).stream())
            .anyMatch(member -> view.ours().anyMatch(node -> node.leader() == member.id()));
    return followed || (!answers(view) && silent.stream().anyMatch(Pod::ready));
  }

  /** The voter with the most data: the highest last term, and then the highest last index. */
  static Optional<Pod> best(View view) {
    return view.facts().pods().stream()
        .filter(
            pod ->
                pod.node()
                    .filter(node -> node.state() == NodeStatus.State.VOTER && view.isOurs(node))
                    .isPresent())
        .max(Comparator.comparing(pod -> pod.node().orElseThrow(), BY_LAST_ENTRY));
  }

  /** Says why the operator sees no leader in a cluster that was founded. */
  static Trouble trouble(View view) {
    var outsider = view.outsideLeader();
    if (outsider.isPresent()) {
      return new Trouble(
          "LeaderOutside",
          "member %s at %s leads, and the operator needs a pod as the leader"
              .formatted(View.hex(outsider.get().id()), outsider.get().peer()));
    }
    if (mayServe(view)) {
      return unreachable(view, "the cluster seems to serve its clients");
    }
    if (view.ours().findAny().isEmpty()) {
      return new Trouble(
          "NoMemberAnswers", "no member of cluster %s answers".formatted(View.hex(view.cluster())));
    }
    if (answers(view)) {
      return new Trouble("NoLeader", "the voters answer, and none leads yet");
    }
    if (Abstentions.exist(view)) {
      return new Trouble("WaitingForMembers", Abstentions.waiting(view) + advice(view));
    }
    if (view.facts().pods().stream()
        .flatMap(pod -> pod.node().stream())
        .anyMatch(node -> node.state() == NodeStatus.State.STARTING)) {
      return new Trouble("NoLeader", "members are starting, and none leads yet");
    }
    long running =
        silent(view).stream().filter(p -> view.memberAt(p.ordinal()).isPresent()).count();
    return answering(view) + running >= View.majority(view.voters().size())
        ? unreachable(view, "enough pods run for a quorum, and none is ready")
        : new Trouble(
            "QuorumLost",
            "%d of %d voters answer, fewer than a quorum: nothing can be written%s"
                .formatted(answering(view), view.voters().size(), advice(view)));
  }

  private static Trouble unreachable(View view, String known) {
    return new Trouble(
        UNREACHABLE,
        "%s, but the operator gets no answer from %s: if that lasts, check their CPU, and the network and its policies between the operator and port 2380"
            .formatted(
                known,
                silent(view).stream()
                    .map(pod -> view.pod(pod.ordinal()))
                    .collect(Collectors.joining(", "))));
  }

  private static String advice(View view) {
    boolean lasts =
        view.facts()
            .unavailableSince()
            .filter(since -> since.plus(RECOVERY_ADVICE_DELAY).isBefore(view.now()))
            .isPresent();
    // No other recovery begins before one ends.
    boolean recovering =
        view.recovery().filter(r -> r.outcome() == Recovery.Outcome.BEGUN).isPresent();
    return best(view)
        .filter(_ -> !recovering)
        .map(
            pod -> {
              var node = pod.node().orElseThrow();
              var name = view.pod(pod.ordinal());
              return "; %s has the most data, up to term %d, entry %d%s"
                  .formatted(
                      name,
                      node.lastTerm(),
                      node.lastIndex(),
                      lasts
                          ? "; if the others are gone for good, set spec.recovery to {name: <any new word>, survivor: %s}, and what only they held is lost"
                              .formatted(name)
                          : "; see first whether the others come back");
            })
        .orElse("");
  }
}
