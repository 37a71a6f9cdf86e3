package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Member;
import java.util.Comparator;
import java.util.Optional;

/**
 * Removes the members above the goal, the highest ordinal first. After the removal, {@link
 * Children} makes the StatefulSet smaller.
 *
 * <p>If the highest member has to stay because another leaving member is down, the one that is down
 * leaves first.
 */
final class Shrinking implements Concern {
  @Override
  public Optional<Step> next(View view) {
    return Removal.first(
        view.members().stream()
            .filter(view::isSurplus)
            .sorted(Comparator.comparingInt(Member::ordinal).reversed())
            .map(m -> remove(view, m))
            .toList());
  }

  private static Step remove(View view, Member member) {
    boolean spare = view.facts().claim(member.ordinal()).filter(Claim::spare).isPresent();
    return Removal.of(
        view,
        member,
        !spare && !view.wanted().deleteClaims() && !view.wanted().ephemeral(),
        spare ? "it was the spare of a replacement" : "the cluster is scaled down");
  }
}
