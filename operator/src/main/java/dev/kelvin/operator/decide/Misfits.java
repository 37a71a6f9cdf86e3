package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Tells which volumes cannot become what the spec says, and what size new ones need. */
@NullMarked
final class Misfits {
  /**
   * A store fills up to two thirds of its volume. On a smaller volume it must be able to double.
   */
  private static final int VOLUME_PER_STORE = 3;

  private Misfits() {}

  static boolean is(View view, Claim claim) {
    var named = view.wanted().storageClass();
    return !view.wanted().ephemeral()
        && ((!named.isEmpty() && !named.equals(claim.storageClass()))
            || (claim.oversized() && isLarger(view, claim))
            || cannotGrow(view, claim));
  }

  /** Whether a new claim would help. It would not if this one came from the same template. */
  static boolean isReplaceable(View view, Claim claim) {
    return !claim.deleting() && claim.origin() != Claim.Origin.TEMPLATE && is(view, claim);
  }

  static boolean isLarger(View view, Claim claim) {
    return Math.min(claim.bytes(), claim.capacity()) > view.wanted().volumeBytes();
  }

  /**
   * Some volumes enforce no size, so only the file system tells. A starting node may not know it.
   */
  private static boolean cannotGrow(View view, Claim claim) {
    long wanted = view.wanted().volumeBytes();
    return !claim.expandable()
        && Math.max(claim.bytes(), claim.capacity()) < wanted
        && node(view, claim)
            .filter(node -> node.state() != NodeStatus.State.STARTING)
            .filter(node -> node.disk().fileSystemBytes() < wanted)
            .isPresent();
  }

  /** The least size of the volumes that are to take the place of these. */
  static long neededBytes(View view, Stream<Claim> claims) {
    return claims
        .flatMap(
            claim ->
                node(view, claim).filter(view::isOurs).map(NodeStatus::disk).stream()
                    .map(
                        disk ->
                            claim.capacity() > view.wanted().volumeBytes()
                                ? VOLUME_PER_STORE * disk.storeBytes()
                                : disk.neededBytes()))
        .reduce(0L, Math::max);
  }

  private static Optional<NodeStatus> node(View view, Claim claim) {
    return view.facts().pod(claim.ordinal()).flatMap(Pod::node);
  }
}
