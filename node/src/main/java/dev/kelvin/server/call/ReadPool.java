package dev.kelvin.server.call;

import dev.kelvin.owner.Ledger;
import dev.kelvin.owner.Turns;
import dev.kelvin.owner.Usage;
import dev.kelvin.store.model.Effort;
import java.util.List;

/**
 * The threads for reads that touch the disk or take long. There are separate threads for brief
 * reads of a few keys, for short ranges, for steps of long reads, and for reads of the whole store.
 * They are platform threads, because native calls would pin virtual threads. The queues are
 * bounded, and a full queue refuses further tasks.
 */
public final class ReadPool implements AutoCloseable {

  /** The threads of each group that are for owners whom long reads of others would keep waiting. */
  private static final int SPARE_THREADS = 8;

  private static final int WHOLE = Effort.values().length;

  private final int queue;
  private final Usage usage;

  /** By effort, and then those for the whole store. */
  private final List<ReadThreads> groups;

  private final List<Turns.Lane> lanes;

  public ReadPool(int threads, int queue) {
    this(
        queue,
        Ledger.PROCESS.own(),
        List.of(
            new ReadThreads("brief-read-", threads, SPARE_THREADS),
            new ReadThreads("read-", threads, SPARE_THREADS),
            // More threads would take processor time from short reads.
            new ReadThreads("long-read-", Math.max(2, threads / 2), SPARE_THREADS),
            new ReadThreads("whole-read-", 1, 1)));
  }

  private ReadPool(int queue, Usage usage, List<ReadThreads> groups) {
    this.queue = queue;
    this.usage = usage;
    this.groups = groups;
    lanes = groups.stream().map(group -> group.lane(usage)).toList();
  }

  /** Returns a pool for one owner, which takes turns at these threads. It is not to be closed. */
  public ReadPool share(Usage owner) {
    return new ReadPool(queue, owner, groups);
  }

  /**
   * Runs a read, or one step of a long read.
   *
   * @return false if the queue is full or the pool is closed; the task will not run
   */
  public boolean offer(Effort effort, Runnable task) {
    return offer(effort.ordinal(), task);
  }

  /** As {@link #offer}, for a read of the whole store. An owner has one at a time. */
  public boolean offerWhole(Runnable task) {
    return offer(WHOLE, task);
  }

  /** As {@link #offer}, for a read that was admitted before. A full queue does not refuse it. */
  public boolean resume(Effort effort, Runnable task) {
    return execute(effort.ordinal(), task);
  }

  /** Counts a read that another thread has made for the owner. */
  public void charge(long nanos) {
    usage.charge(nanos);
  }

  private boolean offer(int group, Runnable task) {
    return lanes.get(group).hasRoom(queue) && execute(group, task);
  }

  private boolean execute(int group, Runnable task) {
    return groups.get(group).execute(usage, lanes.get(group), task);
  }

  /** Drops the reads that have not started, and waits a few seconds for the others. */
  @Override
  public void close() {
    groups.forEach(ReadThreads::stop);
    try {
      for (var threads : groups) {
        threads.awaitEnd();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
