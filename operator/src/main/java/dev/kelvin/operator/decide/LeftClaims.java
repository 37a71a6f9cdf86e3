package dev.kelvin.operator.decide;

import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.StatefulSet;
import java.util.Comparator;
import java.util.Optional;

/**
 * Deletes the volume claim of a pod that was removed because the cluster was scaled down, if the
 * spec asks for it. The claim must have the mark of this cluster and an ordinal above the
 * StatefulSet's size. It must have neither a pod nor a member.
 */
final class LeftClaims implements Concern {
  @Override
  public Optional<Step> next(View view) {
    int size = view.facts().statefulSet().map(StatefulSet::replicas).orElse(Integer.MAX_VALUE);
    if (!view.wanted().deleteClaims()
        || view.leader().isEmpty()
        || view.members().stream().anyMatch(m -> view.losesVolume(m.ordinal()))) {
      return Optional.empty();
    }
    return view.facts().claims().stream()
        .filter(c -> !c.deleting())
        .filter(c -> c.ordinal() >= size && c.ordinal() >= view.wanted().replicas())
        .filter(c -> view.facts().pod(c.ordinal()).isEmpty())
        .filter(c -> view.memberAt(c.ordinal()).isEmpty())
        .filter(c -> c.founding().filter(f -> f.clusterId() == view.cluster()).isPresent())
        .max(Comparator.comparingInt(Claim::ordinal))
        .map(c -> new Step.DeleteClaim(ClaimId.of(c), "the cluster was scaled down"));
  }
}
