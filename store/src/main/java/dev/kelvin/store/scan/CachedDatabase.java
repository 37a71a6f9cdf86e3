package dev.kelvin.store.scan;

import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.store.model.Pin;
import dev.kelvin.store.rocks.Database;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.StoreConfig;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.Env;
import org.rocksdb.RocksDBException;

/** A database with what its readers keep in memory: caches and open cursors. */
@NullMarked
public final class CachedDatabase extends Database {
  private final KeyCounts counts;
  private final KeyGaps gaps;
  private final VersionCache versions;
  private final ListHistory past;
  private final MemoryPlan memory;
  private final AtomicLong earlyCompaction = new AtomicLong(-1);
  private final InlineValues inlineValues = new InlineValues(this);

  /** Each holds a RocksDB snapshot until it is closed, also while it does not use the database. */
  private final Set<Pin> cursors = ConcurrentHashMap.newKeySet();

  public CachedDatabase(Env env, String path, StoreConfig config, boolean create)
      throws RocksDBException {
    super(env, path, config, create);
    counts = new KeyCounts(config.countedKeys());
    gaps = new KeyGaps(config.skippedRows());
    past = new ListHistory(config.historyKeys());
    memory = config.memory();
    versions = new VersionCache(config.versionCacheBytes(), memory::spareBytes);
    memory.add(versions);
  }

  /** A compaction whose rows may be removed before the store has applied it; -1 for none. */
  public long earlyCompaction() {
    return earlyCompaction.get();
  }

  public void compactEarly(long revision) {
    earlyCompaction.accumulateAndGet(revision, Math::max);
  }

  /** Returns a state as its readers see it: with the {@link #earlyCompaction}. */
  public Meta asRead(Meta meta) {
    // Until a large revision is indexed, the versions before it are needed.
    long early = Math.min(earlyCompaction(), meta.revision() - (meta.indexed() ? 0 : 1));
    return early > meta.compact() ? meta.withRevisions(meta.revision(), early) : meta;
  }

  public KeyCounts counts() {
    return counts;
  }

  public KeyGaps gaps() {
    return gaps;
  }

  public VersionCache versions() {
    return versions;
  }

  public InlineValues inlineValues() {
    return inlineValues;
  }

  ListHistory past() {
    return past;
  }

  /** Has a cursor closed before the database. Must be called within a use. */
  public void add(Pin cursor) {
    cursors.add(cursor);
  }

  public void remove(Pin cursor) {
    cursors.remove(cursor);
  }

  @Override
  protected void close() {
    cursors.forEach(Pin::close);
    memory.remove(versions);
    super.close();
  }
}
