package dev.kelvin.operator.app;

import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.KvTenant;
import dev.kelvin.operator.tenant.ClusterName;
import dev.kelvin.operator.tenant.Clusters;
import dev.kelvin.operator.tenant.TenantRounds;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Determines when the tenants of a cluster get a round. Thread-safe. */
@NullMarked
final class TenantSchedule implements AutoCloseable {
  private static final Duration IDLE = Duration.ofSeconds(10);

  /** A round reads the Secret of each KvTenant, and may write its status. */
  private static final Duration IDLE_PER_TENANT = Duration.ofMillis(100);

  private final TenantRounds rounds;
  private final TenantQueue queue = new TenantQueue(this::round, IDLE);
  private volatile Supplier<Stream<KvTenant>> watched = Stream::empty;

  TenantSchedule(TenantRounds rounds) {
    this.rounds = rounds;
  }

  void readFrom(Supplier<Stream<KvTenant>> watch) {
    watched = watch;
  }

  void request(ClusterName cluster) {
    queue.request(cluster);
  }

  /**
   * Asks for a round if a cluster with users has another spec, other data, or serves again. Even
   * without KvTenants, it may have the users of deleted ones.
   *
   * @param last the state of this KvCluster at the last call
   */
  void notice(KvCluster cluster, AtomicReference<String> last) {
    var meta = cluster.getMetadata();
    var state =
        Clusters.isAvailable(cluster) && Effective.of(cluster).auth().isPresent()
            ? meta.getGeneration() + " " + cluster.getStatus().clusterId()
            : "";
    if (!state.equals(last.getAndSet(state)) && !state.isEmpty()) {
      request(new ClusterName(meta.getNamespace(), meta.getName()));
    }
  }

  private Optional<Duration> round(ClusterName cluster) {
    var tenants = watched.get().filter(tenant -> ClusterName.of(tenant).equals(cluster)).toList();
    return rounds.run(cluster, tenants)
        ? Optional.of(IDLE.plus(IDLE_PER_TENANT.multipliedBy(tenants.size())))
        : Optional.empty();
  }

  @Override
  public void close() {
    queue.close();
  }
}
