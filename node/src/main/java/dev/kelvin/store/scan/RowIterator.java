package dev.kelvin.store.scan;

import dev.kelvin.store.rocks.Database;
import dev.kelvin.store.rocks.StoreException;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** Iterates over the rows before a bound, in the state that a {@link DatabaseSource} shows. */
public class RowIterator implements AutoCloseable {
  private final Slice bound;
  private final ReadOptions bounded;
  public final RocksIterator iterator;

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
