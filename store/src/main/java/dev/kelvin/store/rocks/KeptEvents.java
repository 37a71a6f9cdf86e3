package dev.kelvin.store.rocks;

import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Tells how much of the events' files is not removed yet. RocksDB cannot know that before it merges
 * them. So this class counts what is written and removed, and begins with all that the files have.
 * Thread-safe, but only one thread at a time may {@link #measure}.
 */
@NullMarked
final class KeptEvents {
  /** What RocksDB adds to each key. */
  static final int ROW_OVERHEAD_BYTES = 8;

  private final AtomicLong writtenBytes = new AtomicLong();
  private final AtomicLong removedBytes = new AtomicLong();

  /** The most that can have been kept when the counting began. */
  private volatile long firstBytes = Long.MAX_VALUE / 2;

  /** The bytes of a file for each byte of its rows. */
  private volatile double compression = 1;

  void count(RowBatch written) {
    writtenBytes.addAndGet(written.addedEventBytes());
    removedBytes.addAndGet(written.deletedEventBytes());
  }

  /** Returns the size that the kept events would have in files, or more. */
  long fileBytes() {
    return Math.max(
        0, (long) ((firstBytes + writtenBytes.get() - removedBytes.get()) * compression));
  }

  double compression() {
    return compression;
  }

  /** Corrects the count by what the database holds. Can read from the disk. */
  void measure(RocksDB db, ColumnFamilyHandle events) throws RocksDBException {
    // In this order, what changes meanwhile can only be counted too high.
    long written = writtenBytes.get();
    long inMemory = db.getLongProperty(events, "rocksdb.cur-size-all-mem-tables");
    var tables = db.getMapProperty(events, "rocksdb.aggregated-table-properties");
    long removed = removedBytes.get();
    long inFiles =
        Long.parseLong(tables.get("raw_key_size")) + Long.parseLong(tables.get("raw_value_size"));
    firstBytes = Math.min(firstBytes, inMemory + inFiles - written + removed);
    double fileBytes =
        Stream.of("data_size", "index_size", "filter_size")
            .mapToLong(part -> Long.parseLong(tables.get(part)))
            .sum();
    compression = inFiles == 0 ? 1 : fileBytes / inFiles;
  }
}
