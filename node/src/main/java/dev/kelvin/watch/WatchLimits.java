package dev.kelvin.watch;

import dev.kelvin.memory.MemoryPlan;

/**
 * Limits for the memory that watches take, in bytes.
 *
 * @param queued changes that wait for the thread {@code kelvin-watch}; beyond this, all watches lag
 * @param answer size after which a response takes no further revision, and size of the parts in
 *     which a large revision is sent
 * @param walk changes that are read from the store before other watches have their turn
 * @param gathered events that are held at once for all watches together; also the limit for the
 *     lists in which watches collect them
 * @param memory has the pools for watches and for the responses that clients have not read yet
 */
public record WatchLimits(long queued, long answer, long walk, long gathered, MemoryPlan memory) {
  private static final long BATCH_BYTES = MemoryPlan.PROCESS.batchBytes();

  public static final WatchLimits STANDARD =
      new WatchLimits(BATCH_BYTES, 256 << 10, 1 << 20, BATCH_BYTES, MemoryPlan.PROCESS);
}
