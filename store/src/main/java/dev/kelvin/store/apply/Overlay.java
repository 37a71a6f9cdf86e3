package dev.kelvin.store.apply;

import com.google.protobuf.ByteString;
import dev.kelvin.store.apply.WriteTxn.LargeCommandException;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.ChangedKeys;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.KeyCounts;
import dev.kelvin.store.scan.KeyGaps;
import dev.kelvin.store.scan.MergedScan;
import dev.kelvin.store.scan.VersionCache;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The state that a command in a batch sees: the database, the cache in front of it, and the changes
 * that the batch has made so far. The rows are collected and written at once.
 */
final class Overlay extends WriteTxn {
  /** Heap bytes that a changed key takes in addition to those of the key itself. */
  private static final int KEY_BYTES = 500;

  private record Touched(Version version, Touched older) {}

  private final DatabaseSource base;
  private final CachedDatabase database;
  private final VersionCache cache;
  private final KeyCounts counts;
  private final KeyGaps gaps;
  private final LeaseBatch leases;
  private final RowBatch rows;
  private final Map<ByteString, Touched> touched = new HashMap<>();
  private TreeMap<ByteString, Touched> ordered;
  private final List<ByteString> created = new ArrayList<>();
  private final List<ByteString> deleted = new ArrayList<>();

  /**
   * The key that was last read from the cache or the database, and its version there. A transaction
   * often changes the key that it has compared.
   */
  private ByteString lastRead;

  private Version lastFound;

  /** Bytes that can still be admitted. */
  private long room;

  /**
   * @param room limit in bytes for changes whose data is not in the log entries, such as deleted
   *     keys
   */
  Overlay(
      DatabaseSource base, CachedDatabase database, LeaseBatch leases, RowBatch rows, long room) {
    super(base.meta());
    this.base = base;
    this.database = database;
    cache = database.versions();
    counts = database.counts();
    gaps = database.gaps();
    this.leases = leases;
    this.rows = rows;
    this.room = room;
  }

  @Override
  void admitRange(ByteString from, ByteString end) {
    try (var scan = scan(from, end, Long.MAX_VALUE)) {
      while (scan.next()) {
        admit(KEY_BYTES + scan.key().size());
      }
    }
  }

  @Override
  void admit(long bytes) {
    room -= bytes;
    if (room < 0) {
      throw new LargeCommandException();
    }
  }

  @Override
  void leaseKeys(long lease, BiConsumer<ByteString, Version> visitor) {
    leases
        .keys(lease, key -> admit(KEY_BYTES + key.size()))
        .forEach(key -> visitor.accept(key, current(key)));
  }

  @Override
  void write(ByteString key, Version version, Version previous) {
    var row = RowFormat.now(key);
    if (version.deleted()) {
      rows.delete(row);
      // A migration can bring the deletion of a key whose versions etcd has compacted.
      if (previous != null) {
        deleted.add(key);
      }
    } else {
      rows.put(row, database.inlineValues().row(version));
      if (previous == null) {
        created.add(key);
        gaps.created(row, version.mod());
      }
    }
    rows.putVersion(key, version, previous);
    long previousLease = previous == null ? 0 : previous.lease();
    leases.move(key, previousLease, version.lease());
    if (version.lease() != 0 && version.lease() != previousLease) {
      gaps.created(RowFormat.attached(version.lease(), key), version.mod());
    }
    var now = new Touched(version, touched.get(key));
    touched.put(key, now);
    if (ordered != null) {
      ordered.put(key, now);
    }
  }

  @Override
  void publish() {
    cache.change(() -> touched.forEach((key, now) -> cache.put(key, now.version)));
    counts.changed(created, deleted, revision());
  }

  /** Returns the keys that the batch created. It may have deleted some of them again. */
  List<ByteString> created() {
    return created;
  }

  @Override
  public Version at(ByteString key, long at) {
    if (at < base.revision()) {
      return base.at(key, at);
    }
    for (var t = touched.get(key); t != null; t = t.older) {
      if (t.version.mod() <= at) {
        return t.version.deleted() ? null : t.version;
      }
    }
    if (!key.equals(lastRead)) {
      lastFound = stored(key);
      lastRead = key;
    }
    return lastFound;
  }

  private Version stored(ByteString key) {
    var known = cache.get(key);
    if (known == null) {
      return base.at(key, base.revision());
    }
    return known.deleted() ? null : known;
  }

  @Override
  public Scan scan(ByteString from, ByteString end, long at) {
    var rows = base.scan(from, end, Math.min(at, base.revision()));
    if (at < base.revision() || touched.isEmpty()) {
      return rows;
    }
    var changed = ChangedKeys.between(ordered(), from, end);
    return changed.isEmpty()
        ? rows
        : new MergedScan(rows, List.copyOf(changed.keySet()).iterator(), key -> at(key, at));
  }

  private TreeMap<ByteString, Touched> ordered() {
    if (ordered == null) {
      ordered = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
      ordered.putAll(touched);
    }
    return ordered;
  }

  @Override
  boolean changedSince(long revision, ChangeVisitor visitor) {
    return changedSince(base, revision, visitor)
        && touched.entrySet().stream()
            .allMatch(
                key -> key.getValue().version.mod() <= revision || visitor.visit(key.getKey(), 0));
  }

  @Override
  boolean scansDirectly(long revision) {
    return revision >= base.revision();
  }

  @Override
  PinnedSource pin(long revision, int changes) {
    var stored = DatabaseSource.snapshot(database, base.meta());
    if (revision <= base.revision()) {
      return new PinnedSource(stored, revision);
    }
    int subs = revision > revision() ? changes : Integer.MAX_VALUE;
    return new PinnedSource(
        stored,
        revision,
        ordered(),
        key -> {
          for (var t = touched.get(key); t != null; t = t.older) {
            if (t.version.mod() < revision
                || (t.version.mod() == revision && t.version.sub() < subs)) {
              return t.version.deleted() ? null : t.version;
            }
          }
          return stored.at(key, revision);
        });
  }

  @Override
  public Version withValue(Version version) {
    return base.withValue(version);
  }
}
