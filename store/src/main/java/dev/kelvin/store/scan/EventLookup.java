package dev.kelvin.store.scan;

import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.Database;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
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

  /** Number of rows from which a lookup of all together pays. */
  private static final int MIN_BATCH = 4;

  /** Most removed events that a step passes. */
  private static final int REMOVED = 64;

  /** From this size on, a value has most of a block for itself. */
  private static final int LARGE_VALUE_BYTES = 2 << 10;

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

  /**
   * As {@link #row}, for several versions. Scattered rows cost a quarter less together. Large
   * values stay out of the block cache: a list reads each of their blocks only once.
   */
  List<byte[]> rows(List<Version> versions) {
    boolean small =
        versions.stream().mapToLong(Version::valueBytes).sum()
            < (long) versions.size() * LARGE_VALUE_BYTES;
    if (versions.size() < MIN_BATCH || (small && areNeighbours(versions))) {
      return versions.stream().map(version -> row(version.mod(), version.sub())).toList();
    }
    return together(versions, small);
  }

  /** As {@link #row}, for a reader that will not come back to it. */
  byte[] rowOnce(Version version) {
    return version.valueBytes() < LARGE_VALUE_BYTES
        ? row(version.mod(), version.sub())
        : together(List.of(version), false).getFirst();
  }

  private List<byte[]> together(List<Version> versions, boolean cached) {
    var keys = versions.stream().map(v -> RowFormat.event(v.mod(), v.sub())).toList();
    try (var batch = new ReadOptions(options).setFillCache(cached)) {
      var rows = db.multiGetAsList(batch, Collections.nCopies(keys.size(), events), keys);
      // The lookup of a single row reports why it is missing.
      return IntStream.range(0, keys.size())
          .mapToObj(
              i ->
                  rows.get(i) != null
                      ? rows.get(i)
                      : row(versions.get(i).mod(), versions.get(i).sub()))
          .toList();
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }

  /** Whether most versions closely follow the one before. */
  private static boolean areNeighbours(List<Version> versions) {
    int following = 0;
    for (int i = 1; i < versions.size(); i++) {
      var last = versions.get(i - 1);
      var next = versions.get(i);
      following += follows(last.mod(), last.sub(), next.mod(), next.sub()) ? 1 : 0;
    }
    return 2 * following > versions.size();
  }

  /**
   * Reads as much of the row of a version as fits into {@code start}. Returns the length of the
   * row.
   */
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
    run = fixed && follows(lastMod, lastSub, mod, sub) ? Math.min(run, RUN) + 1 : 0;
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

  private static boolean follows(long lastMod, int lastSub, long mod, int sub) {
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
