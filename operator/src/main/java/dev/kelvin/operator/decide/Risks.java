package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.NodeStatus;
import java.util.ArrayList;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Derives the condition AtRisk: the cluster works, but somebody should act before it does not. */
@NullMarked
final class Risks {
  private Risks() {}

  static Condition of(View view) {
    var risks = new ArrayList<Trouble>();
    Crowding.risk(view).ifPresent(risks::add);
    view.wanted().slips().forEach(slip -> risks.add(new Trouble(slip.reason(), slip.message())));
    if (view.facts().tls().sharedIssuer()) {
      risks.add(
          new Trouble(
              "SharedIssuer",
              "a ClusterIssuer gives every namespace certificates, also those of root and of a node, unless a policy forbids it: use an Issuer with a CA of its own"));
    }
    fillingUp(view).ifPresent(risks::add);
    Volumes.risk(view).ifPresent(risks::add);
    SizeLimit.risk(view).ifPresent(risks::add);
    BackingUp.leftover(view).ifPresent(risks::add);
    BackingUp.gap(view).ifPresent(risks::add);
    BackingUp.snapshotsOnly(view).ifPresent(risks::add);
    Migrating.risk(view).ifPresent(risks::add);
    UnusedSnapshot.risk(view).ifPresent(risks::add);
    UnrelatedBackups.risk(view).ifPresent(risks::add);
    risks.addAll(Drift.risks(view));
    risks.addAll(Hibernation.risks(view));
    OtherHistories.risk(view).ifPresent(risks::add);
    RestoredVolumes.risk(view).ifPresent(risks::add);
    return risks.isEmpty()
        ? new Condition(Condition.Type.AT_RISK, false, "NoRisk", "no risk is known")
        : new Condition(
            Condition.Type.AT_RISK,
            true,
            risks.getLast().reason(),
            risks.stream().map(Trouble::message).collect(Collectors.joining("; ")));
  }

  private static Optional<Trouble> fillingUp(View view) {
    var filling =
        view.facts().pods().stream()
            .filter(pod -> pod.node().filter(NodeStatus::fillsUp).isPresent())
            .toList();
    if (filling.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Trouble(
            "DiskFillsUp",
            "the store of %s cannot grow by half before writes are refused: %s"
                .formatted(
                    filling.stream()
                        .map(pod -> view.pod(pod.ordinal()))
                        .collect(Collectors.joining(", ")),
                    spaceRemedy(view))));
  }

  /** What frees space at once. A new retention would not: it waits for its period. */
  static String spaceRemedy(View view) {
    boolean givesWay =
        view.facts().pods().stream()
            .flatMap(pod -> pod.node().stream())
            .anyMatch(node -> node.disk().compactsForSpace());
    return givesWay
        ? "delete keys, or raise storage.size"
        : "discard the history (kubectl kelvin ctl %s -- compact now), delete keys before that, or raise storage.size; with node.autoCompactionMode: space and no retention, old history makes room by itself"
            .formatted(view.wanted().name());
  }
}
