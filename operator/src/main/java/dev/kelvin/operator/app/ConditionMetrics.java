package dev.kelvin.operator.app;

import com.google.common.collect.Maps;
import dev.kelvin.operator.crd.BackupStatus;
import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.decide.Condition.Type;
import dev.kelvin.operator.facts.Facts;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Exports the conditions of all clusters as the gauge {@code kelvin_cluster_condition}. The value
 * is 1 if a condition is true, NaN if it is unknown, otherwise 0. A cluster also has each {@link
 * MemberGauge}, and with backups each {@link BackupGauge}. Thread-safe.
 */
final class ConditionMetrics {
  /**
   * A cluster that was not reported for this time counts as deleted, because deletions are not
   * reported.
   */
  private static final Duration LIFE = Duration.ofMinutes(2);

  private final MeterRegistry registry;
  private final Clock clock;
  private final Map<String, OneCluster> clusters = new ConcurrentHashMap<>();

  ConditionMetrics(MeterRegistry registry, Clock clock) {
    this.registry = registry;
    this.clock = clock;
  }

  private static final class OneCluster {
    private volatile Map<String, Double> conditions = Map.of();
    private volatile Map<MemberGauge, Double> members = Map.of();
    private volatile Instant told;
    private volatile BackupStatus backup;
    private List<Meter> meters = List.of();
    private List<Meter> backupMeters = List.of();

    OneCluster(Instant told) {
      this.told = told;
    }
  }

  void tell(String namespace, String name, KvClusterStatus status, Facts facts) {
    var conditions = new HashMap<String, Double>();
    status.conditions().stream()
        .filter(condition -> !condition.getStatus().equals("Unknown"))
        .forEach(c -> conditions.put(c.getType(), c.getStatus().equals("True") ? 1.0 : 0.0));
    var members = Maps.toMap(List.of(MemberGauge.values()), gauge -> gauge.value(status, facts));
    tell(namespace, name, conditions, members, status.backup());
  }

  /** Reports a cluster for which nothing can be decided. Whether it is available is unknown. */
  void undecided(String namespace, String name) {
    var conditions =
        Map.of(
            Type.READY.word(), 0.0,
            Type.PROGRESSING.word(), 0.0,
            Type.DEGRADED.word(), 1.0,
            Type.STALLED.word(), 1.0);
    tell(namespace, name, conditions, Map.of(), null);
  }

  private void tell(
      String namespace,
      String name,
      Map<String, Double> conditions,
      Map<MemberGauge, Double> members,
      BackupStatus backup) {
    var now = clock.instant();
    var cluster = clusters.computeIfAbsent(namespace + "/" + name, _ -> new OneCluster(now));
    cluster.conditions = conditions;
    cluster.members = members;
    cluster.told = now;
    if (cluster.meters.isEmpty()) {
      cluster.meters =
          Stream.concat(
                  Stream.of(Type.values()).map(t -> gauge(namespace, name, t, cluster)),
                  Stream.of(MemberGauge.values()).map(g -> gauge(namespace, name, g, cluster)))
              .toList();
    }
    cluster.backup = backup;
    if (backup != null && cluster.backupMeters.isEmpty()) {
      cluster.backupMeters =
          Stream.of(BackupGauge.values()).map(g -> gauge(namespace, name, g, cluster)).toList();
    }
    clusters.entrySet().removeIf(c -> isGone(c.getValue()) && forget(c.getValue()));
  }

  private Meter gauge(String namespace, String name, Type type, OneCluster cluster) {
    return Gauge.builder(
            "kelvin.cluster.condition", cluster, c -> value(c, c.conditions.get(type.word())))
        .description("Whether a condition of a KvCluster holds")
        .tag("namespace", namespace)
        .tag("name", name)
        .tag("type", type.word())
        .strongReference(true)
        .register(registry);
  }

  private Meter gauge(String namespace, String name, BackupGauge gauge, OneCluster cluster) {
    return Gauge.builder(gauge.meterName(), cluster, c -> gauge.value(isGone(c) ? null : c.backup))
        .description(gauge.description)
        .tags("namespace", namespace, "name", name)
        .strongReference(true)
        .register(registry);
  }

  private Meter gauge(String namespace, String name, MemberGauge gauge, OneCluster cluster) {
    return Gauge.builder(gauge.meterName(), cluster, c -> value(c, c.members.get(gauge)))
        .description(gauge.description)
        .tags("namespace", namespace, "name", name)
        .strongReference(true)
        .register(registry);
  }

  private double value(OneCluster cluster, Double known) {
    return isGone(cluster) || known == null ? Double.NaN : known;
  }

  private boolean isGone(OneCluster cluster) {
    return cluster.told.isBefore(clock.instant().minus(LIFE));
  }

  private boolean forget(OneCluster cluster) {
    cluster.meters.forEach(registry::remove);
    cluster.backupMeters.forEach(registry::remove);
    return true;
  }
}
