package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.proto.tenant.TenantRow;
import dev.kelvin.store.model.Cancellation;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.ChangesRead;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.rocks.TenantRows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/**
 * Reads the rows of a database as a {@link Source}. With a RocksDB snapshot, it shows one state and
 * can be used while entries are applied. Without a snapshot, only the applying thread may use it.
 */
public final class DatabaseSource implements Source, AutoCloseable {
  private static final int STEPS_PER_CHECK = 256;

  private final CachedDatabase database;
  private final RocksDB db;
  private final Snapshot snapshot;
  private final ReadOptions options;
  private final EventLookup events;
  private final Meta meta;
  private final boolean memoryOnly;

  /** Null if keys can be counted only by a scan. */
  private final RangeCount counts;

  /** Number of keys that this source has scanned in the history. */
  private long historyKeys;

  private int scanSteps;

  private DatabaseSource(
      CachedDatabase database, KeyCounts.View counts, Snapshot snapshot, Meta meta) {
    this(database, counts, snapshot, meta, false);
  }

  private DatabaseSource(
      CachedDatabase database,
      KeyCounts.View counts,
      Snapshot snapshot,
      Meta meta,
      boolean memoryOnly) {
    this.database = database;
    this.memoryOnly = memoryOnly;
    this.counts = counts == null ? null : new RangeCount(this, counts);
    db = database.db();
    this.snapshot = snapshot;
    options = new ReadOptions();
    if (snapshot != null) {
      options.setSnapshot(snapshot);
    }
    events = new EventLookup(database, options, snapshot != null);
    try {
      if (memoryOnly) {
        // The last iterator of a replaced file would otherwise delete it.
        options.setReadTier(ReadTier.BLOCK_CACHE_TIER).setBackgroundPurgeOnIteratorCleanup(true);
      }
      this.meta = meta == null ? database.asRead(Meta.decode(get(Meta.ROW))) : meta;
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /**
   * As {@link #snapshot(CachedDatabase)}, for a {@link BriefSource}.
   *
   * @param known is asked after the snapshot was taken; returns its state row, or null to read it
   */
  static DatabaseSource brief(CachedDatabase database, Supplier<Meta> known, boolean memoryOnly) {
    var snapshot = database.db().getSnapshot();
    var meta = known.get();
    return new DatabaseSource(
        database, null, snapshot, meta == null ? null : database.asRead(meta), memoryOnly);
  }

  /** The current state. Later writes do not change it. */
  public static DatabaseSource snapshot(CachedDatabase database) {
    return new DatabaseSource(database, null, database.db().getSnapshot(), null);
  }

  /** What {@link #latest} shows now, for any thread. Only for the thread that writes. */
  public static DatabaseSource snapshot(CachedDatabase database, Meta meta) {
    return new DatabaseSource(database, null, database.db().getSnapshot(), meta);
  }

  /**
   * Like {@link #snapshot(Database)}, but can also count the keys of a long range without a scan of
   * the whole range.
   */
  public static DatabaseSource ranges(CachedDatabase database) {
    // The counts are taken first. The changes between them and the snapshot are read from the
    // events.
    var counts = database.counts().view();
    return new DatabaseSource(database, counts, database.db().getSnapshot(), null);
  }

  /** The state after the last batch, until the next. Only for the thread that writes them. */
  public static DatabaseSource latest(CachedDatabase database, Meta meta) {
    return new DatabaseSource(database, null, null, meta);
  }

  /** Reads must use the {@link #options}, which select the state. */
  RocksDB db() {
    return db;
  }

  ColumnFamilyHandle eventFamily() {
    return database.events();
  }

  ReadOptions options() {
    return options;
  }

  /** As {@link CachedDatabase#earlyCompaction}. */
  public long earlyCompaction() {
    return database.earlyCompaction();
  }

  public Meta meta() {
    return meta;
  }

  @Override
  public long revision() {
    return meta.revision();
  }

  @Override
  public long compact() {
    return meta.compact();
  }

  @Override
  public RevisionSkips skips() {
    return meta.skips();
  }

  @Override
  public Version at(ByteString key, long revision) {
    if (indexed(revision)) {
      var row = get(RowFormat.now(key));
      return row == null ? null : inlineValues().read(row);
    }
    var prefix = RowFormat.historyPrefix(key);
    // Without the bound, RocksDB would step back over all removed rows before a missing key.
    try (var bound = new Slice(prefix);
        var bounded = new ReadOptions(options).setIterateLowerBound(bound);
        var iterator = db.newIterator(bounded)) {
      return HistoryScan.newest(iterator, prefix, revision);
    }
  }

  private boolean indexed(long revision) {
    return revision >= meta.revision() && meta.indexed();
  }

  @Override
  public Scan scan(ByteString from, ByteString end, long revision) {
    return indexed(revision) ? now(from, end) : new PastScan(this, from, end, revision, false);
  }

  @Override
  public Scan walk(ByteString from, ByteString end, long revision) {
    return indexed(revision) ? now(from, end) : new PastScan(this, from, end, revision, true);
  }

  /** Scans the keys that exist at the current revision, in order. */
  Scan now(ByteString from, ByteString end) {
    return now(from, end, true);
  }

  Scan now(ByteString from, ByteString end, boolean cached) {
    return new NowScan(
        this,
        RowFormat.now(from),
        end == null ? RowFormat.after(RowFormat.NOW) : RowFormat.now(end),
        cached);
  }

  /**
   * Like {@link #now(ByteString, ByteString)}, without an end. It does not fill the block cache, so
   * the blocks that other reads need stay there.
   */
  public Scan onceFrom(byte[] from) {
    return now(ByteString.copyFrom(from), null, false);
  }

  /** Scans the current keys of a range, if possible without filling the block cache. */
  public Scan once(ByteString from, ByteString end) {
    return meta.indexed() ? now(from, end, false) : scan(from, end, revision());
  }

  /** Returns the rows of all tenants, sorted by name. */
  public List<TenantRow> tenants() {
    return TenantRows.read(db, options);
  }

  InlineValues inlineValues() {
    return database.inlineValues();
  }

  /** Whether a read fails rather than wait for the disk, or pass very many deleted rows. */
  boolean memoryOnly() {
    return memoryOnly;
  }

  KeyGaps gaps() {
    return database.gaps();
  }

  /** Called for each key that is scanned in the history. */
  void scannedHistory() {
    historyKeys++;
  }

  /**
   * The keys that changed after a revision. Null if there are too many, if this source has no
   * snapshot, or while the rows of newest versions are behind ({@link Meta#indexed}).
   */
  ChangedKeys changed(long revision) {
    return snapshot != null && meta.indexed() ? database.past().since(revision, this) : null;
  }

  @Override
  public long count(ByteString from, ByteString end, long revision) {
    if (counts == null || !meta.indexed()) {
      return -1;
    }
    if (indexed(revision)) {
      return counts.now(from, end);
    }
    var changed = changed(revision);
    long now = changed == null ? -1 : counts.now(from, end);
    return now < 0 ? -1 : now + changed.surplus(from, end);
  }

  /**
   * For an old revision, it is a key for each revision whose changes have to be read. The keys that
   * this source has scanned in the history count towards it, because a long scan pauses often.
   */
  @Override
  public int countedKeys(long revision) {
    if (indexed(revision)) {
      return database.counts().blockKeys();
    }
    var past = database.past();
    long keys = past.unread(revision, revision()) - historyKeys;
    return Math.clamp(keys, past.historyKeys(), Integer.MAX_VALUE);
  }

  @Override
  public long known(ByteString from, ByteString end, long revision) {
    return database.past().count(from, end, revision);
  }

  @Override
  public void learn(ByteString from, ByteString end, long revision, long count) {
    database.past().learn(from, end, revision, count);
  }

  /** The applying thread, which reads without a snapshot, always completes its work. */
  @Override
  public boolean retired() {
    if (snapshot != null && scanSteps++ % STEPS_PER_CHECK == 0) {
      Cancellation.check();
    }
    return snapshot != null && database.retired();
  }

  /** Returns the key that is {@code steps} keys after the first key at or after {@code from}. */
  public byte[] keyBehind(byte[] from, int steps) {
    try (var rows = now(ByteString.copyFrom(from), null)) {
      for (int i = 0; i <= steps; i++) {
        rows.next();
      }
      return rows.key().toByteArray();
    }
  }

  @Override
  public Version withValue(Version version) {
    if (version.value() != null) {
      return version;
    }
    return version.with(RowFormat.eventPayload(events.rowOnce(version)));
  }

  @Override
  public List<Version> withValues(List<Version> versions) {
    var rows = events.rows(versions.stream().filter(v -> v.value() == null).toList()).iterator();
    var whole = new ArrayList<Version>(versions.size());
    for (var version : versions) {
      whole.add(
          version.value() == null ? version.with(RowFormat.eventPayload(rows.next())) : version);
    }
    return whole;
  }

  /** A version never changes, so it does not matter that the cache shows a later state. */
  @Override
  public Version cached(ByteString key, Version version) {
    var newest = version.value() == null ? database.versions().peek(key) : null;
    return newest != null && newest.mod() == version.mod() && newest.sub() == version.sub()
        ? newest
        : version;
  }

  /** Length of a version's value in bytes. The value itself is not loaded. */
  @Override
  public int valueSize(Version version) {
    if (version.valueBytes() >= 0) {
      return version.valueBytes();
    }
    var start = new byte[RowFormat.EVENT_HEADER];
    return RowFormat.eventPayloadSize(start, events.start(version.mod(), version.sub(), start));
  }

  /** Like {@link dev.kelvin.store.Reader#previous}, for a change that this state has. */
  public KeyValue previous(Change change) {
    if (change.previousMod() == 0 || change.revision() - 1 < meta.compact()) {
      return null;
    }
    var key = RowFormat.event(change.previousMod(), change.previousSub());
    var event = RowFormat.event(key, events.row(change.previousMod(), change.previousSub()));
    return event.version().toKeyValue(event.key());
  }

  /** Releases what reading values has kept of the database, except for the snapshot. */
  @Override
  public void pause() {
    events.close();
  }

  /**
   * Like {@link dev.kelvin.store.Reader#changes}, for this state. A visit ends at skipped
   * revisions, so that a watch among them gets no event from the visit of an earlier one.
   */
  public ChangesRead changesUpToSkip(long from, int sub, Predicate<Change> visitor) {
    long end = skips().endAfter(from);
    return changes(from, sub, end == 0 ? meta.revision() : end, visitor);
  }

  /** Visits the changes from a position on, unless it is compacted. */
  public ChangesRead changes(long from, int sub, Predicate<Change> visitor) {
    return changes(from, sub, meta.revision(), visitor);
  }

  /** Returns the first revision of which all events are here. */
  long firstWatchable() {
    // A copy can lack events of the compacted revision itself: its source had compacted further.
    return Math.max(0, meta.compact() + (Journals.isCopy(meta.journal()) ? 1 : 0));
  }

  private ChangesRead changes(long from, int sub, long last, Predicate<Change> visitor) {
    long compacted = firstWatchable();
    long through = from < compacted ? from - 1 : events(from, sub, last, visitor);
    return new ChangesRead(compacted, skips(), through, meta.revision());
  }

  /**
   * Visits events, also compacted ones. Returns the last revision whose events were all visited.
   */
  public long events(long from, int sub, Predicate<Change> visitor) {
    return events(from, sub, meta.revision(), visitor);
  }

  private long events(long from, int sub, long last, Predicate<Change> visitor) {
    // A large command is written in parts. Its events can exist before their revision is the
    // current one.
    try (var bound = new Slice(RowFormat.event(last + 1, 0));
        var bounded = new ReadOptions(options).setIterateUpperBound(bound).setFillCache(false);
        var iterator = db.newIterator(database.events(), bounded)) {
      iterator.seek(RowFormat.event(from, sub));
      for (; iterator.isValid(); iterator.next()) {
        var change = RowFormat.change(RowFormat.event(iterator.key(), iterator.value()));
        if (!visitor.test(change)) {
          return change.revision() - 1;
        }
      }
      RowIterator.check(iterator);
    }
    return last;
  }

  @Override
  public void close() {
    events.close();
    options.close();
    if (snapshot != null) {
      db.releaseSnapshot(snapshot);
    }
  }

  /** Returns null if there is no such row. */
  public byte[] get(byte[] row) {
    try {
      return db.get(options, row);
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }
}
