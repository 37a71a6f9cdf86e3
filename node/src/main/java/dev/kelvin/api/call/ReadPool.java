package dev.kelvin.api.call;

import dev.kelvin.store.model.Effort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The threads for reads that touch the disk or take long. There are separate threads for brief
 * reads of a few keys, for short ranges, for steps of long reads, and for reads of the whole store.
 * They are platform threads, because native calls would pin virtual threads. The queues are
 * bounded, and a full queue refuses further tasks.
 */
public final class ReadPool implements AutoCloseable {

  private final int queue;
  private final ThreadPoolExecutor briefPool;
  private final ThreadPoolExecutor shortPool;
  private final ThreadPoolExecutor longPool;
  private final ThreadPoolExecutor wholePool;

  /** For each group of threads, the tasks that wait in the lanes of tenants. */
  private final Map<ThreadPoolExecutor, AtomicInteger> inLanes = new ConcurrentHashMap<>();

  /** Empty unless this is the share of a tenant. */
  private final Map<ThreadPoolExecutor, Lane> lanes = new HashMap<>();

  public ReadPool(int threads, int queue) {
    this.queue = queue;
    briefPool = pool("brief-read-", threads);
    shortPool = pool("read-", threads);
    // More threads would take processor time from short reads.
    longPool = pool("long-read-", Math.max(2, threads / 2));
    wholePool = pool("whole-read-", 1);
  }

  private ReadPool(ReadPool whole) {
    queue = whole.queue;
    briefPool = whole.briefPool;
    shortPool = whole.shortPool;
    longPool = whole.longPool;
    wholePool = whole.wholePool;
    for (var pool : List.of(briefPool, shortPool, longPool, wholePool)) {
      lanes.put(
          pool,
          new Lane(
              task -> whole.execute(pool, task),
              Math.max(1, pool.getCorePoolSize() / 2),
              whole.inLanes.computeIfAbsent(pool, _ -> new AtomicInteger())));
    }
  }

  /**
   * Returns a pool for one tenant, which uses at most half of these threads. It is not to be
   * closed.
   */
  public ReadPool share() {
    return new ReadPool(this);
  }

  private static ThreadPoolExecutor pool(String name, int threads) {
    var pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            30,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name(name, 0).factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /**
   * Runs a read, or one step of a long read.
   *
   * @return false if the queue is full or the pool is closed; the task will not run
   */
  public boolean offer(Effort effort, Runnable task) {
    return offer(threads(effort), task);
  }

  /** As {@link #offer}, for a read of the whole store. Such reads run one at a time. */
  public boolean offerWhole(Runnable task) {
    return offer(wholePool, task);
  }

  /** As {@link #offer}, for a read that was admitted before. A full queue does not refuse it. */
  public boolean resume(Effort effort, Runnable task) {
    return execute(threads(effort), task);
  }

  private ThreadPoolExecutor threads(Effort effort) {
    return switch (effort) {
      case BRIEF -> briefPool;
      case SHORT -> shortPool;
      case LONG -> longPool;
    };
  }

  private boolean offer(ThreadPoolExecutor pool, Runnable task) {
    var lane = lanes.get(pool);
    return (lane == null ? pool.getQueue().size() < queue : lane.hasRoom(queue))
        && execute(pool, task);
  }

  private boolean execute(ThreadPoolExecutor pool, Runnable task) {
    var lane = lanes.get(pool);
    if (lane != null) {
      return !pool.isShutdown() && lane.execute(task);
    }
    try {
      pool.execute(task);
      return true;
    } catch (RejectedExecutionException closed) {
      return false;
    }
  }

  /** Drops the reads that have not started, and waits a few seconds for the others. */
  @Override
  public void close() {
    var pools = List.of(briefPool, shortPool, longPool, wholePool);
    pools.forEach(ThreadPoolExecutor::shutdownNow);
    try {
      for (var threads : pools) {
        threads.awaitTermination(5, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
