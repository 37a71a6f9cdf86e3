package dev.kelvin.migration;

import dev.kelvin.cli.session.FailedException;
import dev.kelvin.client.Method;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/**
 * The leases that can still be alive in a fenced etcd. A thread of its own asks for them, so that a
 * slow etcd holds up no renewal in Kelvin.
 */
@NullMarked
final class EtcdLeases implements AutoCloseable {
  /** After so long without an answer, etcd counts as stopped. */
  private static final Duration SILENCE = Duration.ofSeconds(20);

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Source source;
  private final long clusterId;
  private final Thread thread;

  /** For each ID, the first time at which the lease can have run out. */
  private final Map<Long, Long> endNanos = new ConcurrentHashMap<>();

  private boolean listed;
  private long answeredNanos = System.nanoTime();
  private volatile Optional<String> silence = Optional.empty();
  private volatile boolean closed;

  EtcdLeases(Source source, long clusterId) {
    this.source = source;
    this.clusterId = clusterId;
    thread = Thread.ofPlatform().name("etcd-leases").daemon().start(this::run);
  }

  Set<Long> ids() {
    return endNanos.keySet();
  }

  /** Whether etcd renews no lease any more, because all have run out or it is stopped. */
  boolean isOver() {
    return !thread.isAlive();
  }

  /** Returns the last failure if etcd counts as stopped. */
  Optional<String> silence() {
    return silence;
  }

  private void run() {
    while (!closed) {
      try {
        ask();
        if (endNanos.isEmpty()) {
          return;
        }
      } catch (TransientException | FailedException e) {
        if (System.nanoTime() - answeredNanos > SILENCE.toNanos()) {
          silence = Optional.of(String.valueOf(e.getMessage()));
          return;
        }
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private void ask() {
    if (listed) {
      answered(source.header());
    } else {
      var all = source.side.call(Method.LEASES, LeaseLeasesRequest.getDefaultInstance());
      answered(all.getHeader());
      all.getLeasesList().forEach(lease -> endNanos.put(lease.getID(), answeredNanos));
      listed = true;
    }
    for (var lease : endNanos.entrySet()) {
      if (!closed && System.nanoTime() - lease.getValue() >= 0) {
        ask(lease.getKey());
      }
    }
  }

  /** The fence keeps etcd from deleting a lease that has run out. Its time is then negative. */
  private void ask(long id) {
    var lease =
        source.side.call(
            Method.TIME_TO_LIVE, LeaseTimeToLiveRequest.newBuilder().setID(id).build());
    answered(lease.getHeader());
    if (lease.getTTL() < 0) {
      endNanos.remove(id);
    } else {
      endNanos.put(id, answeredNanos + TimeUnit.SECONDS.toNanos(lease.getTTL()));
    }
  }

  /** etcd's address may lead to Kelvin by now, whose leases would then never expire. */
  private void answered(ResponseHeader header) {
    if (header.getClusterId() != clusterId) {
      throw source.side.lost("is another cluster");
    }
    answeredNanos = System.nanoTime();
  }

  @Override
  public void close() {
    closed = true;
  }
}
