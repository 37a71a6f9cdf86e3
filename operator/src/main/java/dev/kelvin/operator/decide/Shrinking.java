package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Member;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Removes the members above the goal, the highest ordinal first. If such a member leads, leadership
 * is transferred before it is removed. After the removal, {@link Children} makes the StatefulSet
 * smaller.
 *
 * <p>If the highest member is needed for the quorum because another leaving member is down, the one
 * that is down leaves first.
 */
final class Shrinking implements Concern {
  @Override
  public Optional<Step> next(View view) {
    var leaving =
        view.members().stream()
            .filter(view::isSurplus)
            .sorted(Comparator.comparingInt(Member::ordinal).reversed())
            .toList();
    if (leaving.isEmpty()) {
      return Optional.empty();
    }
    var doomed = IntStream.range(0, view.goal()).filter(view::losesVolume).findFirst();
    if (doomed.isPresent()) {
      return View.wait(
          "DataWouldBeLost",
          "no member leaves while the volume claim of %s, which is to stay, is being deleted",
          view.pod(doomed.getAsInt()));
    }
    return leaving.stream()
        .filter(view::mayRemove)
        .findFirst()
        .map(m -> remove(view, m))
        .orElseGet(
            () ->
                view.quorumAtRisk(
                    "%s leaves once the other voters are a healthy quorum",
                    view.pod(leaving.getFirst().ordinal())));
  }

  private static Optional<Step> remove(View view, Member member) {
    if (!view.leads(member)) {
      return Optional.of(
          new Step.Remove(
              view.cluster(), member.id(), member.ordinal(), "the cluster is scaled down"));
    }
    var name = view.pod(member.ordinal());
    return successor(view)
        .<Optional<Step>>map(
            to ->
                Optional.of(
                    new Step.Transfer(
                        view.cluster(), to.id(), to.ordinal(), name + " is to leave")))
        .orElseGet(() -> view.quorumAtRisk("%s leads, and nobody can take over yet", name));
  }

  /** The pod with the longest log among the healthy voters that stay. */
  private static Optional<Member> successor(View view) {
    return view.voters().stream()
        .filter(v -> v.ordinal() >= 0 && v.ordinal() < view.goal())
        .filter(v -> view.healthy(v) && !view.leads(v))
        .max(
            Comparator.comparingLong(Member::match)
                .thenComparing(Comparator.comparingInt(Member::ordinal).reversed()));
  }
}
