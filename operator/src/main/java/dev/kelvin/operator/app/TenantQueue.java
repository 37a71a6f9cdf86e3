package dev.kelvin.operator.app;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import dev.kelvin.operator.report.Words;
import dev.kelvin.operator.tenant.ClusterName;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the rounds for tenants, one of each cluster at a time. It has threads of its own, so that
 * KvTenants never hold up the repair of a cluster. Thread-safe.
 */
@NullMarked
final class TenantQueue implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("dev.kelvin.operator");
  private static final int THREADS = 4;

  /** Requests that come during a round share the next one, after this pause. */
  private static final Duration SOON = Duration.ofMillis(500);

  private final Function<ClusterName, Optional<Duration>> round;
  private final Duration afterFailure;
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(
          THREADS,
          new ThreadFactoryBuilder().setNameFormat("kelvin-tenants-%d").setDaemon(true).build());
  private final Map<ClusterName, Future<?>> planned = new HashMap<>();
  private final Set<ClusterName> running = new HashSet<>();
  private final Set<ClusterName> requested = new HashSet<>();

  /**
   * @param round returns the time until the next round; empty if none is needed
   */
  TenantQueue(Function<ClusterName, Optional<Duration>> round, Duration afterFailure) {
    this.round = round;
    this.afterFailure = afterFailure;
  }

  /** Makes sure that a round begins after this call. */
  synchronized void request(ClusterName cluster) {
    if (requested.add(cluster) && !running.contains(cluster)) {
      plan(cluster, Duration.ZERO);
    }
  }

  private synchronized void plan(ClusterName cluster, Duration pause) {
    if (threads.isShutdown()) {
      return;
    }
    var next = threads.schedule(() -> run(cluster), pause.toMillis(), TimeUnit.MILLISECONDS);
    var earlier = planned.put(cluster, next);
    if (earlier != null) {
      earlier.cancel(false);
    }
  }

  private void run(ClusterName cluster) {
    synchronized (this) {
      if (!running.add(cluster)) {
        return;
      }
      requested.remove(cluster);
    }
    var pause = Optional.of(afterFailure);
    try {
      pause = round.apply(cluster);
    } catch (RuntimeException e) {
      LOG.warnf("%s: the round for tenants failed, and is tried again: %s", cluster, Words.of(e));
    } finally {
      ended(cluster, pause);
    }
  }

  private synchronized void ended(ClusterName cluster, Optional<Duration> pause) {
    running.remove(cluster);
    (requested.contains(cluster) ? Optional.of(SOON) : pause)
        .ifPresentOrElse(next -> plan(cluster, next), () -> planned.remove(cluster));
  }

  @Override
  public synchronized void close() {
    threads.shutdownNow();
  }
}
