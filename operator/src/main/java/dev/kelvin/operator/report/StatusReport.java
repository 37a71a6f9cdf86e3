package dev.kelvin.operator.report;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kelvin.operator.children.Access;
import dev.kelvin.operator.crd.KeptStatus;
import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.crd.KvClusterStatus.MemberStatus;
import dev.kelvin.operator.crd.KvClusterStatus.Role;
import dev.kelvin.operator.decide.Condition;
import dev.kelvin.operator.decide.Decision;
import dev.kelvin.operator.decide.Summary;
import dev.kelvin.operator.decide.Summary.OneMember;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Recorded;
import dev.kelvin.operator.facts.Sizes;
import dev.kelvin.operator.facts.Standby;
import dev.kelvin.operator.facts.StatefulSet;
import dev.kelvin.operator.facts.Tls.Mode;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Builds the status that follows from a decision. */
public final class StatusReport {
  private static final KvClusterStatus NOTHING =
      new KvClusterStatus(
          null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
          null, null, null, null, null, null, null, null, null, null, null);

  private StatusReport() {}

  /**
   * @param recorded the records that the status is to contain: those in the facts, or those that
   *     the step has just written
   * @param before the present status, or null
   * @param selector labels that select the pods
   */
  public static KvClusterStatus status(
      Facts facts,
      Recorded recorded,
      Decision decision,
      KvClusterStatus before,
      Map<String, String> selector,
      Instant now) {
    var wanted = facts.wanted();
    var summary = decision.summary();
    var last = before == null ? NOTHING : before;
    var leader = summary.leader().flatMap(facts::pod).flatMap(Pod::node);
    var role = leader.map(node -> node.standby().role().word()).orElse(last.role());
    var position =
        leader.map(NodeStatus::history).map(recorded::following).orElse(recorded).position();
    return new KvClusterStatus(
        wanted.generation(),
        decision.conditions().stream()
            .map(
                c ->
                    condition(
                        c.type(),
                        c.holds() ? "True" : c.known() ? "False" : "Unknown",
                        c.reason(),
                        c.message(),
                        wanted.generation(),
                        before,
                        now))
            .toList(),
        facts.statefulSet().map(StatefulSet::replicas).orElse(0),
        summary.ready(),
        selector.entrySet().stream()
            .sorted(Map.Entry.comparingByKey())
            .map(e -> e.getKey() + "=" + e.getValue())
            .collect(Collectors.joining(",")),
        summary.leader().map(wanted::pod).orElse(null),
        summary.version().orElse(last.version()),
        recorded.founding().map(f -> Records.hex(f.clusterId())).orElse(null),
        members(facts, summary, last),
        decision.operation().map(Records::write).orElse(null),
        recorded.founding().map(Records::write).orElse(null),
        recorded.recovery().map(r -> Records.write(r, wanted.pod(r.survivor()))).orElse(null),
        recorded.auth().map(Records::write).orElse(null),
        capacity(facts),
        facts.tls().wanted() == Mode.OFF
            ? null
            : facts.tls().issued().map(c -> c.end().toString()).orElse(null),
        MigrationReport.of(facts, leader.map(NodeStatus::migration), last.migration()),
        role == null || role.equals(Standby.Role.PRIMARY.word())
            ? BackupReport.of(
                facts.tasks(), last.backup(), decision.holds(Condition.Type.HIBERNATED), now)
            : null,
        facts.tasks().backups().restored().map(BackupReport::point).orElse(last.restored()),
        security(facts, last.security()),
        last.access(),
        last.kept() == null ? null : summary.volumes().map(last.kept()::with).orElse(last.kept()),
        role,
        leader.isPresent() ? StandbyReport.of(leader.get().standby()) : last.standby(),
        position.isEmpty() ? null : position,
        recorded.skipped().map(StatusReport::time).orElse(null),
        time(now));
  }

  /**
   * The status of a cluster for which nothing can be decided. All records stay.
   *
   * @param before the present status, or null
   * @param reason reason of all conditions, in CamelCase
   * @param message explanation for people
   */
  static KvClusterStatus undecided(
      KvClusterStatus before, long generation, String reason, String message, Instant now) {
    var s = before == null ? NOTHING : before;
    return new KvClusterStatus(
        generation,
        Arrays.stream(Condition.Type.values())
            .map(
                type ->
                    condition(
                        type,
                        switch (type) {
                          case READY, PROGRESSING -> "False";
                          case DEGRADED, STALLED -> "True";
                          case AVAILABLE, AT_RISK, HIBERNATED -> "Unknown";
                        },
                        reason,
                        message,
                        generation,
                        before,
                        now))
            .toList(),
        s.replicas(),
        s.readyReplicas(),
        s.selector(),
        s.leader(),
        s.version(),
        s.clusterId(),
        s.members(),
        s.operation(),
        s.founding(),
        s.recovery(),
        s.auth(),
        s.storageCapacity(),
        s.certificatesExpireAt(),
        s.migration(),
        s.backup(),
        s.restored(),
        s.security(),
        s.access(),
        s.kept(),
        s.role(),
        s.standby(),
        s.logPosition(),
        s.revisionsSkippedAt(),
        time(now));
  }

  /**
   * The status with other records of what omitted fields keep.
   *
   * @param before the present status, or null
   */
  static KvClusterStatus withRecords(KvClusterStatus before, Access access, KeptStatus kept) {
    var json = new ObjectMapper();
    ObjectNode status = json.valueToTree(before == null ? NOTHING : before);
    if (!status.has("access") && status.has("auth")) {
      // The spec may have lost its lists before there was a record of them. That deletes no user.
      status.putObject("auth");
    }
    status.set("kept", json.valueToTree(kept));
    return json.convertValue(status.put("access", access.text()), KvClusterStatus.class);
  }

  /** A time as the status has it. Such texts sort as their times do. */
  static String time(Instant instant) {
    return instant.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /**
   * TLS counts only if no pod takes connections without it. Authentication stays as it was while
   * nobody can be asked.
   */
  private static String security(Facts facts, String last) {
    boolean tls =
        facts.tls().template() == Mode.REQUIRED
            && facts.tls().pods().stream().allMatch(Mode.REQUIRED::equals);
    boolean auth =
        facts
            .auth()
            .present()
            .map(Auth.Present::enabled)
            .orElse(last == null ? facts.auth().declared().isPresent() : last.endsWith("Auth"));
    if (tls) {
      return auth ? "TLS+Auth" : "TLS";
    }
    return auth ? "Auth" : "Open";
  }

  /** The capacity of the largest volume. */
  private static String capacity(Facts facts) {
    long bytes = facts.claims().stream().mapToLong(Claim::capacity).max().orElse(0);
    return bytes == 0 ? null : Sizes.quantity(bytes);
  }

  /** While no member answers, the last known ones stay. */
  private static List<MemberStatus> members(Facts facts, Summary summary, KvClusterStatus last) {
    return summary.members().isEmpty() && last.members() != null
        ? last.members().stream()
            .map(m -> new MemberStatus(m.pod(), m.id(), m.role(), false, null, m.version(), null))
            .toList()
        : summary.members().stream().map(m -> member(facts, m)).toList();
  }

  private static MemberStatus member(Facts facts, OneMember m) {
    return new MemberStatus(
        m.ordinal() < 0 ? "" : facts.wanted().pod(m.ordinal()),
        Records.hex(m.id()),
        switch (m.role()) {
          case LEADER -> Role.Leader;
          case FOLLOWER -> Role.Follower;
          case LEARNER -> Role.Learner;
        },
        m.healthy(),
        m.lag().orElse(null),
        m.version().orElse(null),
        m.abstention().orElse(null));
  }

  /**
   * Builds a condition. Its transition time changes only with its status, not with its reason or
   * message.
   */
  private static io.fabric8.kubernetes.api.model.Condition condition(
      Condition.Type type,
      String status,
      String reason,
      String message,
      long generation,
      KvClusterStatus before,
      Instant now) {
    var since =
        Optional.ofNullable(before)
            .map(KvClusterStatus::conditions)
            .flatMap(
                all ->
                    all.stream()
                        .filter(b -> b.getType().equals(type.word()))
                        .filter(b -> b.getStatus().equals(status))
                        .map(io.fabric8.kubernetes.api.model.Condition::getLastTransitionTime)
                        .findFirst())
            .orElseGet(() -> time(now));
    return new ConditionBuilder()
        .withType(type.word())
        .withStatus(status)
        .withReason(reason)
        .withMessage(message)
        .withObservedGeneration(generation)
        .withLastTransitionTime(since)
        .build();
  }
}
