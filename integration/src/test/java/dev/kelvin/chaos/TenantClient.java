package dev.kelvin.chaos;

import dev.kelvin.checker.client.TokenHeader;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.history.Author;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.Feed;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * One user of a tenant. It writes only keys with its own name, so a key tells who has changed it,
 * also after a request without an answer.
 */
@NullMarked
final class TenantClient {
  private static final int KEYS = 20;
  private static final String LEASED = "leased";
  private static final Duration PATIENCE = Duration.ofMillis(700);
  private static final Duration PAUSE = Duration.ofMillis(30);

  final String tenant;

  /** The keys of the acknowledged puts, by their revisions. To be read after {@link #stop}. */
  final Map<Long, String> puts = new HashMap<>();

  /** All that it has asked for. They outlast a round. To be read after {@link #stop}. */
  final List<Long> leases = new ArrayList<>();

  private final Cluster cluster;
  private final String folder;
  private final String token;
  private final AtomicLong leaseIds;
  private final RandomGenerator random;
  private final Thread thread;
  private volatile boolean running = true;

  TenantClient(
      Cluster cluster,
      String tenant,
      String user,
      String token,
      AtomicLong leaseIds,
      RandomGenerator random) {
    this.cluster = cluster;
    this.tenant = tenant;
    this.token = token;
    this.leaseIds = leaseIds;
    this.random = random;
    folder = tenant + "/" + user + "/";
    thread = Thread.ofPlatform().name("tenant-client").daemon().start(this::run);
  }

  /** Who must have made a version of a key, or its deletion. */
  static Author authorOf(KeyValue kv) {
    var parts = kv.getKey().toStringUtf8().split("/", -1);
    boolean revoked = kv.getVersion() == 0 && parts[2].startsWith(LEASED);
    return Author.newBuilder()
        .setUser(parts[1])
        .setCause(revoked ? Author.Cause.LEASE_REVOCATION : Author.Cause.REQUEST)
        .build();
  }

  void stop() throws InterruptedException {
    running = false;
    thread.join();
  }

  private void run() {
    while (running) {
      var members = cluster.wanted();
      try {
        ask(members.get(random.nextInt(members.size())).process);
      } catch (StatusRuntimeException expected) {
        // A limit or a fault.
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private void ask(NodeProcess node) {
    int die = random.nextInt(10);
    if (die < 5) {
      put(node, folder + random.nextInt(KEYS), 0);
    } else if (die < 7) {
      asUser(node.kv()).deleteRange(Feed.delete(folder + random.nextInt(KEYS), ""));
    } else if (die < 8 || leases.isEmpty()) {
      long lease = leaseIds.incrementAndGet();
      leases.add(lease);
      asUser(node.leases()).leaseGrant(Feed.grant(lease, 3600));
      put(node, folder + LEASED + lease, lease);
    } else {
      long lease = leases.get(random.nextInt(Math.max(0, leases.size() - 4), leases.size()));
      asUser(node.leases()).leaseRevoke(Feed.revoke(lease));
    }
  }

  private void put(NodeProcess node, String key, long lease) {
    var request = Feed.put(key, "v".repeat(random.nextInt(800)), lease);
    puts.put(asUser(node.kv()).put(request).getHeader().getRevision(), key);
  }

  private <S extends AbstractStub<S>> S asUser(S stub) {
    return stub.withInterceptors(TokenHeader.with(token)).withDeadlineAfter(PATIENCE);
  }
}
