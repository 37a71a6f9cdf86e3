package dev.kelvin.store.scan;

import dev.kelvin.store.rocks.Database;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreException;
import java.util.Arrays;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** Iterates over the rows before a bound, in the state that a {@link DatabaseSource} shows. */
public class RowIterator implements AutoCloseable {
  private static final int BUFFER_BYTES = RowFormat.INLINE_BYTES + 64;

  private final Slice bound;
  private final ReadOptions bounded;
  public final RocksIterator iterator;

  /** A copy from here costs less than an array that native code makes. */
  private final byte[] buffer = new byte[BUFFER_BYTES];

  /**
   * @param end exclusive
   * @param cached whether blocks that are read from the disk stay in the block cache
   */
  public RowIterator(DatabaseSource source, byte[] end, boolean cached) {
    this(source, end, cached, 0);
  }

  /**
   * @param mostSkipped number of deleted or replaced rows after which a step gives up; 0 for any
   */
  RowIterator(DatabaseSource source, byte[] end, boolean cached, long mostSkipped) {
    bound = new Slice(end);
    bounded =
        new ReadOptions(source.options())
            .setIterateUpperBound(bound)
            .setFillCache(cached)
            .setMaxSkippableInternalKeys(mostSkipped);
    iterator = source.db().newIterator(bounded);
  }

  /** Returns the key of the current row. */
  public final byte[] rowKey() {
    int length = iterator.key(buffer);
    return length <= buffer.length ? Arrays.copyOf(buffer, length) : iterator.key();
  }

  public final byte[] rowValue() {
    int length = iterator.value(buffer);
    return length <= buffer.length ? Arrays.copyOf(buffer, length) : iterator.value();
  }

  /** Throws the exception that ended an iteration, if there is one. */
  public static void check(RocksIterator iterator) {
    try {
      iterator.status();
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }

  /** Returns whether the iteration ended at the limit for skipped rows. Throws other failures. */
  final boolean gaveUp() {
    try {
      iterator.status();
      return false;
    } catch (RocksDBException e) {
      if (Database.isIncomplete(e)) {
        return true;
      }
      throw new StoreException(e);
    }
  }

  @Override
  public final void close() {
    iterator.close();
    bounded.close();
    bound.close();
  }
}
