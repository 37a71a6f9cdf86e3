package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.LeaseKeys;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.RowFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reads the leases and their keys in one state of a database. */
public final class LeaseRows {
  private final DatabaseSource source;
  private final Meta meta;

  public LeaseRows(DatabaseSource source) {
    this.source = source;
    meta = source.meta();
  }

  /** Visits all leases. */
  public void leases(Consumer<Lease> visitor) {
    try (var rows = new RowIterator(source, RowFormat.after(RowFormat.LEASE), true)) {
      var iterator = rows.iterator;
      iterator.seek(new byte[] {RowFormat.LEASE});
      for (; iterator.isValid(); iterator.next()) {
        visitor.accept(RowFormat.lease(iterator.key(), iterator.value()));
      }
      RowIterator.check(iterator);
    }
  }

  /** Like {@link dev.kelvin.store.Reader#leaseKeys}, for this state. */
  public LeaseKeys withKeys(long id) {
    var row = source.get(RowFormat.lease(id));
    return row == null
        ? null
        : new LeaseKeys(RowFormat.lease(RowFormat.lease(id), row), keys(id), meta.revision());
  }

  /** Keys of a lease, in order. */
  private List<ByteString> keys(long id) {
    if (meta.indexed()) {
      var keys = new ArrayList<ByteString>();
      keys(id, keys::add);
      return keys;
    }
    // The rows do not show the last revision yet. Its events and the history do.
    var keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    keys(id, keys::add);
    source.changes(
        meta.revision(),
        0,
        change -> {
          if (change.kv().getLease() == id) {
            keys.add(change.kv().getKey());
          }
          return true;
        });
    keys.removeIf(key -> !has(id, key));
    return List.copyOf(keys);
  }

  /** Returns whether a key exists and belongs to a lease. */
  private boolean has(long id, ByteString key) {
    var version = source.at(key, meta.revision());
    return version != null && version.lease() == id;
  }

  /**
   * Reads the rows of a lease's keys, in order. They may be behind the current revision ({@link
   * Meta#indexed}).
   */
  public void keys(long id, Consumer<ByteString> visitor) {
    try (var rows = attached(id)) {
      while (rows.next()) {
        if (source.retired()) {
          throw new RangeCursor.GoneException();
        }
        visitor.accept(RowFormat.attachedKey(rows.row()));
      }
    }
  }

  /**
   * Returns the first keys of a lease. It can miss those of the last revision, if that is large.
   */
  public List<ByteString> firstKeys(long id, int limit) {
    var keys = new ArrayList<ByteString>();
    try (var rows = attached(id)) {
      while (keys.size() < limit && rows.next()) {
        keys.add(RowFormat.attachedKey(rows.row()));
      }
    }
    keys.removeIf(key -> !has(id, key));
    return keys;
  }

  private GapScan attached(long id) {
    var end = id == -1 ? RowFormat.after(RowFormat.ATTACHED) : RowFormat.attached(id + 1);
    return new GapScan(source, RowFormat.attached(id), end, true);
  }

  /** Returns whether a set contains the keys of a lease. */
  public boolean areWithin(long id, KeyRanges ranges) {
    if (meta.indexed()) {
      return areWithin(id, ranges, _ -> false);
    }
    // The rows do not show the last revision yet. Its events and the history do.
    Predicate<Change> within =
        change -> {
          var key = change.kv().getKey();
          return change.kv().getLease() != id || ranges.contains(key) || !has(id, key);
        };
    return areWithin(id, ranges, key -> !ranges.contains(key) && !has(id, key))
        && source.changes(meta.revision(), 0, within).through() == meta.revision();
  }

  /**
   * The same by the rows alone. Reads at most two rows for each range of the set.
   *
   * @param ignored tells the keys that do not count
   */
  public boolean areWithin(long id, KeyRanges ranges, Predicate<ByteString> ignored) {
    try (var rows = attached(id)) {
      // The end of the range that has the last key. A step often reaches it, and a seek takes
      // longer.
      byte[] rangeEnd = null;
      while (rows.next()) {
        if (source.retired()) {
          throw new RangeCursor.GoneException();
        }
        if (rangeEnd != null && RowFormat.isBefore(rows.row(), rangeEnd)) {
          rows.skipTo(rangeEnd);
          continue;
        }
        var key = RowFormat.attachedKey(rows.row());
        if (ignored.test(key)) {
          continue;
        }
        if (!ranges.contains(key)) {
          return false;
        }
        var end = ranges.endAfter(key);
        if (end == null) {
          break;
        }
        rangeEnd = RowFormat.attached(id, end);
      }
      return true;
    }
  }

  /**
   * Reads the keys of a lease and their newest versions, in order. The version is null if the key
   * does not exist.
   *
   * @return whether no other key lies among them
   */
  public boolean versions(long id, BiConsumer<ByteString, Version> visitor) {
    var seeks = new AtomicLong();
    try (var newest = source.db().newIterator(source.options())) {
      keys(
          id,
          key -> {
            var row = RowFormat.now(key);
            if (newest.isValid()) {
              newest.next();
            }
            // Most keys of a lease are neighbours, and a seek takes twenty times as long as a step.
            boolean found = newest.isValid() && Arrays.equals(newest.key(), row);
            if (!found) {
              seeks.incrementAndGet();
              newest.seek(row);
              found = newest.isValid() && Arrays.equals(newest.key(), row);
            }
            visitor.accept(key, found ? RowFormat.nowVersion(newest.value()) : null);
          });
      RowIterator.check(newest);
    }
    return seeks.get() <= 1;
  }

  /** Lease of the version that an event replaced; 0 for none. */
  public long previousLease(RowFormat.Event event) {
    if (event.previousMod() == 0) {
      return 0;
    }
    var row =
        RowFormat.history(
            RowFormat.historyPrefix(event.key()), event.previousMod(), event.previousSub());
    return RowFormat.historyVersion(row, source.get(row)).lease();
  }
}
