package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Backups.Leftover;
import dev.kelvin.operator.facts.NodeStatus;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Tells that the snapshot in the spec was not restored, because an earlier KvCluster has left its
 * volumes. Waits for a person if what it has left cannot run.
 */
@NullMarked
final class UnusedSnapshot implements Concern {
  static final String REASON = "SnapshotNotUsed";

  @Override
  public Optional<Step> next(View view) {
    var pods = view.facts().pods();
    boolean allAnswer =
        pods.size() >= Children.size(view)
            && pods.stream()
                .allMatch(
                    pod ->
                        pod.node()
                            .filter(node -> node.state() != NodeStatus.State.STARTING)
                            .isPresent());
    return allAnswer && view.serving().isEmpty() && !Quorum.answers(view)
        ? trouble(view).flatMap(Trouble::await)
        : Optional.empty();
  }

  /** A provision for the loss of the data has nothing to do while the volumes have them. */
  static Optional<Trouble> risk(View view) {
    return isProvision(view) ? Optional.empty() : trouble(view);
  }

  private static boolean isProvision(View view) {
    return view.facts().tasks().backups().leftover() == Leftover.PROVISION;
  }

  private static Optional<Trouble> trouble(View view) {
    var left =
        view.facts().claims().stream()
            .filter(claim -> claim.inherited() && !claim.deleting())
            .map(claim -> view.claim(claim.ordinal()))
            .toList();
    if (view.wanted().founding().isEmpty()
        || left.isEmpty()
        || view.founding().isEmpty()
        || FoundingOnce.isToBeCarriedOut(view)) {
      return Optional.empty();
    }
    return Optional.of(
        new Trouble(
            REASON,
            "the snapshot was not used, because an earlier KvCluster has left the volume claims %s. To go on with their data, %s. To restore, create a KvCluster with another name; to restore under this one, save a snapshot of the present data, which is otherwise lost, then delete the KvCluster and all its volume claims, and create it again"
                .formatted(
                    String.join(", ", left),
                    isProvision(view)
                        ? "bring the other volumes back, or set spec.recovery"
                        : "remove spec.bootstrap")));
  }
}
