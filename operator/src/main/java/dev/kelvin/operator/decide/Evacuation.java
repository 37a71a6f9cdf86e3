package dev.kelvin.operator.decide;

import dev.kelvin.operator.decide.Alarms.Trouble;
import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Answer;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.Placement.Outage;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Task;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces a member whose Kubernetes node stays unreachable. It marks the volume claim, removes the
 * member, deletes the claim, and deletes the pod by force. {@link Membership} lets the new pod
 * join. If the old one still runs, the cluster refuses it as a removed member.
 *
 * <p>The volume cannot be asked what it holds. So only the mark allows its deletion: after a
 * recovery, the volume of a pod without a member can have the last copy of some writes.
 */
@NullMarked
final class Evacuation implements Concern {
  static final String UNREACHABLE = "NodeUnreachable";

  @Override
  public Optional<Step> next(View view) {
    return ready(view).findFirst().flatMap(pod -> step(view, pod));
  }

  /** The ordinal of the pod that is being replaced. */
  static Optional<Integer> begun(View view) {
    return ready(view).map(Pod::ordinal).findFirst();
  }

  private static Stream<Pod> ready(View view) {
    return stranded(view)
        .filter(pod -> due(view, pod).filter(time -> !view.now().isBefore(time)).isPresent())
        .filter(pod -> view.leader().isPresent() && obstacle(view, pod).isEmpty());
  }

  /** The pods in an outage that neither the operator nor the leader hears from. */
  private static Stream<Pod> stranded(View view) {
    return view.facts().pods().stream()
        .filter(pod -> view.facts().placement().outages().containsKey(pod.ordinal()))
        .filter(pod -> pod.node().isEmpty())
        .filter(pod -> view.memberAt(pod.ordinal()).filter(Member::active).isEmpty());
  }

  private static Outage outage(View view, Pod pod) {
    return Optional.ofNullable(view.facts().placement().outages().get(pod.ordinal())).orElseThrow();
  }

  /** The outage and the silence must both have lasted, because a member can outlive its kubelet. */
  private static Optional<Instant> due(View view, Pod pod) {
    var since = outage(view, pod).since();
    var start =
        pod.answer() instanceof Answer.Unreachable(var silent) && silent.isAfter(since)
            ? silent
            : since;
    return view.wanted().replaceUnreachableAfter().map(start::plus);
  }

  /** What the replacement waits for besides its time. */
  private static Optional<String> obstacle(View view, Pod pod) {
    int ordinal = pod.ordinal();
    boolean isMember = view.memberAt(ordinal).isPresent();
    if (ordinal >= view.goal()) {
      return Optional.of("its member has left the cluster").filter(_ -> isMember);
    }
    var others = view.members().stream().filter(member -> member.ordinal() != ordinal).toList();
    if (others.isEmpty()
        || !others.stream().allMatch(m -> view.healthy(m) && !view.losesVolume(m.ordinal()))) {
      return Optional.of("all other members are healthy voters");
    }
    if (view.memberAt(ordinal).filter(member -> !member.learner()).isPresent()
        && IntStream.range(0, view.goal()).anyMatch(o -> isJoining(view, o))) {
      return Optional.of("the other pods have become members");
    }
    if (!outage(view, pod).avoidable()) {
      return Optional.of("another Kubernetes node can take the pod");
    }
    if (view.facts().tasks().trouble(Task.VOLUME).isPresent()) {
      return Optional.of("a volume can be had as spec.storage says");
    }
    return view.facts()
        .claim(ordinal)
        .filter(claim -> !isMember && !claim.deleting() && !isDispensable(view, claim))
        .map(
            _ ->
                "you delete the volume claim %s, which can hold writes that this cluster lacks"
                    .formatted(view.claim(ordinal)));
  }

  /** A pod that is in an outage itself cannot join before this member has left. */
  private static boolean isJoining(View view, int ordinal) {
    return view.memberAt(ordinal).isEmpty()
        && !view.facts().placement().outages().containsKey(ordinal);
  }

  /** Whether the volume of a pod without a member has nothing that the cluster lacks. */
  private static boolean isDispensable(View view, Claim claim) {
    return claim.abandonedBy() == view.cluster()
        || (claim.origin() != Claim.Origin.OTHER
            && view.serving().filter(leader -> leader.ancestors().isEmpty()).isPresent());
  }

  private static Optional<Step> step(View view, Pod pod) {
    var claim =
        view.facts().claim(pod.ordinal()).filter(c -> !c.deleting() && c.ordinal() < view.goal());
    var member = view.memberAt(pod.ordinal());
    if (member.isEmpty()) {
      return Optional.of(
          claim
              .<Step>map(
                  c -> new Step.DeleteClaim(ClaimId.of(c), "its Kubernetes node is unreachable"))
              .orElseGet(() -> new Step.ForceDeletePod(pod.ordinal(), pod.uid())));
    }
    return claim
        .filter(c -> c.abandonedBy() != view.cluster())
        .<Step>map(c -> new Step.MarkAbandoned(ClaimId.of(c), view.cluster()))
        .or(
            () ->
                member.map(
                    m ->
                        new Step.Remove(
                            view.cluster(),
                            m.id(),
                            m.ordinal(),
                            "its Kubernetes node is unreachable")));
  }

  static List<Trouble> troubles(View view) {
    return stranded(view)
        .filter(pod -> view.serving().isPresent() && pod.ordinal() < view.goal())
        .map(
            pod ->
                new Trouble(
                    UNREACHABLE,
                    "the Kubernetes node of %s is unreachable: %s"
                        .formatted(view.pod(pod.ordinal()), outlook(view, pod))))
        .toList();
  }

  private static String outlook(View view, Pod pod) {
    return due(view, pod)
        .map(
            time ->
                "the operator replaces the pod and its volume from %s on%s"
                    .formatted(
                        time.truncatedTo(ChronoUnit.SECONDS),
                        obstacle(view, pod).map(", as soon as "::concat).orElse("")))
        .orElse("the pod waits for it, because spec.replaceUnreachableAfter is never");
  }
}
