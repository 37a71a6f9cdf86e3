package dev.kelvin.api.call;

import dev.kelvin.store.model.Effort;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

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

  public ReadPool(int threads, int queue) {
    this.queue = queue;
    briefPool = pool("brief-read-", threads);
    shortPool = pool("read-", threads);
    // More threads would take processor time from short reads.
    longPool = pool("long-read-", Math.max(2, threads / 2));
    wholePool = pool("whole-read-", 1);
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
    return pool.getQueue().size() < queue && execute(pool, task);
  }

  private static boolean execute(ThreadPoolExecutor pool, Runnable task) {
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
