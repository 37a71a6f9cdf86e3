package dev.kelvin.operator.app;

import dev.kelvin.operator.crd.BackupStatus;
import dev.kelvin.operator.decide.Condition;
import dev.kelvin.operator.decide.Condition.Type;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Exports the conditions of all clusters as the gauge {@code kelvin_cluster_condition}. The value
 * is 1 if a condition is true, NaN if it is unknown, otherwise 0. A cluster with backups also has
 * each {@link BackupGauge}. Thread-safe.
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
    private volatile Set<Type> holding = Set.of();
    private volatile boolean decided;
    private volatile Instant told;
    private volatile BackupStatus backup;
    private List<Meter> meters = List.of();
    private List<Meter> backupMeters = List.of();

    OneCluster(Instant told) {
      this.told = told;
    }
  }

  void tell(String namespace, String name, List<Condition> conditions, BackupStatus backup) {
    tell(
        namespace,
        name,
        conditions.stream()
            .filter(Condition::holds)
            .map(Condition::type)
            .collect(Collectors.toSet()),
        true,
        backup);
  }

  /** Reports a cluster for which nothing can be decided. Whether it is available is unknown. */
  void undecided(String namespace, String name) {
    tell(namespace, name, EnumSet.of(Type.DEGRADED, Type.STALLED), false, null);
  }

  private void tell(
      String namespace, String name, Set<Type> holding, boolean decided, BackupStatus backup) {
    var now = clock.instant();
    var cluster = clusters.computeIfAbsent(namespace + "/" + name, _ -> new OneCluster(now));
    cluster.holding = holding;
    cluster.decided = decided;
    cluster.told = now;
    if (cluster.meters.isEmpty()) {
      cluster.meters =
          Stream.of(Type.values()).map(t -> gauge(namespace, name, t, cluster)).toList();
    }
    cluster.backup = backup;
    if (backup != null && cluster.backupMeters.isEmpty()) {
      cluster.backupMeters =
          Stream.of(BackupGauge.values()).map(g -> gauge(namespace, name, g, cluster)).toList();
    }
    clusters.entrySet().removeIf(c -> isGone(c.getValue()) && forget(c.getValue()));
  }

  private Meter gauge(String namespace, String name, Type type, OneCluster cluster) {
    return Gauge.builder("kelvin.cluster.condition", cluster, c -> value(c, type))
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

  private double value(OneCluster cluster, Type type) {
    boolean known =
        cluster.decided
            || (type != Type.AVAILABLE && type != Type.AT_RISK && type != Type.HIBERNATED);
    return isGone(cluster) || !known ? Double.NaN : cluster.holding.contains(type) ? 1 : 0;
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
