package dev.kelvin.operator.decide;

import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.NodeStatus.State;
import dev.kelvin.operator.facts.Pod;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Gives a pod without a member a new volume before it joins, if its claim is not as the spec says.
 * It deletes the claim and then the pod, and the StatefulSet's controller creates both again.
 */
@NullMarked
final class UnusedClaims implements Concern {
  /** Lets a corrected class or size take effect. No data is at stake, so this needs no leader. */
  static final Concern NEVER_BOUND = view -> neverBound(view).or(() -> withoutClaim(view));

  @Override
  public Optional<Step> next(View view) {
    if (!view.mayDiscard()) {
      return Optional.empty();
    }
    return view.facts().claims().stream()
        .filter(claim -> view.memberAt(claim.ordinal()).isEmpty())
        .flatMap(claim -> next(view, claim).stream())
        .findFirst();
  }

  private static Optional<Step> next(View view, Claim claim) {
    var pod = view.facts().pod(claim.ordinal());
    if (claim.ordinal() >= view.goal()) {
      return Moves.secondClaim(view)
          .filter(second -> second.equals(claim) && pod.isEmpty())
          .filter(_ -> view.facts().statefulSet().filter(set -> set.replicas() == 1).isPresent())
          .map(_ -> delete(claim, "it was needed only for the move"));
    }
    var idle = pod.filter(p -> !p.deleting() && holdsNothing(view, p));
    if (claim.deleting()) {
      return idle.map(UnusedClaims::renew);
    }
    return idle.filter(_ -> Volumes.hasWantedTemplate(view) && Misfits.isReplaceable(view, claim))
        .map(_ -> delete(claim, "it has no member, and is not as spec.storage says"));
  }

  private static Optional<Step> neverBound(View view) {
    return view.facts().claims().stream()
        .filter(claim -> Volumes.hasWantedTemplate(view) && !claim.deleting())
        .filter(claim -> claim.origin() == Claim.Origin.EARLIER_TEMPLATE && claim.capacity() == 0)
        .filter(claim -> view.facts().pod(claim.ordinal()).filter(Pod::started).isEmpty())
        .findFirst()
        .map(claim -> delete(claim, "it got no volume, and the claim template has changed"));
  }

  /**
   * Kubernetes keeps no claim for an unscheduled pod, and is slow to notice that one is missing.
   */
  private static Optional<Step> withoutClaim(View view) {
    return view.facts().pods().stream()
        .filter(pod -> !view.wanted().ephemeral() && !pod.started() && !pod.deleting())
        .filter(pod -> view.facts().claim(pod.ordinal()).isEmpty())
        .findFirst()
        .map(UnusedClaims::renew);
  }

  private static Step renew(Pod pod) {
    return new Step.DeletePod(pod.ordinal(), pod.uid(), pod.version(), "it gets a new volume");
  }

  /** Only the node can tell that its volume has no data of another cluster. */
  private static boolean holdsNothing(View view, Pod pod) {
    return pod.node()
        .filter(
            node ->
                node.state() == State.WAITING
                    || (node.state() == State.REMOVED && node.cluster() == view.cluster()))
        .isPresent();
  }

  private static Step delete(Claim claim, String why) {
    return new Step.DeleteClaim(ClaimId.of(claim), why);
  }
}
