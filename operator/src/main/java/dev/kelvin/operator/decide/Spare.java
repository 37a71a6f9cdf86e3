package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Sizes;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The pod after the last one of the cluster. It becomes a voter before a working member leaves its
 * volume, and stays until all new members are voters.
 *
 * <p>For a member that is lost, the spare shows that a pod and a volume can be had. It then makes
 * room for the new member, unless its volume may be the last one.
 */
@NullMarked
final class Spare {
  static final String NO_FREE_NODE = "NoFreeNode";

  private Spare() {}

  static boolean isNeeded(View view) {
    return Replacement.below(view, view.size()).stream().anyMatch(r -> isNeededFor(view, r));
  }

  private static boolean isNeededFor(View view, Replacement replacement) {
    if (!replacement.needsSuccessor()) {
      return !replacement.cause().isInPlace()
          && replacement.pod().node().isEmpty()
          && exists(view)
          && view.facts().pod(view.size()).filter(Pod::started).isPresent()
          && claim(view).filter(c -> !(c.spare() && c.provisioned())).isPresent();
    }
    boolean joined = view.memberAt(view.size()).isPresent();
    return (joined || Spread.hasRoom(view, -1))
        && unfit(view, replacement).isEmpty()
        && (replacement.cause() != Replacement.Cause.MISFIT || mayMove(view, joined));
  }

  /** A move that has not come far holds up no rolling update and no hibernation. */
  private static boolean mayMove(View view, boolean joined) {
    if (joined) {
      return claim(view).filter(claim -> Misfits.isToMove(view, claim)).isEmpty();
    }
    return view.hasWantedTemplate()
        && !view.wanted().hibernate()
        && view.facts().pods().stream()
            .noneMatch(p -> p.ordinal() < view.size() && view.outdated(p))
        && (exists(view) || view.isWhole());
  }

  private static boolean exists(View view) {
    return view.facts().statefulSet().filter(set -> set.replicas() > view.size()).isPresent();
  }

  private static Optional<Claim> claim(View view) {
    return view.facts().claim(view.size()).filter(claim -> !claim.deleting());
  }

  /** Whether a pod is the spare and has no member yet. The cluster does not miss such a pod. */
  static boolean isPending(View view, int ordinal) {
    return ordinal == view.size() && view.goal() > ordinal && view.memberAt(ordinal).isEmpty();
  }

  /** Whether the pod of a spare has yet to end. */
  static boolean remains(View view) {
    return exists(view) || view.facts().pod(view.size()).isPresent();
  }

  /** Whether enough pods are voters, or could be at once, for the cluster to do without a voter. */
  static boolean standsIn(View view, Member leaving) {
    return view.facts().pods().stream()
            .filter(pod -> pod.ordinal() != leaving.ordinal())
            .filter(pod -> view.memberAt(pod.ordinal()).isPresent() || couldJoin(view, pod))
            .count()
        >= view.size();
  }

  private static boolean couldJoin(View view, Pod pod) {
    return pod.ordinal() < view.goal()
        && !pod.deleting()
        && pod.node().filter(NodeStatus::blank).isPresent()
        && !view.losesVolume(pod.ordinal())
        && Spread.conflict(view, pod.ordinal()).isEmpty();
  }

  /** What a replacement lacks while the spare is no voter. */
  static Trouble awaited(View view, Replacement replacement) {
    return unfit(view, replacement)
        .orElseGet(() -> Spread.hasRoom(view, -1) ? pending(view) : noFreeNode(view, replacement));
  }

  /** A member that is lost is replaced by whatever the spec says. */
  private static Optional<Trouble> unfit(View view, Replacement replacement) {
    return Misfits.obstacle(view, List.of(replacement.ordinal()))
        .filter(_ -> replacement.cause() != Replacement.Cause.UNREACHABLE);
  }

  private static Trouble pending(View view) {
    int ordinal = view.size();
    var name = view.pod(ordinal);
    var trouble = view.facts().pod(ordinal).map(Pod::trouble).orElse("");
    return misplaced(view, ordinal)
        .orElse(
            new Trouble(
                "SparePending",
                trouble.isEmpty()
                    ? "no member leaves before the spare pod %s runs".formatted(name)
                    : "no member leaves before the spare pod %s runs (%s); if that lasts, check storage.storageClassName, storage.size and the quota of the namespace, and that a Kubernetes node without a member has room and a volume"
                        .formatted(name, trouble)));
  }

  static Trouble noFreeNode(View view, Replacement replacement) {
    var wanted = view.wanted();
    var pod = view.pod(replacement.ordinal());
    var cause =
        replacement.cause() != Replacement.Cause.MISFIT
            ? pod + " is to be replaced"
            : "%s is to move to %s of %s, as spec.storage says"
                .formatted(
                    pod,
                    Sizes.quantity(wanted.volumeBytes()),
                    wanted.storageClass().isEmpty()
                        ? "the default class"
                        : "the class " + wanted.storageClass());
    return new Trouble(
        NO_FREE_NODE,
        "%s, which needs a Kubernetes node without a member, and none is ready and uncordoned: add one, or run kubectl kelvin replace %s --force, which costs a voter meanwhile, and can put two members on one node"
            .formatted(cause, pod));
  }

  /** Another attempt would take another volume, so only a person decides on it. */
  static Optional<Trouble> misplaced(View view, int ordinal) {
    return Spread.conflict(view, ordinal)
        .map(
            node ->
                new Trouble(
                    NO_FREE_NODE,
                    "%s does not join, because its Kubernetes node %s has a member: give a Kubernetes node without a member room and a volume, and then run kubectl delete %spod/%1$s"
                        .formatted(
                            view.pod(ordinal),
                            node,
                            view.wanted().ephemeral()
                                ? ""
                                : "pvc/%s ".formatted(view.claim(ordinal)))));
  }
}
