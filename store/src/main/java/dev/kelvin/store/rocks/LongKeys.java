package dev.kelvin.store.rocks;

import dev.kelvin.store.model.NoSpaceException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.RocksDBException;

/**
 * Tells what the top levels of RocksDB's indexes take, which stay in memory. They are tiny, unless
 * long keys share long prefixes: then each key fills a block, and appears whole on every level.
 * Thread-safe.
 */
@NullMarked
public final class LongKeys {
  /** Keys up to this length take too little to count. */
  public static final int SHORT_BYTES = 1 << 10;

  private static final double BLOCK_BYTES = 4 << 10;

  private final AtomicLong unmeasuredBytes = new AtomicLong();

  /** Until the first measurement, the files can have anything. */
  private volatile long measuredBytes = Long.MAX_VALUE / 2;

  /** Returns the most that a row with a key of this length adds. */
  public static long bytesOf(int keyBytes) {
    return keyBytes <= SHORT_BYTES
        ? 0
        : (long) (keyBytes * Math.min(1, Math.pow(keyBytes / BLOCK_BYTES, 2)));
  }

  void count(RowBatch written) {
    if (written.longKeyBytes() > 0) {
      unmeasuredBytes.addAndGet(written.longKeyBytes());
    }
  }

  /** Returns an upper bound, from memory. */
  public long bytes() {
    return measuredBytes + unmeasuredBytes.get();
  }

  /** Makes {@link #bytes} exact, unless the disk is full. Can write to the disk. */
  public synchronized void measure(Database database) {
    long written = unmeasuredBytes.get();
    try {
      if (written > 0) {
        database.flush();
      }
      var tables = database.db().getMapProperty("rocksdb.aggregated-table-properties");
      measuredBytes = Long.parseLong(tables.getOrDefault("top_level_index_size", "0"));
      unmeasuredBytes.addAndGet(-written);
    } catch (NoSpaceException full) {
      // The upper bound stays.
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }
}
