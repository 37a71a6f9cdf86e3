package dev.kelvin.operator.decide;

import dev.kelvin.operator.decide.Alarms.Trouble;
import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.StatefulSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Changes the size of the volume claims when the spec changes, if their storage class allows it.
 * Then the StatefulSet is replaced, because its claim template has to change too. The request of a
 * claim can also be reduced, as long as its volume is still smaller than the new size. {@link
 * Moves} deals with all other volumes.
 *
 * <p>This waits for no operation, because one can be stuck on a claim of the present template.
 */
final class Volumes implements Concern {
  static final String TOO_MUCH_DATA = "DataDoesNotFit";
  static final String ALTERED = "VolumeNotAsSpecified";
  static final String BEING_DELETED = "VolumeBeingDeleted";

  /** Reports volumes that differ from the spec, when there is nothing else to do. */
  static final Concern NOT_AS_SPECIFIED =
      view ->
          view.wanted().ephemeral()
              ? Optional.empty()
              : tooMuchData(view).or(() -> altered(view)).or(() -> notGrown(view));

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
    return resized(view).findFirst().or(() -> renew(view));
  }

  /**
   * Only the old template shows that the size was lowered, so the claims are marked first. A claim
   * that a person has expanded is larger than the spec says too, and stays.
   */
  private static Optional<Step> renew(View view) {
    if (!mayRenew(view)) {
      return Optional.empty();
    }
    return lowered(view)
        .filter(c -> !c.oversized())
        .<Step>map(c -> new Step.MarkOversized(ClaimId.of(c), c.bytes()))
        .findFirst()
        .or(() -> Optional.of(new Step.RenewStatefulSet()));
  }

  /** The claims that are larger than a size which the template does not have yet. */
  private static Stream<Claim> lowered(View view) {
    long template = view.facts().statefulSet().map(StatefulSet::volumeBytes).orElse(0L);
    return present(view)
        .filter(c -> template > view.wanted().volumeBytes() && Misfits.isLarger(view, c));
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

  private static Optional<Step> tooMuchData(View view) {
    var leaving = Stream.concat(lowered(view), present(view).filter(c -> Misfits.is(view, c)));
    long neededBytes = Misfits.neededBytes(view, leaving);
    return neededBytes <= view.wanted().volumeBytes()
        ? Optional.empty()
        : View.wait(
            TOO_MUCH_DATA,
            "no member moves, because storage.size may be too small for the data: raise it, for example to %dMi, or delete keys and compact",
            // A rounded number does not change the status with every write.
            2 * Long.highestOneBit(Math.max(1, neededBytes >> 20)));
  }

  /** Another new claim would be altered in the same way. */
  private static Optional<Step> altered(View view) {
    var altered = present(view).filter(c -> Misfits.is(view, c)).toList();
    return altered.isEmpty()
        ? Optional.empty()
        : View.wait(
            ALTERED,
            "the volume claims of %s lack the class or the size in spec.storage, although the StatefulSet asks for them: correct the policy that changes new claims, or set spec.storage to what they have",
            pods(view, altered));
  }

  private static Optional<Step> notGrown(View view) {
    var growing =
        tight(view)
            .filter(c -> c.capacity() > 0 && c.capacity() < view.wanted().volumeBytes())
            .toList();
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

  /** Advises to delete something only while every member can be missed. */
  private static String replacement(View view) {
    if (view.voters().size() >= 3 && view.voters().stream().allMatch(view::healthy)) {
      return "replace one member by deleting its pod, and read this status again";
    }
    return view.wanted().replicas() == 1
        ? "set replicas: 3 and read this status again; delete nothing before, because the only copy of the data would be lost"
        : "wait until all members are healthy, and delete nothing before";
  }

  /** Finds volume claims that keep a pod from running, or that will end with it. */
  static List<Trouble> troubles(View view) {
    var troubles = new ArrayList<Trouble>();
    for (var claim : view.facts().claims()) {
      var pod = view.facts().pod(claim.ordinal()).filter(p -> !p.deleting());
      boolean unused = view.serving().isPresent() && view.memberAt(claim.ordinal()).isEmpty();
      if (claim.deleting() && !unused && pod.filter(Pod::started).isPresent()) {
        troubles.add(
            new Trouble(
                BEING_DELETED,
                "volume claim %s is being deleted, and its data ends with the pod: %s"
                    .formatted(view.claim(claim.ordinal()), replacement(view))));
      } else if (!claim.deleting()
          && claim.capacity() == 0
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
   * is too small for a new member.
   */
  private static boolean mayRenew(View view) {
    return view.facts().refusals().isEmpty()
        && view.facts().statefulSet().isPresent()
        && !hasWantedTemplate(view)
        && Misfits.neededBytes(view, lowered(view)) <= view.wanted().volumeBytes();
  }

  /** Whether new claims get the class and the size in the spec. */
  static boolean hasWantedTemplate(View view) {
    return view.facts()
        .statefulSet()
        .filter(set -> set.volumeBytes() == view.wanted().volumeBytes())
        .filter(set -> set.storageClass().equals(view.wanted().storageClass()))
        .isPresent();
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
