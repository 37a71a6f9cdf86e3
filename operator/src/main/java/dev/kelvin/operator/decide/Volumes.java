package dev.kelvin.operator.decide;

import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.VolumeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Changes the size of the volume claims when the spec changes, if their storage class allows it.
 * Then the StatefulSet is replaced, because its claim template has to change too. The request of a
 * claim can also be reduced, as long as its volume is still smaller than the new size. {@link
 * Replacing} deals with all other volumes.
 *
 * <p>This waits for no operation, because one can be stuck on a claim of the present template.
 */
final class Volumes implements Concern {
  static final String ALTERED = "VolumeNotAsSpecified";
  static final String BEING_DELETED = "VolumeBeingDeleted";

  /** Reports volumes that differ from the spec, when there is nothing else to do. */
  static final Concern NOT_AS_SPECIFIED =
      view ->
          view.wanted().ephemeral()
              ? Optional.empty()
              : obstacle(view)
                  .flatMap(Trouble::await)
                  .or(() -> altered(view))
                  .or(() -> notGrown(view));

  /**
   * Waits until the volume claims have the owners that the spec asks for, so that the cluster is
   * not reported as ready too early. The owners are not changed by a step, but together with the
   * other child objects.
   */
  static final Concern OWNED =
      view ->
          view.facts().claims().stream().allMatch(c -> c.deleting() || c.owned())
              ? Optional.empty()
              : View.wait("VolumesPending", "volumes do not follow storage.whenDeleted yet");

  @Override
  public Optional<Step> next(View view) {
    boolean pending = present(view).anyMatch(c -> c.capacity() == 0);
    if (view.wanted().ephemeral() || (view.leader().isEmpty() && !pending)) {
      return Optional.empty();
    }
    return resized(view)
        .findFirst()
        .or(() -> Optional.<Step>of(new Step.RenewStatefulSet()).filter(_ -> mayRenew(view)));
  }

  /**
   * What the status is to record. A size or class counts once a volume has got it, so that one
   * which cannot be had is taken back by the removal of its field.
   */
  static Optional<VolumeSpec> reached(View view) {
    if (view.wanted().ephemeral()) {
      return Optional.empty();
    }
    var growing = growing(view);
    boolean got =
        view.voters().stream()
            .filter(view::healthy)
            .flatMap(voter -> view.facts().claim(voter.ordinal()).stream())
            .anyMatch(claim -> !Misfits.isEdited(view, claim) && !growing.contains(claim));
    if (!got || !view.hasWantedTemplate()) {
      return view.facts().recorded().volumes();
    }
    // Only its node can tell whether a volume is too small.
    boolean finished =
        view.voters().stream().allMatch(view::healthy)
            && view.facts().claims().stream().noneMatch(c -> Misfits.isToMove(view, c));
    return Optional.of(
        new VolumeSpec(
            view.wanted().volumeBytes(),
            view.wanted().storageClass(),
            finished ? Set.of() : Misfits.edits(view)));
  }

  /** Names the volumes that differ from the spec although no edit asks for new ones. */
  static Optional<Trouble> risk(View view) {
    var kept =
        present(view)
            .filter(c -> c.origin() != Claim.Origin.TEMPLATE && c.ordinal() < view.size())
            .filter(c -> Misfits.differs(view, c) && !Misfits.isEdited(view, c))
            .toList();
    return kept.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Trouble(
                "VolumesKept",
                "the volumes of %s lack the class or the size in spec.storage, and stay because no edit has asked for others: run kubectl kelvin replace for each of these pods, or set spec.storage to what they have"
                    .formatted(pods(view, kept))));
  }

  static boolean needed(View view) {
    return !view.wanted().ephemeral() && (mayRenew(view) || resized(view).findAny().isPresent());
  }

  /**
   * One step for each volume claim whose size has to change and can change. The API server refuses
   * to change a claim that has no volume yet.
   */
  private static Stream<Step> resized(View view) {
    long wanted = view.wanted().volumeBytes();
    return present(view)
        .filter(c -> c.expandable() && c.capacity() > 0)
        .filter(c -> c.bytes() < wanted || (c.bytes() > wanted && c.capacity() < wanted))
        .<Step>map(c -> new Step.GrowVolume(new ClaimId(c.ordinal(), c.uid()), wanted))
        .filter(s -> !view.waitsAsRefused(s));
  }

  private static Optional<Trouble> obstacle(View view) {
    return Misfits.obstacle(
        view, present(view).filter(c -> Misfits.isEdited(view, c)).map(Claim::ordinal).toList());
  }

  /** Another new claim would be altered in the same way. */
  private static Optional<Step> altered(View view) {
    var altered =
        present(view)
            .filter(c -> c.origin() == Claim.Origin.TEMPLATE && Misfits.differs(view, c))
            .toList();
    return altered.isEmpty()
        ? Optional.empty()
        : View.wait(
            ALTERED,
            "the volume claims of %s lack the class or the size in spec.storage, although the StatefulSet asks for them: correct the policy that changes new claims, or set spec.storage to what they have",
            pods(view, altered));
  }

  private static List<Claim> growing(View view) {
    return tight(view)
        .filter(c -> c.expandable() || c.bytes() >= view.wanted().volumeBytes())
        .filter(c -> c.capacity() > 0 && c.capacity() < view.wanted().volumeBytes())
        .toList();
  }

  private static Optional<Step> notGrown(View view) {
    var growing = growing(view);
    return growing.isEmpty()
        ? Optional.empty()
        : View.wait(
            "VolumeNotGrown",
            "the volumes of %s have not grown to storage.size yet; kubectl describe pvc %s shows what their driver does",
            pods(view, growing),
            view.claim(growing.getFirst().ordinal()));
  }

  private static String pods(View view, List<Claim> claims) {
    return claims.stream().map(c -> view.pod(c.ordinal())).collect(Collectors.joining(", "));
  }

  /** Finds volume claims that keep a pod from running, or that will end with it. */
  static List<Trouble> troubles(View view) {
    var troubles = new ArrayList<Trouble>();
    obstacle(view).ifPresent(troubles::add);
    for (var claim : view.facts().claims()) {
      var pod = view.facts().pod(claim.ordinal()).filter(p -> !p.deleting());
      boolean unused = view.serving().isPresent() && view.memberAt(claim.ordinal()).isEmpty();
      if (claim.deleting() && !unused && pod.filter(Pod::started).isPresent()) {
        troubles.add(
            new Trouble(
                BEING_DELETED,
                "volume claim %s is being deleted, and its data ends with the pod: leave the pod alone%s"
                    .formatted(
                        view.claim(claim.ordinal()),
                        view.memberAt(claim.ordinal())
                                .filter(m -> m.id() == view.wanted().replacedMember())
                                .isPresent()
                            ? " until its member is replaced"
                            : ", and run kubectl kelvin replace " + view.pod(claim.ordinal()))));
      } else if (!claim.deleting()
          && claim.capacity() == 0
          && !Spare.isPending(view, claim.ordinal())
          && pod.filter(p -> p.trouble().contains("PersistentVolumeClaim")).isPresent()) {
        troubles.add(
            new Trouble(
                Condition.PODS_NOT_RUNNING,
                "volume claim %s has no volume of its storage class \"%s\" yet; if that class was a mistake%s"
                    .formatted(
                        view.claim(claim.ordinal()),
                        claim.storageClass(),
                        claim.origin() == Claim.Origin.OTHER
                            ? " and the claim was never meant for existing data, delete the claim and its pod"
                            : ", correct storage.storageClassName")));
      }
    }
    return troubles;
  }

  /**
   * Whether the StatefulSet has to be replaced. It is not replaced while any write is refused,
   * because the new StatefulSet might be refused for the same reason. Nor does it get a size that
   * is too small for the members that are to move.
   */
  private static boolean mayRenew(View view) {
    return view.facts().refusals().isEmpty()
        && view.facts().statefulSet().isPresent()
        && !view.hasWantedTemplate()
        && obstacle(view).filter(why -> why.reason().equals(Misfits.TOO_MUCH_DATA)).isEmpty();
  }

  /** Leaves out the volumes that enforce no size, and whose file system has the wanted one. */
  private static Stream<Claim> tight(View view) {
    return present(view)
        .filter(
            c ->
                view.facts()
                    .pod(c.ordinal())
                    .flatMap(Pod::node)
                    .filter(node -> node.disk().fileSystemBytes() >= view.wanted().volumeBytes())
                    .isEmpty());
  }

  private static Stream<Claim> present(View view) {
    return view.facts().claims().stream()
        .filter(c -> !c.deleting() && view.facts().pod(c.ordinal()).isPresent());
  }
}
