package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.Feed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads, renewals and health checks go on while all members delete many keys. */
@NullMarked
@Tag("slow")
class LargeDeletionIT {
  private static final int KEYS = Integer.getInteger("kelvin.deletion.keys", 150_000);
  private static final int KEYS_PER_TXN = 1000;

  @TempDir Path dir;

  /** The highest revision that any client has seen. */
  private final AtomicLong seen = new AtomicLong();

  /** What the clients have completed since the deletion was committed, and before it showed. */
  private final AtomicLong roundsMeanwhile = new AtomicLong();

  private volatile boolean over;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void othersGoOnAndReadNothingStale(boolean byLease) throws Exception {
    try (var cluster =
            LocalCluster.start(dir, "--max-txn-ops=" + KEYS_PER_TXN, "--election-timeout=3s");
        var threads = Executors.newCachedThreadPool()) {
      var leader = cluster.leader();
      long lease = leader.leases().leaseGrant(Feed.grant(0, 3600)).getID();
      long calmLease = leader.leases().leaseGrant(Feed.grant(0, 200)).getID();
      for (int first = 0; first < KEYS; first += KEYS_PER_TXN) {
        var txn = TxnRequest.newBuilder();
        // The keys of a lease lie between others.
        IntStream.range(first, first + KEYS_PER_TXN)
            .forEach(
                i ->
                    txn.addSuccessBuilder()
                        .setRequestPut(Feed.put("k/" + i, "v", i % 100 == 0 ? 0 : lease)));
        leader.kv().txn(txn.build());
      }
      cluster.awaitEqualHashes();
      var before = leader.status();
      var clients =
          cluster.nodes.stream()
              .map(
                  node ->
                      threads.submit(
                          () ->
                              beCalm(
                                  node,
                                  calmLease,
                                  before.getRaftIndex(),
                                  before.getHeader().getRevision())))
              .toList();
      long begun = System.nanoTime();
      try {
        var header =
            byLease
                ? leader.leases().leaseRevoke(Feed.revoke(lease)).getHeader()
                : leader.kv().deleteRange(Feed.delete("k/", "k0")).getHeader();
        seen.accumulateAndGet(header.getRevision(), Math::max);
        System.out.printf(
            "%d keys, by lease %b: %d ms%n",
            KEYS, byLease, Duration.ofNanos(System.nanoTime() - begun).toMillis());
        cluster.awaitEqualHashes();
      } finally {
        over = true;
      }
      for (var client : clients) {
        System.out.println("the slowest read, renewal and health check took " + client.get());
      }
      assertTrue(roundsMeanwhile.get() >= 3, roundsMeanwhile + " rounds during the deletion");
    }
  }

  private Duration beCalm(NodeProcess node, long lease, long indexBefore, long revisionBefore)
      throws Exception {
    var renewals = LeaseGrpc.newBlockingV2Stub(node.leases().getChannel()).leaseKeepAlive();
    long slowestNanos = 0;
    while (!over) {
      long begun = System.nanoTime();
      var status = node.status();
      boolean applying =
          status.getRaftIndex() > Math.max(indexBefore, status.getRaftAppliedIndex());
      renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      assertEquals(200, renewals.read().getTTL());
      assertEquals(200, node.httpStatus("/health"));
      long known = seen.get();
      var read = node.kv().range(Kv.range("k/1"));
      long revision = read.getHeader().getRevision();
      assertTrue(revision >= known, revision + " after " + known);
      assertEquals(revision == revisionBefore ? 1 : 0, read.getCount());
      seen.accumulateAndGet(revision, Math::max);
      if (applying && revision == revisionBefore) {
        roundsMeanwhile.incrementAndGet();
      }
      slowestNanos = Math.max(slowestNanos, System.nanoTime() - begun);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    }
    renewals.cancel("done", null);
    return Duration.ofNanos(slowestNanos);
  }
}
