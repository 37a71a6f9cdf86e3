package dev.kelvin.operator.decide;

import dev.kelvin.format.Feature;
import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.History.Continuity;
import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.Migration;
import dev.kelvin.operator.facts.NodeStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Has a cluster skip revisions if its volumes went back in time together, which no member can
 * notice. Either the leader lacks the log position in the status, or most voters have a claim that
 * is marked with the UID of another one. Both signs count until the status records the skip.
 */
@NullMarked
final class RestoredVolumes implements Concern {
  @Override
  public Optional<Step> next(View view) {
    return view.leader().flatMap(leader -> next(view, leader));
  }

  private static Optional<Step> next(View view, NodeStatus leader) {
    if (leader.history().continuity() == Continuity.WENT_BACK_AND_SKIPPED) {
      return Optional.of(new Step.RecordSkip());
    }
    if (needsSkip(view, leader)) {
      return canSkip(view) && isFollowed(view, leader)
          ? Optional.of(new Step.SkipRevisions(view.cluster()))
          : Optional.empty();
    }
    var claims = unmarked(view);
    return claims.isEmpty() ? Optional.empty() : Optional.of(new Step.MarkClaimUids(claims));
  }

  /** The risk of a skip that has to wait for a person. */
  static Optional<Trouble> risk(View view) {
    return view.leader()
        .filter(leader -> needsSkip(view, leader) && (view.wanted().paused() || !canSkip(view)))
        .map(
            _ ->
                new Trouble(
                    "RevisionsNotSkipped",
                    "its volumes went back in time, so revisions are used twice and watches can miss events: restart the clients, or let the cluster skip revisions by %s"
                        .formatted(
                            canSkip(view)
                                ? "removing spec.paused"
                                : "upgrading it to 0.7.0 or later")));
  }

  private static boolean needsSkip(View view, NodeStatus leader) {
    return switch (leader.history().continuity()) {
      case WENT_BACK -> true;
      case WENT_BACK_AND_SKIPPED -> false;
      case KEPT, UNKNOWN ->
          hasOwnRevisions(leader) && mostVoters(view, voter -> hasRestoredClaim(view, voter));
    };
  }

  private static boolean hasOwnRevisions(NodeStatus leader) {
    return (leader.standby().isPrimary() || leader.standby().recovered())
        && leader.migration().phase() != Migration.Phase.FOLLOWING;
  }

  private static boolean canSkip(View view) {
    return view.ours().allMatch(node -> node.format() >= Feature.RESTORED_VOLUMES.commandVersion());
  }

  /** A leader that has not noticed its successor also lacks the latest position. */
  private static boolean isFollowed(View view, NodeStatus leader) {
    return mostVoters(
        view,
        voter ->
            view.ordinalOf(voter) < 0
                || view.nodeOf(voter).filter(node -> node.term() == leader.term()).isPresent());
  }

  private static boolean mostVoters(View view, Predicate<Member> which) {
    return view.voters().stream().filter(which).count() >= View.majority(view.voters().size());
  }

  private static boolean hasRestoredClaim(View view, Member voter) {
    return view.facts().claim(view.ordinalOf(voter)).filter(c -> isRestored(view, c)).isPresent();
  }

  /** Whether a claim was restored since the last skip. */
  private static boolean isRestored(View view, Claim claim) {
    return claim.uidMark() == Claim.UidMark.FOREIGN
        && view.facts().recorded().skipped().map(claim.created()::isAfter).orElse(true);
  }

  /** A restored claim counts towards a majority until its member has caught up. */
  private static boolean isBehind(View view, Claim claim) {
    return isRestored(view, claim)
        && view.memberAt(claim.ordinal()).filter(member -> !view.healthy(member)).isPresent();
  }

  private static List<ClaimId> unmarked(View view) {
    return view.facts().claims().stream()
        .filter(claim -> !claim.deleting() && claim.uidMark() != Claim.UidMark.OWN)
        .filter(claim -> !isBehind(view, claim))
        .map(ClaimId::of)
        .toList();
  }
}
