package dev.kelvin.store;

import java.util.Arrays;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Reads the events of versions, which contain their values. Neighbouring keys were often written
 * one after the other, for example by an import. Their events are neighbours then, too, and a step
 * of an iterator costs a third of a lookup.
 */
final class EventLookup implements AutoCloseable {
  /** Most steps from one event to the next that is wanted. */
  private static final int STEPS = 4;

  /** Number of neighbours in a row after which an iterator pays. */
  private static final int RUN = 4;

  /** Most removed events that a step passes. */
  private static final int REMOVED = 64;

  private final RocksDB db;
  private final ColumnFamilyHandle events;
  private final ReadOptions options;
  private final boolean fixed;
  private ReadOptions stepping;
  private RocksIterator iterator;

  /** Position of the event that was read last. */
  private long lastMod;

  private int lastSub;

  /** Number of versions in a row whose events followed each other closely. */
  private int run;

  /**
   * @param fixed whether the options name a snapshot. Otherwise an iterator would miss later
   *     writes.
   */
  EventLookup(Database database, ReadOptions options, boolean fixed) {
    db = database.db();
    events = database.events();
    this.options = options;
    this.fixed = fixed;
  }

  /** Returns the row of a version that exists. */
  byte[] row(long mod, int sub) {
    var key = RowFormat.event(mod, sub);
    try {
      var row = reaches(mod, sub, key) ? iterator.value() : db.get(events, options, key);
      if (row == null) {
        throw missing(mod, sub);
      }
      return row;
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }

  /** Reads as much of such a row as fits into {@code start}. Returns the length of the row. */
  int start(long mod, int sub, byte[] start) {
    var key = RowFormat.event(mod, sub);
    try {
      int length =
          reaches(mod, sub, key) ? iterator.value(start) : db.get(events, options, key, start);
      if (length == RocksDB.NOT_FOUND) {
        throw missing(mod, sub);
      }
      return length;
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }

  /**
   * Moves the iterator to an event, if that pays. After a failure it returns false, so the lookup
   * meets the cause again and reports it.
   */
  private boolean reaches(long mod, int sub, byte[] key) {
    run = fixed && follows(mod, sub) ? Math.min(run, RUN) + 1 : 0;
    lastMod = mod;
    lastSub = sub;
    if (run < RUN) {
      return false;
    }
    if (run == RUN) {
      open().seek(key);
    } else {
      iterator.next();
    }
    for (int i = 0; i < STEPS && iterator.isValid(); i++, iterator.next()) {
      if (Arrays.equals(iterator.key(), key)) {
        return true;
      }
    }
    run = 0;
    return false;
  }

  private boolean follows(long mod, int sub) {
    long distance = mod == lastMod ? sub - lastSub : mod - lastMod;
    return distance > 0 && distance <= STEPS;
  }

  private RocksIterator open() {
    if (iterator == null) {
      stepping = new ReadOptions(options).setMaxSkippableInternalKeys(REMOVED);
      iterator = db.newIterator(events, stepping);
    }
    return iterator;
  }

  private static IllegalStateException missing(long mod, int sub) {
    return new IllegalStateException("no event for live version " + mod + "." + sub);
  }

  /** Releases the iterator, which keeps memtables and files. This object can still be used. */
  @Override
  public void close() {
    run = 0;
    if (iterator != null) {
      iterator.close();
      stepping.close();
      iterator = null;
    }
  }
}
