package dev.kelvin.store.rocks;

import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RateLimiter;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Rewrites the files of a database without the removed rows, in parallel with reads and writes.
 * During a paced run, RocksDB writes at most {@link #PACE} bytes a second, and flushes have
 * priority. At other times the limit is higher.
 */
final class SpaceReclaimer implements AutoCloseable {
  /** In bytes a second. */
  private static final long PACE = 64L << 20;

  /**
   * A reader keeps the files that are replaced while it reads, and RocksDB can rewrite all new
   * files in a row. The reserve has room for that only if merges do not outrun readers.
   */
  private static final int MERGES_PER_SECOND = 4;

  private final long usualBytesPerSecond;
  private final RateLimiter rate;

  /** Options of the current run; null if there is none. */
  private CompactRangeOptions running;

  private boolean cancelled;

  SpaceReclaimer(long usualMergeBytes) {
    usualBytesPerSecond = Math.max(PACE, MERGES_PER_SECOND * usualMergeBytes);
    rate = new RateLimiter(usualBytesPerSecond);
  }

  /** Returns the limiter for the options of the database. Close the database before this object. */
  RateLimiter rate() {
    return rate;
  }

  /**
   * Rewrites the files with removed rows, which can take long. Only one run is possible at a time.
   *
   * @return false if {@link #cancel} ended the run
   * @throws dev.kelvin.store.model.NoSpaceException when the disk has no space for the new files in
   *     addition to the old ones
   */
  boolean run(RocksDB db, List<ColumnFamilyHandle> families, boolean paced) {
    try (var options = new CompactRangeOptions().setExclusiveManualCompaction(false)) {
      if (!begin(options)) {
        return false;
      }
      try {
        rate.setBytesPerSecond(paced ? PACE : usualBytesPerSecond);
        for (var family : families) {
          db.compactRange(family, null, null, options);
        }
        return true;
      } finally {
        rate.setBytesPerSecond(usualBytesPerSecond);
        end();
      }
    } catch (RocksDBException e) {
      var status = e.getStatus();
      if (status != null && status.getCode() == Status.Code.Incomplete && isCancelled()) {
        return false;
      }
      throw Database.failure(e);
    }
  }

  private synchronized boolean begin(CompactRangeOptions options) {
    if (running != null) {
      throw new IllegalStateException("space is being given back already");
    }
    if (!cancelled) {
      running = options;
    }
    return !cancelled;
  }

  private synchronized void end() {
    running = null;
  }

  private synchronized boolean isCancelled() {
    return cancelled;
  }

  /** Ends the current run soon, and prevents new ones. */
  synchronized void cancel() {
    cancelled = true;
    if (running != null) {
      running.setCanceled(true);
    }
  }

  @Override
  public void close() {
    rate.close();
  }
}
