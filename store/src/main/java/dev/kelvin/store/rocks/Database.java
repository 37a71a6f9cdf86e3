package dev.kelvin.store.rocks;

import com.google.protobuf.ByteString;
import dev.kelvin.memory.ThreadCounts;
import dev.kelvin.store.model.NoSpaceException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.ConcurrentTaskLimiter;
import org.rocksdb.ConcurrentTaskLimiterImpl;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteBufferManager;
import org.rocksdb.WriteOptions;

/**
 * An open RocksDB database with all native objects that belong to it. The process crashes if a
 * native object is used after it was closed. Therefore all uses are counted, and {@link #retire}
 * waits for the last one to end.
 */
public class Database {
  private static final long RETIRED = 1L << 62;
  private static final long LOG_BYTES = 4 << 20;
  private static final long MANIFEST_BYTES = 16 << 20;

  /** By how much a larger manifest may exceed what it needs. It is RocksDB's default. */
  private static final int MANIFEST_GROWTH_PERCENT = 500;

  /** Version of RocksDB's table files. It is the highest that Kelvin's first release can read. */
  private static final int TABLE_FORMAT = 7;

  /**
   * How many merges of events can run at once. RocksDB begins one at most, and a defragmentation
   * another one if there is a thread for it. One of the threads is for flushes.
   */
  private static final int EVENT_MERGES = Math.min(2, ThreadCounts.PROCESS.storeJobs() - 1);

  private static final byte[] EVENTS = "events".getBytes(StandardCharsets.US_ASCII);

  static {
    RocksDB.loadLibrary();
  }

  private final String path;
  private final Cache cache;
  private final WriteBufferManager memtables;
  private final BloomFilter bloom;
  private final TablePropertiesCollectorFactory tombstones;
  private final DBOptions options;
  private final ColumnFamilyOptions rowOptions;
  private final ColumnFamilyOptions eventOptions;
  private final long usualEventMergeBytes;
  private final ConcurrentTaskLimiter eventMerges = new ConcurrentTaskLimiterImpl("events", 1);
  private final KeptEvents kept = new KeptEvents();
  private final LongKeys longKeys = new LongKeys();
  private final WriteOptions noWal = new WriteOptions().setDisableWAL(true);
  private final List<ColumnFamilyHandle> families = new ArrayList<>();
  private final SpaceReclaimer reclaim;
  private final FlushGate flushes = new FlushGate();
  private final RocksDB db;

  private final ReentrantLock writing = new ReentrantLock();
  private final AtomicLong uses = new AtomicLong();
  private final CountDownLatch unused = new CountDownLatch(1);

  private volatile boolean flushDue;
  private volatile long largestEventMergeBytes;

  protected Database(Env env, String path, StoreConfig config, boolean create)
      throws RocksDBException {
    this.path = path;
    cache = new LRUCache(config.cacheBytes() + config.memtableBytes());
    memtables = new WriteBufferManager(config.memtableBytes(), cache);
    bloom = new BloomFilter(10);
    // RocksDB soon compacts files that consist mostly of tombstones, because scans have to skip
    // these.
    tombstones =
        TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(4096, 2048, 0.5);
    usualEventMergeBytes = 4 * config.memtableBytes();
    reclaim = new SpaceReclaimer(usualEventMergeBytes);
    options =
        new DBOptions()
            .setEnv(env)
            .setCreateIfMissing(create)
            .setCreateMissingColumnFamilies(create)
            // RocksDB's write-ahead log is off. So the column families are consistent after a crash
            // only if they are flushed together.
            .setAtomicFlush(true)
            .setWriteBufferManager(memtables)
            .setRateLimiter(reclaim.rate())
            // A sync of the Raft log would otherwise wait behind a whole table file.
            .setBytesPerSync(1 << 20)
            .setStrictBytesPerSync(true)
            // Space that is reserved beyond the end of a file would be missing in the node's count.
            .setAllowFAllocate(false)

            // Almost all writes come from the applying thread, so concurrent writes would gain
            // nothing.
            .setAllowConcurrentMemtableWrite(false)
            .setMaxBackgroundJobs(ThreadCounts.PROCESS.storeJobs())
            .setMaxOpenFiles(512)
            // By default, RocksDB's info log grows without limit, and its manifest up to 1 GiB.
            .setKeepLogFileNum(2)
            .setMaxLogFileSize(LOG_BYTES)
            .setMaxManifestFileSize(MANIFEST_BYTES)
            .setStatsDumpPeriodSec(0)
            .setStatsPersistPeriodSec(0)
            .setAvoidFlushDuringShutdown(!config.automatic());
    rowOptions =
        family(config, List.of(tombstones))
            // Each flushed file spans all keys. Leveled compaction would rewrite most of the next
            // level after each flush. Universal compaction writes half as much.
            .setCompactionStyle(CompactionStyle.UNIVERSAL)
            .setLevel0FileNumCompactionTrigger(8)
            // New data are soon rewritten by a compaction. Only data in the last level stay long
            // enough to be worth compressing.
            .setCompressionType(CompressionType.NO_COMPRESSION)
            .setBottommostCompressionType(CompressionType.LZ4_COMPRESSION);
    // Events have the values. Leveled compaction merges a few files at a time, so it needs no room
    // for a second copy. Events are written in the order of their keys, so most files are only
    // moved, if all levels compress alike.
    // Their tombstones are spread over all files. To merge them early would rewrite the whole store
    // after each compaction.
    eventOptions =
        family(config, List.of())
            .setCompactionStyle(CompactionStyle.LEVEL)
            .setTargetFileSizeBase(usualEventMergeBytes / 8)
            .setMaxBytesForLevelBase(usualEventMergeBytes / 2)
            .setMaxCompactionBytes(usualEventMergeBytes)
            .setCompactionThreadLimiter(eventMerges)
            .setCompressionType(CompressionType.LZ4_COMPRESSION);
    try {
      db = RocksDB.open(options, path, families(rowOptions, eventOptions), families);
    } catch (RocksDBException e) {
      closeCompanions();
      throw e;
    }
  }

  /**
   * Options of one column family. They are copied from {@link Options}, which has setters that
   * {@link ColumnFamilyOptions} lacks.
   */
  private ColumnFamilyOptions family(
      StoreConfig config, List<TablePropertiesCollectorFactory> collectors) {
    var table =
        new BlockBasedTableConfig()
            // RocksDB's default rises with its releases, and older releases cannot read newer
            // files.
            .setFormatVersion(TABLE_FORMAT)
            .setBlockCache(cache)
            // Index and filter blocks are in the block cache, so its limit includes them. They are
            // partitioned: if the cache is too small, a large file's whole index or filter would be
            // read again for every key.
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            .setPartitionFilters(true)
            .setPinTopLevelIndexAndFilter(true)
            .setPinL0FilterAndIndexBlocksInCache(true)
            .setFilterPolicy(bloom)
            .setWholeKeyFiltering(true)
            .setBlockSize(4 << 10);
    try (var family = new Options()) {
      family
          .setWriteBufferSize(
              config.automatic()
                  ? Math.max(1 << 20, config.memtableBytes() / 2)
                  : config.memtableBytes())
          .setMaxWriteBufferNumber(4)
          .setDisableAutoCompactions(!config.automatic())
          .setTableFormatConfig(table);
      family.setTablePropertiesCollectorFactory(collectors);
      return new ColumnFamilyOptions(family);
    }
  }

  public static Database open(Env env, String path, StoreConfig config, boolean create)
      throws RocksDBException {
    return new Database(env, path, config, create);
  }

  public static List<ColumnFamilyDescriptor> families(
      ColumnFamilyOptions rows, ColumnFamilyOptions events) {
    return List.of(
        new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, rows),
        new ColumnFamilyDescriptor(EVENTS, events));
  }

  public String path() {
    return path;
  }

  /** May be used only between {@link #acquire} and {@link #release}. */
  public RocksDB db() {
    return db;
  }

  /** Column family of the events. All other rows are in the default one. */
  public ColumnFamilyHandle events() {
    return families.getLast();
  }

  /** Whether {@link #retire} was called. It may still be waiting for uses to end. */
  public boolean retired() {
    return uses.get() >= RETIRED;
  }

  /**
   * Begins a use, which must end with {@link #release}. Returns false if the database is retired.
   */
  public boolean acquire() {
    while (true) {
      long now = uses.get();
      if (now >= RETIRED) {
        return false;
      }
      if (uses.compareAndSet(now, now + 1)) {
        return true;
      }
    }
  }

  public void release() {
    if (uses.decrementAndGet() == RETIRED) {
      unused.countDown();
    }
  }

  /**
   * Converts the exception of a failed write. A full disk has its own exception, because the caller
   * can wait for space and try again.
   */
  public static RuntimeException failure(RocksDBException e) {
    var status = e.getStatus();
    return status != null && status.getSubCode() == Status.SubCode.NoSpace
        ? new NoSpaceException(e)
        : new StoreException(e);
  }

  /** Whether a read has ended at a limit that its options set. */
  public static boolean isIncomplete(RocksDBException e) {
    return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete;
  }

  /**
   * @throws NoSpaceException if a background flush found the disk full and RocksDB has not
   *     recovered from this yet. Nothing is written then.
   */
  public void write(RowBatch rows) {
    writing.lock();
    try {
      rows.writeTo(db, noWal);
      kept.count(rows);
      longKeys.count(rows);
    } catch (RocksDBException e) {
      throw failure(e);
    } finally {
      writing.unlock();
    }
  }

  /** A new value for a row that another thread can write, too. */
  public record Replacement(ByteString row, ByteString expected, ByteString value) {}

  /**
   * Writes the rows that still have their expected values. Other writes wait meanwhile, so a row
   * that is not in memory is left as it is.
   */
  public void replace(List<Replacement> replacements) {
    var rows = new RowBatch(events());
    writing.lock();
    try (var memory = new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER)) {
      for (var each : replacements) {
        var row = each.row().toByteArray();
        if (Arrays.equals(inMemory(memory, row), each.expected().toByteArray())) {
          rows.put(row, each.value().toByteArray());
        }
      }
      write(rows);
    } finally {
      writing.unlock();
    }
  }

  private byte[] inMemory(ReadOptions memory, byte[] row) {
    try {
      return db.get(memory, row);
    } catch (RocksDBException e) {
      if (isIncomplete(e)) {
        return null;
      }
      throw new StoreException(e);
    }
  }

  public byte[] get(byte[] row) {
    try {
      return db.get(row);
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }

  /** Returns the state row that a crash would leave. */
  public Meta durableMeta() {
    try (var disk = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER)) {
      return Meta.decode(db.get(disk, Meta.ROW));
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }

  /** Asks the store's housekeeping to {@link #flush}. */
  public void requestFlush() {
    flushDue = true;
  }

  public boolean flushDue() {
    return flushDue;
  }

  public void flush() {
    flushDue = false;
    try (var wait = new FlushOptions().setWaitForFlush(true)) {
      flushes.pass(() -> db.flush(wait, families));
    }
  }

  public LongKeys longKeys() {
    return longKeys;
  }

  public FlushGate flushes() {
    return flushes;
  }

  /**
   * Like {@link SpaceReclaimer#run}, but ends early if the database is retired.
   *
   * @return false if it ended early
   */
  public boolean reclaim(boolean paced) {
    // Some removals are still in memory. No space can be freed before they are on the disk.
    flush();
    return reclaim.run(db, families, paced);
  }

  /** Begins a new manifest. The old one has the first and the last key of each deleted file. */
  public void renewManifest() {
    try {
      limitManifest(0, 0);
      try {
        // RocksDB looks at the limit when it notes the next file.
        var rows = new RowBatch(events());
        rows.delete(RowFormat.meta("none"));
        write(rows);
        flush();
      } finally {
        limitManifest(MANIFEST_BYTES, MANIFEST_GROWTH_PERCENT);
      }
    } catch (RocksDBException e) {
      throw failure(e);
    }
  }

  private void limitManifest(long bytes, int growthPercent) throws RocksDBException {
    try {
      db.setDBOptions(
          RocksInternals.mutableOptions(
              Map.of(
                  "max_manifest_file_size", bytes, "max_manifest_space_amp_pct", growthPercent)));
    } catch (RocksDBException e) {
      // The options apply even if the disk has no room for the file that lists them.
      if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.IOError) {
        throw e;
      }
    }
  }

  public StoreSizes sizes() {
    try {
      var rows = families.getFirst();
      long rowMemory = db.getLongProperty(rows, "rocksdb.cur-size-all-mem-tables");
      long rowBytes = rowMemory + db.getLongProperty(rows, "rocksdb.live-sst-files-size");
      long eventMemory = db.getLongProperty(events(), "rocksdb.cur-size-all-mem-tables");
      long eventBytes = eventMemory + db.getLongProperty(events(), "rocksdb.live-sst-files-size");
      long keptEvents = Math.min(eventBytes, kept.fileBytes());
      long eventMergeBytes = EVENT_MERGES * Math.max(usualEventMergeBytes, largestEventMergeBytes);
      // Removed rows count until they are merged away. RocksDB's estimate of live data would skip
      // files that overlap, as all files of rows do.
      return new StoreSizes(
          rowBytes + eventBytes,
          rowBytes + keptEvents,
          rowBytes + Math.min(keptEvents, eventMergeBytes),
          rowBytes,
          rowMemory + eventMemory);
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }

  /** The bytes that events take in files, for each of their own. */
  public double compression() {
    return kept.compression();
  }

  /** Makes {@link #sizes} more exact. Can read from the disk. */
  public void measure() {
    try {
      largestEventMergeBytes = EventMerges.largestBytes(db.getColumnFamilyMetaData(events()));
      kept.measure(db, events());
    } catch (RocksDBException e) {
      // Until the next try, removed events can count as kept. The scrubber finds a damaged file.
    }
  }

  /** Refuses new uses, waits until the current ones have ended, and closes the database. */
  public void retire() {
    long users = uses.getAndAdd(RETIRED);
    reclaim.cancel();
    if (users != 0) {
      boolean interrupted = false;
      while (true) {
        try {
          unused.await();
          break;
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    close();
  }

  /** Called once, when nobody uses the database any more. */
  protected void close() {
    families.forEach(ColumnFamilyHandle::close);
    db.close();
    closeCompanions();
  }

  private void closeCompanions() {
    noWal.close();
    options.close();
    rowOptions.close();
    eventOptions.close();
    eventMerges.close();
    tombstones.close();
    bloom.close();
    memtables.close();
    reclaim.close();
    cache.close();
  }
}
