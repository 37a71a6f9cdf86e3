package dev.kelvin.operator.decide;

import dev.kelvin.format.Feature;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Leaves the pods alone while one runs a release before the last. Such a member cannot run beside a
 * new one, so the way is a hibernation, after which all pods start with the new template.
 */
@NullMarked
final class OldRelease implements Concern {
  static final String REASON = "MembersOutdated";

  @Override
  public Optional<Step> next(View view) {
    var old =
        view.facts().pods().stream()
            .filter(
                pod ->
                    pod.node()
                        .filter(node -> node.format() < Feature.OLDEST_COMMAND_VERSION)
                        .isPresent())
            .findFirst();
    if (old.isEmpty() || Hibernation.hasBegun(view)) {
      return Optional.empty();
    }
    if (view.wanted().hibernate()) {
      return Hibernation.keepData(view).or(() -> Hibernation.stopPod(view));
    }
    return View.wait(
        REASON,
        "%s runs a release before 0.6.0, which cannot be upgraded pod by pod: %s",
        view.pod(old.get().ordinal()),
        view.wanted().ephemeral()
            ? "upgrade it with the operator of 0.6.0 first, or restore a snapshot into a new cluster"
            : "take a snapshot, remove an earlier spec.version or spec.image, set spec.hibernate to true, and to false when the cluster sleeps");
  }
}
