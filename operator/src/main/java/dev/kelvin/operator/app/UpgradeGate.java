package dev.kelvin.operator.app;

import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.decide.Condition;
import dev.kelvin.operator.decide.Decision;
import dev.kelvin.operator.facts.Operation.Kind;
import dev.kelvin.operator.observe.Observation;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Connects the rounds of a cluster with {@link Upgrades}: asks before the cluster gets the version
 * that the operator brings, and reports how far it has come.
 */
final class UpgradeGate {
  /** The images of releases before the last one. */
  private static final Pattern OLD_RELEASE = Pattern.compile(":0\\.[1-5]\\.[^/]*$");

  private final Upgrades upgrades;
  private final String version;

  /**
   * @param version of the nodes, as the operator brings it
   */
  UpgradeGate(Upgrades upgrades, String version) {
    this.upgrades = upgrades;
    this.version = version;
  }

  /**
   * Why a cluster has to wait before it gets its new image; empty if it does not have to. A version
   * or image in the spec is applied at once.
   */
  String reasonToWait(String where, Observation seen, Instant now) {
    var present = seen.presentImage();
    if (!followsOperator(seen.cluster())
        || present.isEmpty()
        || present.get().equals(seen.image())
        || Effective.of(seen.cluster()).paused()) {
      return "";
    }
    if (OLD_RELEASE.matcher(present.get()).find()) {
      // Also while its pods do not answer. It takes no turn, because it has no rolling update.
      return seen.pods().isEmpty()
          ? ""
          : "runs %s; %s waits for a hibernation".formatted(present.get(), seen.image());
    }
    var annotations = seen.cluster().getMetadata().getAnnotations();
    var allowed = annotations == null ? null : annotations.get(Upgrades.ANNOTATION);
    // Such a cluster would be stuck, and hold up the upgrades of the others.
    var reason =
        hasDataInOnePod(seen.cluster())
            ? Optional.of("waits for replicas: 3, because the only member would lose its data")
            : upgrades.ask(where, version, allowed, now);
    return reason
        .map(why -> "runs %s; %s %s".formatted(present.get(), seen.image(), why))
        .orElse("");
  }

  /** See {@link Upgrades#isHeld}. */
  boolean isHeld(Instant now) {
    return upgrades.isHeld(now);
  }

  /**
   * Reports the progress of a rolling update, so that the next cluster can begin. No cluster waits
   * for a rolling update that is stuck or paused.
   *
   * @param upgraded whether the cluster had no reason to wait
   */
  void report(String where, KvCluster cluster, Decision decision, boolean upgraded, Instant now) {
    var rollout = decision.operation().filter(o -> o.kind() == Kind.ROLLOUT);
    boolean stuck = rollout.filter(o -> o.overdue(now)).isPresent();
    boolean paused = Effective.of(cluster).paused();
    boolean moves = rollout.isPresent() && !stuck && !paused;
    if (upgraded && !moves && !paused && followsOperator(cluster)) {
      upgrades.tried(where, stuck, now);
    }
    if (moves) {
      upgrades.rolls(where, now);
    } else if (upgraded && (decision.isAtRest() || decision.holds(Condition.Type.STALLED))) {
      upgrades.done(where, now);
    }
  }

  private static boolean hasDataInOnePod(KvCluster cluster) {
    var effective = Effective.of(cluster);
    boolean founded = cluster.getStatus() != null && cluster.getStatus().founding() != null;
    return founded && effective.ephemeral() && effective.replicas() == 1;
  }

  /** Whether the cluster gets the version that the operator brings, because its spec sets none. */
  private static boolean followsOperator(KvCluster cluster) {
    var spec = Effective.of(cluster).spec();
    return spec.image() == null && spec.version() == null;
  }
}
