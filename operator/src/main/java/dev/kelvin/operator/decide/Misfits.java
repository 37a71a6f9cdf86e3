package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Sizes;
import dev.kelvin.operator.facts.VolumeSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Tells which volumes cannot become what the spec says, and whether new ones would do. */
@NullMarked
final class Misfits {
  static final String TOO_MUCH_DATA = "DataDoesNotFit";
  static final String WOULD_SHRINK = "VolumeWouldShrink";

  /**
   * A store fills up to two thirds of its volume. On a smaller volume it must be able to double.
   */
  private static final int VOLUME_PER_STORE = 3;

  private Misfits() {}

  /** Whether a claim has another class than the spec names, or is too small and cannot grow. */
  static boolean differs(View view, Claim claim) {
    return hasOtherClass(view, claim) || cannotGrow(view, claim);
  }

  /** Whether an edit that the operator has seen asks for another volume. */
  static boolean isEdited(View view, Claim claim) {
    return edits(view).stream()
        .anyMatch(
            edit ->
                switch (edit) {
                  case CLASS -> hasOtherClass(view, claim);
                  case LARGER -> cannotGrow(view, claim);
                  case SMALLER -> isLarger(view, claim);
                });
  }

  static Set<VolumeSpec.Edit> edits(View view) {
    return view.facts()
        .recorded()
        .volumes()
        .map(kept -> kept.editsTo(view.wanted()))
        .orElse(Set.of());
  }

  /** A new claim would not help if this one came from the same template. */
  static boolean isToMove(View view, Claim claim) {
    return !claim.deleting() && claim.origin() != Claim.Origin.TEMPLATE && isEdited(view, claim);
  }

  private static boolean hasOtherClass(View view, Claim claim) {
    var named = view.wanted().storageClass();
    return !named.isEmpty() && !named.equals(claim.storageClass());
  }

  private static boolean isLarger(View view, Claim claim) {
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

  /** Why volumes as the spec says cannot take the place of those at these ordinals. */
  static Optional<Trouble> obstacle(View view, List<Integer> ordinals) {
    var claims = ordinals.stream().flatMap(o -> view.facts().claim(o).stream()).toList();
    long neededBytes = claims.stream().mapToLong(c -> neededBytes(view, c)).max().orElse(0);
    if (neededBytes > view.wanted().volumeBytes()) {
      return Optional.of(tooMuchData(neededBytes));
    }
    return claims.stream()
        .filter(claim -> isLarger(view, claim) && !view.wanted().allowShrink())
        .filter(_ -> !edits(view).contains(VolumeSpec.Edit.SMALLER))
        .findFirst()
        .map(
            claim ->
                new Trouble(
                    WOULD_SHRINK,
                    "%s does not move, because its new volume would be smaller: set storage.size to %s, or storage.allowShrink to true"
                        .formatted(view.pod(claim.ordinal()), Sizes.quantity(claim.bytes()))));
  }

  /** Why pods with the ephemeral storage in the spec cannot take the place of larger ones. */
  static Optional<Trouble> ephemeralObstacle(View view) {
    return view.facts()
        .recorded()
        .volumes()
        .filter(_ -> view.wanted().ephemeral())
        .flatMap(
            wanted ->
                view.ours()
                    .map(NodeStatus::disk)
                    .filter(disk -> disk.sizeBytes() > wanted.bytes())
                    .map(disk -> VOLUME_PER_STORE * disk.storeBytes())
                    .max(Long::compare)
                    .filter(neededBytes -> neededBytes > wanted.bytes()))
        .map(Misfits::tooMuchData);
  }

  private static Trouble tooMuchData(long neededBytes) {
    return new Trouble(
        TOO_MUCH_DATA,
        "no member moves, because storage.size may be too small for the data: raise it, for example to %dMi, or delete keys and compact"
            // A rounded number does not change the status with every write.
            .formatted(2 * Long.highestOneBit(Math.max(1, neededBytes >> 20))));
  }

  private static long neededBytes(View view, Claim claim) {
    return node(view, claim)
        .filter(view::isOurs)
        .map(NodeStatus::disk)
        .map(
            disk ->
                claim.capacity() > view.wanted().volumeBytes()
                    ? VOLUME_PER_STORE * disk.storeBytes()
                    : disk.neededBytes())
        .orElse(0L);
  }

  private static Optional<NodeStatus> node(View view, Claim claim) {
    return view.facts().pod(claim.ordinal()).flatMap(Pod::node);
  }
}
