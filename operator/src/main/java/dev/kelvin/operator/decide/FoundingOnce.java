package dev.kelvin.operator.decide;

import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.StatefulSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Founds the cluster with the first pod, and only once. The founding is recorded before it is
 * carried out: first in the status, with optimistic locking, then on the StatefulSet and on every
 * volume claim.
 *
 * <p>Only the data directory that was recorded can found the cluster. If the pod has an empty disk
 * instead, nothing is founded, because the missing disk may be a lost volume with the data of the
 * cluster.
 */
final class FoundingOnce implements Concern {
  /**
   * The reason of conditions while the cluster cannot be founded from the snapshot that the spec
   * names.
   */
  static final String REFUSED = "SnapshotRefused";

  @Override
  public Optional<Step> next(View view) {
    if (view.founding().isEmpty()) {
      return record(view);
    }
    var marking = mark(view, view.founding().get());
    if (marking.isPresent()) {
      return marking;
    }
    boolean carriedOut = view.ours().findAny().isPresent();
    return carriedOut ? Optional.empty() : carryOut(view, view.founding().get());
  }

  /**
   * Records a new founding. {@link Adoption} has already found that there is no trace of an earlier
   * one.
   */
  private static Optional<Step> record(View view) {
    var first = view.facts().pod(0);
    if (view.facts().tasks().backups().restoring()) {
      return View.wait("Restoring", "%s restores the backup", view.pod(0));
    }
    var silent =
        mayHaveData(view).filter(o -> view.facts().pod(o).flatMap(Pod::node).isEmpty()).findFirst();
    if (silent.isPresent()) {
      return View.wait(
          "PodsStarting",
          "waiting for %s to answer: nothing is founded while a node may hold data",
          view.pod(silent.get()));
    }
    var node = first.filter(p -> !p.deleting()).flatMap(p -> p.node());
    if (node.isEmpty()) {
      return View.wait("PodsStarting", "waiting for %s to start", view.pod(0));
    }
    if (node.get().state() != NodeStatus.State.WAITING) {
      return View.wait("PodsStarting", "waiting for %s to be ready for the bootstrap", view.pod(0));
    }
    if (lacksSnapshot(view, first.get())) {
      return renew(first.get());
    }
    return Optional.of(
        new Step.RecordFounding(new Founding(view.facts().freshId(), node.get().incarnation())));
  }

  /**
   * The ordinals of the pods whose answers are needed before a founding. A pod that has never run
   * cannot have data, unless somebody provided its volume.
   */
  private static Stream<Integer> mayHaveData(View view) {
    int pods = view.facts().statefulSet().map(StatefulSet::replicas).orElse(0);
    int volumes =
        view.wanted().ephemeral() ? 0 : Math.max(pods, showsSnapshot(view) ? 1 : view.goal());
    return Stream.concat(
        view.facts().pods().stream().filter(Pod::started).map(Pod::ordinal),
        view.facts().claims().stream()
            .filter(c -> c.provided() && c.ordinal() < volumes)
            .map(Claim::ordinal));
  }

  private static Optional<Step> mark(View view, Founding founding) {
    boolean set =
        view.facts().statefulSet().filter(s -> stale(view, s.founding(), founding)).isPresent();
    List<ClaimId> claims = new ArrayList<>();
    for (var claim : view.facts().claims()) {
      if (!claim.deleting() && stale(view, claim.founding(), founding)) {
        claims.add(new ClaimId(claim.ordinal(), claim.uid()));
      }
    }
    return set || !claims.isEmpty()
        ? Optional.of(new Step.MarkFounding(founding, set, claims))
        : Optional.empty();
  }

  /**
   * Whether the mark has to be written: it is missing, or it names a cluster that this one was
   * recovered from. The marks of other clusters are not changed.
   */
  private static boolean stale(View view, Optional<Founding> mark, Founding founding) {
    return mark.isEmpty()
        || (mark.get().clusterId() != founding.clusterId()
            && view.ours().anyMatch(n -> n.ancestors().contains(mark.get().clusterId())));
  }

  private static Optional<Step> carryOut(View view, Founding founding) {
    String unsaid = unmarked(view, founding);
    var founder = founder(view);
    if (founder.isPresent()) {
      return unsaid != null
          ? View.wait("MarksMissing", "%s", unsaid)
          : bootstrap(view, founder.get(), founding);
    }
    for (var pod : view.facts().pods()) {
      // A node that is starting or stopping has data of the cluster too.
      if (pod.node()
          .filter(n -> n.cluster() != founding.clusterId() || n.state() == NodeStatus.State.REMOVED)
          .isEmpty()) {
        return View.wait(
            "PodsStarting",
            "waiting for %s to answer: data of cluster %s may be there",
            view.pod(pod.ordinal()),
            View.hex(founding.clusterId()));
      }
    }
    return view.facts().pods().size()
            < view.facts().statefulSet().map(StatefulSet::replicas).orElse(0)
        ? View.wait("PodsStarting", "waiting for the pods to be created")
        : gone(view, founding);
  }

  /** Advises to begin anew only if no volume has any data. */
  private static Optional<Step> gone(View view, Founding founding) {
    var left =
        Stream.concat(
                view.facts().pods().stream()
                    .filter(p -> p.node().filter(NodeStatus::blank).isEmpty())
                    .map(Pod::ordinal),
                view.facts().claims().stream()
                    .map(Claim::ordinal)
                    .filter(o -> view.facts().pod(o).isEmpty()))
            .map(o -> view.wanted().ephemeral() ? view.pod(o) : view.claim(o))
            .toList();
    return View.wait(
        "DataGone",
        "cluster %s was founded, and no pod runs a member of it: bring the volumes back; %s",
        View.hex(founding.clusterId()),
        left.isEmpty()
            ? "or, to begin anew without them, delete the KvCluster and its volume claims and create it again"
            : "keep %s, which can hold the last copy; if a recovery has stopped such a member and its survivor is lost, restart its container (kubectl exec POD -- sh -c 'kill 1')"
                .formatted(String.join(", ", left)));
  }

  private static Optional<Step> bootstrap(View view, Pod founder, Founding founding) {
    if (founder.node().filter(n -> n.state() == NodeStatus.State.RESTORING).isPresent()) {
      return View.wait("Restoring", "%s takes the snapshot over", view.pod(founder.ordinal()));
    }
    if (lacksSnapshot(view, founder)) {
      return renew(founder);
    }
    boolean wanted = view.wanted().founding().isPresent();
    boolean noBackup = view.facts().tasks().backups().podsWithoutBackup().contains(founder.uid());
    if (wanted && noBackup && !hasWantedTemplate(view)) {
      return View.wait(
          "PodsStarting",
          "%s may have looked for backups in another target than the spec names now",
          view.pod(founder.ordinal()));
    }
    var step = new Step.Bootstrap(founder.ordinal(), founding, wanted && !noBackup);
    return Authentication.beforeFounding(view).or(() -> Optional.of(step));
  }

  /** Only then was a pod that is not outdated built from the present spec. */
  private static boolean hasWantedTemplate(View view) {
    var children = view.wanted().founding().orElseThrow().children();
    return view.facts()
        .statefulSet()
        .filter(set -> set.settled() && set.children().equals(children))
        .isPresent();
  }

  /**
   * Whether the pod has an older template, so that its node cannot see the file that the spec names
   * now.
   */
  private static boolean lacksSnapshot(View view, Pod founder) {
    return view.wanted().founding().isPresent() && view.outdated(founder);
  }

  /** Replaces the pod that is to found the cluster. No data is lost, because its disk is empty. */
  private static Optional<Step> renew(Pod founder) {
    return Optional.of(
        new Step.DeletePod(
            founder.ordinal(),
            founder.uid(),
            founder.version(),
            "it is to found the cluster, and was made before it could see the snapshot"));
  }

  /**
   * Whether the pods are to mount the snapshot that the spec names. They mount it until the cluster
   * is founded, and never again.
   *
   * <p>The cluster is certainly not founded yet in two cases: if nothing is recorded, because
   * {@link Adoption} comes first, and if the recorded data directory still waits. If no node
   * answers, this is unknown, and the mount stays as it is.
   *
   * <p>The mount also stays if its removal would cost the data. The pod has to be replaced for the
   * removal, and the only pod of a cluster without volumes would lose its data.
   */
  static boolean showsSnapshot(View view) {
    if (view.wanted().founding().isEmpty()) {
      return false;
    }
    boolean shown = view.facts().statefulSet().filter(StatefulSet::snapshot).isPresent();
    if (view.ours().findAny().isPresent()) {
      return shown && view.wanted().ephemeral() && view.wanted().replicas() == 1;
    }
    return shown || view.founding().isEmpty() || founder(view).isPresent();
  }

  /**
   * Why the node that is to found the cluster could not use the snapshot; empty if it reports no
   * reason.
   */
  static Optional<String> refusal(View view) {
    return view.founding().isPresent() && isToBeCarriedOut(view)
        ? founder(view)
            .flatMap(p -> p.node().map(n -> view.pod(p.ordinal()) + ": " + n.refusal()))
            .filter(said -> !said.endsWith(": "))
        : Optional.empty();
  }

  /** Whether the recorded data directory still waits to found the cluster. */
  static boolean isToBeCarriedOut(View view) {
    return view.ours().findAny().isEmpty() && founder(view).isPresent();
  }

  private static Optional<Pod> founder(View view) {
    long incarnation = view.founding().orElseThrow().incarnation();
    return view.facts().pods().stream()
        .filter(p -> !p.deleting())
        .filter(
            p ->
                p.node()
                    .filter(
                        n ->
                            n.state() == NodeStatus.State.WAITING
                                || n.state() == NodeStatus.State.RESTORING)
                    .filter(n -> n.incarnation() == incarnation)
                    .isPresent())
        .findFirst();
  }

  /** Why the founding must not be carried out yet, or null if it may. */
  private static String unmarked(View view, Founding founding) {
    if (view.facts().statefulSet().flatMap(StatefulSet::founding).isEmpty()) {
      return "the StatefulSet does not carry the founding yet";
    }
    for (var pod : view.facts().pods()) {
      if (!claimMarked(view, pod.ordinal())) {
        return "the volume claim of %s does not carry cluster %s"
            .formatted(view.pod(pod.ordinal()), View.hex(founding.clusterId()));
      }
    }
    return null;
  }

  /**
   * Whether the volume claim of a pod has the mark of this cluster. Without volumes, no mark is
   * needed.
   */
  static boolean claimMarked(View view, int ordinal) {
    return view.wanted().ephemeral()
        || view.facts()
            .claim(ordinal)
            .filter(c -> !c.deleting())
            .flatMap(Claim::founding)
            .filter(f -> f.clusterId() == view.cluster())
            .isPresent();
  }
}
