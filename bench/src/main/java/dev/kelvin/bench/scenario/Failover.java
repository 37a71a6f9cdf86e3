package dev.kelvin.bench.scenario;

import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.Ledger;
import dev.kelvin.bench.load.Reader;
import dev.kelvin.bench.load.SteadyWriters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Measures how long a cluster needs to recover from the loss of its leader. It kills the leader
 * repeatedly, while one writer for each node writes all the time. The measured time is from the
 * kill to the first acknowledgement of a write that was sent after the process had ended. At the
 * end, it looks for every acknowledged write on every node.
 */
final class Failover {
  private static final Duration INTERVAL = Duration.ofMillis(5);
  private static final Duration ATTEMPT = Duration.ofMillis(250);
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final long SETTLE_MILLIS = 500;

  /**
   * @param each the time from each kill to the acknowledgement, in milliseconds, in the order of
   *     the kills
   * @param acknowledged the number of writes that were acknowledged meanwhile
   * @param missing how many of these writes are missing, or have another value, on the node with
   *     the most such writes
   */
  record Result(List<Long> each, double acknowledged, double missing) {
    /** The result for a cluster that did not recover. */
    static final Result NONE = new Result(List.of(), Double.NaN, Double.NaN);

    double slowest() {
      return each.stream().mapToDouble(Long::doubleValue).max().orElse(Double.NaN);
    }

    double median() {
      return Rounds.median(each.stream().mapToDouble(Long::doubleValue).toArray());
    }
  }

  /** Waits for the first acknowledgement of a write that was sent at {@code sentFrom} or later. */
  private record FirstAfter(long sentFrom, AtomicLong at, CountDownLatch reached) {}

  private final LocalCluster cluster;
  private final Map<String, Ledger.Entry> ledger = new HashMap<>();
  private final AtomicReference<FirstAfter> awaited = new AtomicReference<>();

  private Failover(LocalCluster cluster) {
    this.cluster = cluster;
  }

  static Result run(LocalCluster cluster, int kills) throws InterruptedException {
    return new Failover(cluster).run(kills);
  }

  private Result run(int kills) throws InterruptedException {
    var each = new ArrayList<Long>();
    String prefix = Ledger.ROOT + Long.toString(System.currentTimeMillis(), 36) + "/";
    var plan = new SteadyWriters.Plan(prefix, LocalCluster.NODES, INTERVAL, ATTEMPT, PATIENCE);
    try (var connections = cluster.connect(LocalCluster.NODES)) {
      try (var _ = new SteadyWriters(plan, connections, this::acknowledged)) {
        for (int i = 0; i < kills; i++) {
          each.add(killLeader());
        }
      }
    }
    // The writers' connections may still be in back-off after the last kill, so this needs new
    // ones.
    try (var connections = cluster.connect(LocalCluster.NODES)) {
      int missing = 0;
      for (int i = 0; i < LocalCluster.NODES; i++) {
        var verdict = Ledger.verify(ledger, Ledger.held(new Reader(connections.get(i)), prefix));
        missing = Math.max(missing, verdict.missing() + verdict.different());
      }
      return new Result(each, ledger.size(), missing);
    }
  }

  private synchronized void acknowledged(String key, String value, long revision, long sentNanos) {
    ledger.put(key, new Ledger.Entry(value, revision));
    FirstAfter first = awaited.get();
    if (first != null && sentNanos >= first.sentFrom && first.reached.getCount() > 0) {
      first.at.set(System.nanoTime());
      first.reached.countDown();
    }
  }

  private long killLeader() throws InterruptedException {
    int leader = cluster.leader();
    long killed = System.nanoTime();
    cluster.nodes.get(leader).kill();
    // Only writes that are sent from now on count, because the killed process may have answered
    // earlier ones.
    var first = new FirstAfter(System.nanoTime(), new AtomicLong(), new CountDownLatch(1));
    awaited.set(first);
    if (!first.reached.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      throw new IllegalStateException(
          cluster.title() + " acknowledged nothing for " + PATIENCE + " after a kill");
    }
    cluster.restart(leader);
    cluster.awaitServing(leader);
    // The restarted node gets time to catch up, so that the next kill meets a cluster at rest.
    new CountDownLatch(1).await(SETTLE_MILLIS, TimeUnit.MILLISECONDS);
    return TimeUnit.NANOSECONDS.toMillis(first.at.get() - killed);
  }
}
