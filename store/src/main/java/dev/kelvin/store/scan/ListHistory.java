package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Makes it cheaper to read a list in pages. All pages of a list have the same revision. Therefore
 * this class remembers which keys changed after the revisions that were read last, and how many
 * keys follow a page. Any thread may use it.
 */
final class ListHistory {
  /**
   * Maximum number of keys that changed after a revision. If there are more, the revision is read
   * from the history. This is also the limit for all remembered revisions together.
   */
  private static final int MAX_KEYS = 50_000;

  /** Maximum total length of these keys, for one revision and for all together. */
  private static final int MAX_BYTES = 4 << 20;

  /** Maximum number of changes that one call reads to find the changed keys. */
  private static final int MAX_CHANGES = 100_000;

  /** Maximum total length of the values of these changes, which are read with them. */
  private static final int MAX_VALUE_BYTES = 64 << 20;

  private static final int MAX_REVISIONS = 256;
  private static final int MAX_COUNTS = 256;
  private static final int MAX_KEY_BYTES = 4096;

  /** A range at a revision. {@code end} is null for no end. */
  private record Keys(long revision, ByteString from, ByteString end) {}

  /** Sorted by last use, the latest first. */
  private final List<ChangedKeys> known = new ArrayList<>();

  private final Map<Keys, Long> counts =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Keys, Long> eldest) {
          return size() > MAX_COUNTS;
        }
      };

  private final int historyKeys;

  ListHistory(int historyKeys) {
    this.historyKeys = historyKeys;
  }

  /** As {@link dev.kelvin.store.rocks.StoreConfig#historyKeys}. */
  int historyKeys() {
    return historyKeys;
  }

  /**
   * Number of keys in a range at a revision, if {@link #learn} was called for it recently;
   * otherwise -1.
   */
  synchronized long count(ByteString from, ByteString end, long revision) {
    return counts.getOrDefault(new Keys(revision, from, end), -1L);
  }

  synchronized void learn(ByteString from, ByteString end, long revision, long count) {
    if (from.size() + (end == null ? 0 : end.size()) <= MAX_KEY_BYTES) {
      counts.put(new Keys(revision, own(from), end == null ? null : own(end)), count);
    }
  }

  /** Copies a key, so that the request or row of which it is a view can be freed. */
  private static ByteString own(ByteString key) {
    return ByteString.copyFrom(key.asReadOnlyByteBuffer());
  }

  /** Number of revisions whose changes {@link #since} would have to read. */
  long unread(long revision, long current) {
    return current - last(revision, current).through();
  }

  /** The keys that changed between a revision and a later state; null if there are too many. */
  ChangedKeys since(long revision, DatabaseSource now) {
    long current = now.revision();
    var changed = last(revision, current);
    if (changed.through() < current) {
      // Each revision has at least one change, so many revisions are too many changes.
      boolean few = current - changed.through() <= MAX_CHANGES && !changed.tooMuch();
      var noted = few ? new Noted(changed, now) : null;
      few = few && now.changes(changed.through() + 1, 0, noted::add).through() == current;
      changed = few ? noted.changed(current) : ChangedKeys.tooMuch(revision);
    }
    remember(changed);
    return changed.tooMuch() ? null : changed;
  }

  /** Collects the changed keys while the changes are read. */
  private static final class Noted {
    private final DatabaseSource now;
    private final long since;
    private final TreeMap<ByteString, ChangedKeys.Before> keys;
    private long bytes;
    private int changes;
    private long valueBytes;

    Noted(ChangedKeys changed, DatabaseSource now) {
      this.now = now;
      since = changed.since();
      keys = new TreeMap<>(changed.keys());
      bytes = changed.bytes();
    }

    /** Returns false once there are too many changes or keys, or the database is to be closed. */
    boolean add(Change change) {
      var key = change.kv().getKey();
      var known = keys.get(key);
      if (known == null) {
        bytes += key.size();
        keys.put(
            own(key),
            new ChangedKeys.Before(change.previousMod(), change.previousSub(), !change.deletion()));
      } else {
        keys.put(key, new ChangedKeys.Before(known.mod(), known.sub(), !change.deletion()));
      }
      valueBytes += change.kv().getValue().size();
      return !now.retired()
          && ++changes <= MAX_CHANGES
          && valueBytes <= MAX_VALUE_BYTES
          && keys.size() <= MAX_KEYS
          && bytes <= MAX_BYTES;
    }

    ChangedKeys changed(long through) {
      return new ChangedKeys(since, through, keys, bytes);
    }
  }

  private synchronized ChangedKeys last(long revision, long current) {
    for (var changed : known) {
      if (changed.since() == revision && changed.through() <= current) {
        return changed;
      }
    }
    return ChangedKeys.none(revision);
  }

  private synchronized void remember(ChangedKeys changed) {
    known.removeIf(other -> other.since() == changed.since());
    known.addFirst(changed);
    if (known.size() > MAX_REVISIONS) {
      known.removeLast();
    }
    int keys = 0;
    long bytes = 0;
    for (var each = known.listIterator(); each.hasNext(); ) {
      var next = each.next();
      int more = next.tooMuch() ? 0 : next.keys().size();
      if (keys + more <= MAX_KEYS && bytes + next.bytes() <= MAX_BYTES) {
        keys += more;
        bytes += next.bytes();
      } else {
        // If it were forgotten, two lists would take turns at reading all their changes again.
        each.set(ChangedKeys.tooMuch(next.since()));
      }
    }
  }
}
