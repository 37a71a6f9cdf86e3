package dev.kelvin.operator.report;

import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.decide.Step;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import io.fabric8.kubernetes.api.model.Condition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The events about the outages of one cluster, and about changes of its leader that nobody planned.
 * It remembers the last rounds. After a start of the operator, it takes what it can from the
 * status.
 */
@NullMarked
public final class AvailabilityStories {
  /** With these reasons, a cluster is not available on purpose. */
  private static final Set<String> ON_PURPOSE = Set.of("Hibernating", "Hibernated", "Waking");

  /** A transfer of leadership that takes longer than this is an outage. */
  private static final Duration MAX_TRANSFER = Duration.ofSeconds(2);

  /** The last round in which the cluster was available. */
  private record Served(Instant at, @Nullable String leader, @Nullable String clusterId) {}

  /**
   * @param recalled whether it began before the operator started. It may then be older than {@code
   *     since}.
   */
  private record Outage(Instant since, boolean reported, boolean recalled) {}

  private boolean started;

  /** Null during the bootstrap, and from a hibernation until the cluster is available again. */
  private @Nullable Served served;

  private @Nullable Outage outage;

  /** Whether the leader was asked to hand over, or stops gracefully. */
  private boolean transferring;

  /**
   * Returns the events of a round.
   *
   * @param before the status before the round
   * @param after the status that it has written
   */
  public List<Story> of(
      KvClusterStatus before, KvClusterStatus after, Facts facts, Step step, Instant now) {
    if (!started) {
      started = true;
      recall(before);
    }
    var available = condition(after, "Available").orElseThrow();
    if (ON_PURPOSE.contains(available.getReason())) {
      served = null;
      outage = null;
      return List.of();
    }
    var last = served;
    transferring |= last != null && stops(facts, last.leader());
    return switch (available.getStatus()) {
      case "True" -> serves(after, facts, step, now);
      case "False" -> last == null ? List.of() : fails(last, available, facts, now);
      default -> List.of();
    };
  }

  /**
   * A new or waking cluster has been unavailable at least since its condition Hibernated last
   * changed. An outage begins later.
   */
  private void recall(KvClusterStatus status) {
    var available = condition(status, "Available").orElse(null);
    if (available == null || ON_PURPOSE.contains(available.getReason())) {
      return;
    }
    var since = Instant.parse(available.getLastTransitionTime());
    if (available.getStatus().equals("True")) {
      var at = status.confirmedAt() == null ? since : Instant.parse(status.confirmedAt());
      served = new Served(at, status.leader(), status.clusterId());
    } else if (condition(status, "Hibernated")
        .filter(hibernated -> Instant.parse(hibernated.getLastTransitionTime()).isBefore(since))
        .isPresent()) {
      served = new Served(since, null, status.clusterId());
      outage = available.getStatus().equals("False") ? new Outage(since, true, true) : null;
    }
  }

  private List<Story> fails(Served last, Condition available, Facts facts, Instant now) {
    if (outage != null && outage.reported()) {
      return List.of();
    }
    var since = outage == null ? beginning(last, facts, now) : outage.since();
    if (transferring
        && available.getReason().equals("NoLeader")
        && since.plus(MAX_TRANSFER).isAfter(now)) {
      outage = new Outage(since, false, false);
      return List.of();
    }
    outage = new Outage(since, true, false);
    var message =
        "the cluster is unavailable (%s): %s"
            .formatted(available.getReason(), available.getMessage());
    return List.of(new Story("Unavailable", message, true));
  }

  /** The earliest time at which an outage can have begun. Members know since when nobody leads. */
  private static Instant beginning(Served last, Facts facts, Instant now) {
    return facts.pods().stream()
        .flatMap(pod -> pod.node().flatMap(NodeStatus::silence).stream())
        .max(Comparator.naturalOrder())
        .map(now::minus)
        .filter(last.at()::isBefore)
        .orElse(last.at());
  }

  private List<Story> serves(KvClusterStatus status, Facts facts, Step step, Instant now) {
    var stories = new ArrayList<Story>();
    boolean interrupted = outage != null && outage.reported();
    if (outage != null && interrupted) {
      var message =
          outage.recalled()
              ? "the cluster is available again, %d s after the operator found it unavailable"
              : "the cluster is available again, after at most %d s";
      stories.add(
          new Story("AvailableAgain", message.formatted(seconds(outage.since(), now)), false));
    }
    var leader = status.leader();
    if (served != null
        && served.leader() != null
        && leader != null
        && !leader.equals(served.leader())
        && Objects.equals(status.clusterId(), served.clusterId())
        && (interrupted || !transferring)) {
      long seconds = seconds(outage == null ? served.at() : outage.since(), now);
      stories.add(
          leaderChange(
              served.leader(), leader, interrupted || !runs(facts, served.leader()), seconds));
    }
    served = new Served(now, leader, status.clusterId());
    outage = null;
    transferring = step instanceof Step.Transfer || stops(facts, leader);
    return stories;
  }

  /**
   * Members do not say why they have elected a leader. If the last one still runs, and no round
   * found the cluster without a leader, {@code move-leader} looks like a short interruption.
   */
  private static Story leaderChange(String from, String to, boolean failed, long seconds) {
    return failed
        ? new Story(
            "LeaderLost",
            "%s lost the leadership, and %s leads now, after at most %d s without a leader"
                .formatted(from, to, seconds),
            true)
        : new Story(
            "LeaderChanged",
            "%s leads in place of %s, which still runs: somebody moved the leadership, or there was no leader for at most %d s"
                .formatted(to, from, seconds),
            false);
  }

  private static boolean stops(Facts facts, @Nullable String name) {
    return pod(facts, name)
        .anyMatch(
            pod ->
                pod.deleting()
                    || pod.node().filter(n -> n.state() == NodeStatus.State.STOPPING).isPresent());
  }

  private static boolean runs(Facts facts, String name) {
    return pod(facts, name)
        .flatMap(pod -> pod.node().stream())
        .anyMatch(
            n -> n.state() == NodeStatus.State.VOTER || n.state() == NodeStatus.State.REMOVED);
  }

  private static Stream<Pod> pod(Facts facts, @Nullable String name) {
    return facts.pods().stream().filter(pod -> facts.wanted().pod(pod.ordinal()).equals(name));
  }

  private static long seconds(Instant from, Instant to) {
    return Math.max(1, Math.ceilDiv(Duration.between(from, to).toMillis(), 1000));
  }

  private static Optional<Condition> condition(KvClusterStatus status, String type) {
    return Stream.ofNullable(status.conditions())
        .flatMap(List::stream)
        .filter(condition -> condition.getType().equals(type))
        .findFirst();
  }
}
