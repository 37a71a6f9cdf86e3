package dev.kelvin.memory;

/**
 * How many threads of each kind suit a machine.
 *
 * @param eventLoops for the client port. With more, each would only get smaller batches.
 * @param readers for each kind of short reads. There can be more than cores, because they wait for
 *     the disk.
 * @param storeJobs for RocksDB's flushes and compactions
 */
public record ThreadCounts(int eventLoops, int readers, int storeJobs) {
  /** Threads have buffers, so a small container on a large machine cannot use all its cores. */
  private static final long HEAP_BYTES_PER_CORE = 32 << 20;

  /** The counts for this process. */
  public static final ThreadCounts PROCESS =
      of(Runtime.getRuntime().availableProcessors(), MemoryPlan.PROCESS.heapBytes());

  static ThreadCounts of(int cores, long heapBytes) {
    long usable = Math.min(cores, heapBytes / HEAP_BYTES_PER_CORE);
    return new ThreadCounts(
        Math.min(cores, Math.clamp(usable / 4, 2, 16)),
        Math.clamp(usable / 2, 4, 32),
        Math.clamp(usable / 4, 2, 8));
  }
}
