package dev.kelvin.operator.decide;

import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.StatefulSet;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Decides on every deletion of a volume claim, and on the marks that allow one. */
@NullMarked
final class Claims implements Concern {
  /** Lets a corrected class or size take effect. No data is at stake, so this needs no leader. */
  static final Concern NEVER_BOUND = view -> neverBound(view).or(() -> withoutClaim(view));

  /** Makes a pod leave the Kubernetes node of a voter. An empty volume would tie it there. */
  static final Concern DISPLACING =
      view ->
          view.facts().pods().stream()
              .filter(pod -> !pod.deleting() && Spread.displacesVoter(view, pod))
              .findFirst()
              .map(pod -> evict(view, pod));

  @Override
  public Optional<Step> next(View view) {
    return view.facts().claims().reversed().stream()
        .filter(claim -> !claim.deleting())
        .flatMap(claim -> mark(view, claim).or(() -> left(view, claim)).stream())
        .filter(step -> !view.waitsAsRefused(step))
        .findFirst();
  }

  /** A mark lasts only as long as its reason. A claim that was there before is no spare's. */
  private static Optional<Step> mark(View view, Claim claim) {
    boolean spare =
        claim.ordinal() >= view.size()
            && (claim.spare() || (claim.ordinal() < view.goal() && isNew(view, claim)));
    if (spare != claim.spare()) {
      return Optional.of(new Step.MarkSpare(ClaimId.of(claim), spare));
    }
    boolean stays =
        claim.abandonedBy() == view.cluster()
            && view.memberAt(claim.ordinal()).isPresent()
            && Replacement.below(view, view.goal()).stream()
                .noneMatch(r -> r.ordinal() == claim.ordinal() && !r.cause().isInPlace());
    return stays ? Optional.of(new Step.MarkAbandoned(ClaimId.of(claim), 0)) : Optional.empty();
  }

  private static boolean isNew(View view, Claim claim) {
    return claim.origin() != Claim.Origin.OTHER
        && view.operation()
            .filter(o -> !claim.created().isBefore(o.since().truncatedTo(ChronoUnit.SECONDS)))
            .isPresent();
  }

  /** Deletes a claim of this cluster that has neither a pod nor a member, if it is not to stay. */
  private static Optional<Step> left(View view, Claim claim) {
    int pods = view.facts().statefulSet().map(StatefulSet::replicas).orElse(Integer.MAX_VALUE);
    boolean unused =
        claim.ordinal() >= Math.max(pods, view.wanted().replicas())
            && view.facts().pod(claim.ordinal()).isEmpty()
            && view.memberAt(claim.ordinal()).isEmpty()
            && claim.founding().filter(f -> f.clusterId() == view.cluster()).isPresent()
            && view.hasHealthyQuorum()
            && doomedMember(view).isEmpty();
    if (unused && claim.spare()) {
      return Optional.of(delete(claim, "it was needed only for a replacement"));
    }
    return unused && view.wanted().deleteClaims() && view.isWhole()
        ? Optional.of(delete(claim, "the cluster was scaled down"))
        : Optional.empty();
  }

  private static Optional<Member> doomedMember(View view) {
    return view.members().stream().filter(m -> view.losesVolume(m.ordinal())).findFirst();
  }

  /** Deletes the claim of a pod that has lost its member, or says what keeps it. */
  static Step replace(View view, Claim claim, Replacement replacement) {
    var name = view.claim(claim.ordinal());
    var node = replacement.pod().node();
    // After a recovery, the volume of a pod without a member can have the last copy of some writes.
    boolean dispensable =
        claim.abandonedBy() == view.cluster()
            || node.isPresent()
            || (claim.origin() != Claim.Origin.OTHER
                && view.serving().filter(leader -> leader.ancestors().isEmpty()).isPresent());
    if (!dispensable || node.filter(n -> !n.history().others().isEmpty()).isPresent()) {
      return new Step.Wait(
          "DataWouldBeLost",
          "the volume claim %s can hold writes that this cluster lacks: copy what you need, and delete it"
              .formatted(name));
    }
    if (replacement.cause() == Replacement.Cause.MISFIT && !view.hasWantedTemplate()) {
      return new Step.Wait("TemplateUnseen", "the StatefulSet does not have spec.storage yet");
    }
    // A pod that answers can join again with its volume. Any other is needed only as the last copy.
    boolean hasCopy =
        view.voters().stream().anyMatch(v -> view.healthy(v) && !view.losesVolume(v.ordinal()));
    return doomedMember(view)
        .filter(_ -> node.isPresent() || !hasCopy)
        .<Step>map(
            doomed ->
                new Step.Wait(
                    "DataWouldBeLost",
                    "%s stays while the volume claim of %s is being deleted"
                        .formatted(name, view.pod(doomed.ordinal()))))
        .orElse(delete(claim, replacement.cause().text));
  }

  private static Step evict(View view, Pod pod) {
    var why = "a voter needs its Kubernetes node";
    var empty =
        pod.node()
            .filter(n -> n.state() == NodeStatus.State.WAITING && n.history().others().isEmpty());
    return view.facts()
        .claim(pod.ordinal())
        .filter(
            claim -> empty.isPresent() && !claim.deleting() && claim.origin() != Claim.Origin.OTHER)
        .map(claim -> delete(claim, why))
        .orElse(new Step.DeletePod(pod.ordinal(), pod.uid(), pod.version(), why));
  }

  private static Optional<Step> neverBound(View view) {
    return view.facts().claims().stream()
        .filter(claim -> view.hasWantedTemplate() && !claim.deleting())
        .filter(claim -> claim.origin() == Claim.Origin.EARLIER_TEMPLATE && claim.capacity() == 0)
        .filter(claim -> view.facts().pod(claim.ordinal()).filter(Pod::started).isEmpty())
        .findFirst()
        .map(claim -> delete(claim, "it got no volume, and spec.storage has changed"));
  }

  /**
   * Kubernetes keeps no claim for an unscheduled pod, and is slow to notice that one is missing.
   */
  private static Optional<Step> withoutClaim(View view) {
    return view.facts().pods().stream()
        .filter(pod -> !view.wanted().ephemeral() && !pod.started() && !pod.deleting())
        .filter(pod -> view.facts().claim(pod.ordinal()).isEmpty())
        .findFirst()
        .map(Claims::renew);
  }

  /** The StatefulSet's controller creates the pod and its claim again. */
  static Step renew(Pod pod) {
    return new Step.DeletePod(pod.ordinal(), pod.uid(), pod.version(), "it gets a new volume");
  }

  private static Step delete(Claim claim, String why) {
    return new Step.DeleteClaim(ClaimId.of(claim), why);
  }
}
