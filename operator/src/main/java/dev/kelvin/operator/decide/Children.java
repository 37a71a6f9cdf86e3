package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Refusal;
import dev.kelvin.operator.facts.StatefulSet;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Creates the StatefulSet and keeps it up to date. It has a pod for every member, unless the
 * cluster hibernates.
 */
final class Children implements Concern {
  /**
   * Waits until all other child objects are written, so that the cluster is not reported as ready
   * too early. No step writes them, because every round maintains them.
   */
  static final Concern OTHERS =
      view ->
          view.facts().unwritten().isEmpty()
              ? Optional.empty()
              : View.wait(
                  "ChildrenPending",
                  "not written yet: %s",
                  String.join(", ", view.facts().unwritten()));

  @Override
  public Optional<Step> next(View view) {
    var wanted = view.wanted();
    var present = view.facts().statefulSet();
    int size = size(view);
    boolean snapshot = FoundingOnce.showsSnapshot(view);
    var children = snapshot ? wanted.founding().orElseThrow().children() : wanted.children();
    long volume = present.map(StatefulSet::volumeBytes).orElse(wanted.volumeBytes());
    var tls = Certification.mode(view);
    boolean right =
        present.filter(s -> s.replicas() == size && s.children().equals(children)).isPresent()
            && view.facts().tls().template() == tls;
    var taken = view.refusal(Refusal.Reason.PODS_NAME_TAKEN);
    if (view.founding().isEmpty() && present.isEmpty() && taken.isPresent()) {
      return View.wait(taken.get().reason().word(), "%s", taken.get().message());
    }
    var missing = Certification.MISSING.next(view);
    if (present.isEmpty() && missing.isPresent()) {
      return missing;
    }
    return right
        ? Optional.empty()
        : Optional.of(new Step.ApplyChildren(size, volume, snapshot, tls));
  }

  /**
   * The number of pods that the StatefulSet is to have. This is enough for every member. While
   * there is no leader, the StatefulSet never becomes smaller, because it is not certain who the
   * members are.
   *
   * <p>Until the cluster is founded from a snapshot, one pod is enough. The volume with the
   * snapshot may be available on only one Kubernetes node.
   */
  static int size(View view) {
    if (Hibernation.hasBegun(view)) {
      return Hibernation.size(view);
    }
    int least =
        FoundingOnce.showsSnapshot(view) ? 1 : Math.max(view.goal(), view.highestMember() + 1);
    if (view.leader().isPresent()) {
      return least;
    }
    return Math.max(
        least,
        view.facts()
            .statefulSet()
            .map(StatefulSet::replicas)
            .filter(pods -> pods > 0)
            .orElseGet(() -> traces(view)));
  }

  /**
   * The size for a StatefulSet that was deleted or is empty: enough for every pod, and for every
   * volume claim that may have data.
   */
  private static int traces(View view) {
    var pods = view.facts().pods().stream().map(Pod::ordinal);
    var claims =
        view.facts().claims().stream()
            .filter(c -> !c.deleting() && c.founding().isPresent())
            .map(Claim::ordinal);
    return Stream.concat(pods, claims).mapToInt(o -> o + 1).max().orElse(0);
  }

  /**
   * {@code minAvailable} of the disruption budget; 0 for none. This is a quorum of the present
   * voters, or of the goal if that is larger. While there is no leader, every pod counts as a
   * voter, because it may be one.
   */
  static int budget(View view) {
    if (Hibernation.hasBegun(view)) {
      return 0;
    }
    int pods = view.leader().isPresent() ? 0 : size(view);
    // A spare that is pending must not keep every Kubernetes node from being drained.
    int goal = view.memberAt(view.size()).isPresent() ? view.goal() : view.size();
    int voters = Math.max(Math.max(view.voters().size(), goal), pods);
    // A drain would take the only volume with it.
    return voters > 1 || view.losesVolume(0) ? View.majority(voters) : 0;
  }
}
