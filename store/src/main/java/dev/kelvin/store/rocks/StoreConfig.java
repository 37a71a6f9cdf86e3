package dev.kelvin.store.rocks;

import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.store.command.CommandCodec;

/**
 * The memory limits of the store, and how it uses the disk.
 *
 * @param cacheBytes size of the block cache, including index and filter blocks
 * @param memtableBytes limit for written data in memory, after which it is flushed
 * @param versionCacheBytes heap for the cache of current versions
 * @param writeBytes heap for the changes of one write batch; a command that changes more is written
 *     to the database in parts
 * @param countedKeys number of neighbouring keys that are counted together
 * @param historyKeys number of keys that a read of an old revision scans at least before it asks
 *     which keys have changed since, which can take long
 * @param skippedRows number of neighbouring deleted rows that a scan passes before it looks for a
 *     faster way
 * @param deletedRangeBytes heap for what the store remembers of deleted keys after a compaction
 * @param automatic whether RocksDB compacts by itself and flushes when it is closed; if not, only
 *     {@link dev.kelvin.store.Store#flush} and housekeeping write to the disk, so that closing the
 *     store is like a power loss
 */
public record StoreConfig(
    long cacheBytes,
    long memtableBytes,
    long versionCacheBytes,
    long writeBytes,
    int countedKeys,
    int historyKeys,
    int skippedRows,
    long deletedRangeBytes,
    boolean automatic,
    CommandCodec codec,
    MemoryPlan memory) {
  /**
   * For production. The cache of current versions takes as much heap as the block cache takes other
   * memory, but at most a quarter of the heap.
   */
  public static StoreConfig sized(long cacheBytes, long memtableBytes) {
    return new StoreConfig(
        cacheBytes,
        memtableBytes,
        Math.min(cacheBytes, MemoryPlan.PROCESS.heapBytes() / 4),
        8 << 20,
        128,
        512,
        128,
        2 << 20,
        true,
        CommandCodec.standard(),
        MemoryPlan.PROCESS);
  }

  /** For a simulation, in which the test controls time and I/O. */
  public static StoreConfig simulated() {
    return new StoreConfig(
        8 << 20,
        1L << 30,
        1 << 20,
        2 << 10,
        4,
        4,
        4,
        600,
        false,
        CommandCodec.standard(),
        MemoryPlan.ofHeap(1 << 30));
  }

  public StoreConfig withCodec(CommandCodec other) {
    return new StoreConfig(
        cacheBytes,
        memtableBytes,
        versionCacheBytes,
        writeBytes,
        countedKeys,
        historyKeys,
        skippedRows,
        deletedRangeBytes,
        automatic,
        other,
        memory);
  }
}
