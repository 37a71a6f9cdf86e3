package dev.kelvin.store.rocks;

import dev.kelvin.store.model.StoreMeter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Removes the rows that a compaction has made unreachable, in small pieces. It reads only the
 * events between the previous compaction and this one, because each event names the version that it
 * replaced. A tombstone also removes itself. But a tombstone at the compacted revision itself stays
 * until the next compaction, because a watch can still start from that revision.
 *
 * <p>The progress is in a row of its own, which is written together with the removals. The applying
 * thread never writes the rows that are changed here. Only one thread at a time may call {@link
 * #piece}.
 */
public final class GarbageCollector {
  public static final byte[] ROW = RowFormat.meta("physical");

  private static final int ROW_BYTES = 36;

  /** A piece ends when its removals have this size. Each removal contains the whole key. */
  private static final int PIECE_BYTES = 1 << 20;

  /** While a piece reads, the files that merges have replaced stay on the disk. */
  private static final int PIECE_READ_BYTES = 4 << 20;

  private final Database database;
  private final int events;
  private final StoreMeter meter;

  /** Buffer for the beginning of an event. Most keys fit into it. */
  private final byte[] start = new byte[RowFormat.EVENT_HEADER + 256];

  /** Revision of the last compaction whose rows are all removed. */
  private volatile long done;

  /**
   * Revision of the compaction whose rows are being removed; equals {@link #done} if there is none.
   */
  private long target;

  private long nextMod;
  private int nextSub;

  /** The {@link DeletedRanges} have all removed tombstones from this revision on. */
  private final long firstKnownDeletion;

  private final long deletedRangeBytes;

  /** Null until a piece needs them. */
  private DeletedRanges deleted;

  /**
   * @param events maximum number of events that one piece reads
   * @param deletedRangeBytes heap for the {@link DeletedRanges}
   */
  public GarbageCollector(Database database, int events, long deletedRangeBytes, StoreMeter meter) {
    this.deletedRangeBytes = deletedRangeBytes;
    this.database = database;
    this.events = events;
    this.meter = meter;
    var row = database.get(ROW);
    firstKnownDeletion = firstKnownDeletion(row);
    if (row != null) {
      var bytes = ByteBuffer.wrap(row);
      done = bytes.getLong();
      target = bytes.getLong();
      nextMod = bytes.getLong();
      nextSub = bytes.getInt();
    }
  }

  /** Returns the revision up to which everything is removed, according to the {@link #ROW}. */
  public static long done(byte[] row) {
    return row == null ? 0 : ByteBuffer.wrap(row).getLong();
  }

  /** Returns the revision after which no event is removed yet, according to the {@link #ROW}. */
  public static long begun(byte[] row) {
    return row == null ? 0 : ByteBuffer.wrap(row).getLong(Long.BYTES);
  }

  /**
   * Returns the revision from which the {@link DeletedRanges} are complete, according to the {@link
   * #ROW}. Releases that keep no such ranges write a shorter row.
   */
  public static long firstKnownDeletion(byte[] row) {
    return row == null || row.length < ROW_BYTES
        ? begun(row)
        : ByteBuffer.wrap(row).getLong(ROW_BYTES - Long.BYTES);
  }

  public long done() {
    return done;
  }

  /**
   * Removes one piece of what a compaction made unreachable. Readers must already see this
   * compaction.
   */
  public void piece(long compact) {
    if (target == done) {
      target = compact;
      nextMod = done;
      nextSub = 0;
    }
    boolean finished = false;
    long mod = nextMod;
    int sub = nextSub;
    int removed = 0;
    var batch = new RowBatch(database.events());
    var ranges = deleted;
    // If the write fails, they are ahead of their rows.
    deleted = null;
    try (var end = new Slice(RowFormat.event(target + 1, 0));
        var options = new ReadOptions().setIterateUpperBound(end).setFillCache(false);
        var iterator = database.db().newIterator(database.events(), options)) {
      if (ranges == null) {
        ranges = new DeletedRanges(database.db(), deletedRangeBytes);
      }
      iterator.seek(RowFormat.event(nextMod, nextSub));
      for (int i = 0;
          i < events
              && batch.size() < PIECE_BYTES
              && batch.deletedEventBytes() < PIECE_READ_BYTES
              && iterator.isValid();
          i++, iterator.next()) {
        var row = iterator.key();
        removed += remove(batch, ranges, RowFormat.event(row, head(iterator)), options);
        mod = RowFormat.eventMod(row);
        sub = RowFormat.eventSub(row) + 1;
      }
      iterator.status();
      finished = !iterator.isValid();
      removeTimes(batch, finished ? target : mod);
      removeAuthors(batch, finished ? target : mod);
      ranges.writeTo(batch);
      long reached = finished ? target : done;
      batch.put(
          ROW,
          ByteBuffer.allocate(ROW_BYTES)
              .putLong(reached)
              .putLong(target)
              .putLong(mod)
              .putInt(sub)
              .putLong(firstKnownDeletion)
              .array());
      database.write(batch);
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
    // The progress changes only after the write. If the disk was full, the next call repeats this
    // piece.
    deleted = ranges;
    nextMod = mod;
    nextSub = sub;
    meter.removedPiece(removed, finished);
    if (finished) {
      done = target;
    }
  }

  /**
   * Cuts the names in the {@link DeletedRanges} down to one byte more than they share with a key
   * that exists.
   */
  public void shortenNames() {
    deleted = null;
    try (var live = new LivePrefixes(database.db())) {
      var ranges = new DeletedRanges(database.db(), deletedRangeBytes);
      ranges.shorten(live);
      var batch = new RowBatch(database.events());
      ranges.writeTo(batch);
      database.write(batch);
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }

  private void removeTimes(RowBatch batch, long beforeRevision) throws RocksDBException {
    try (var end = new Slice(RowFormat.numbered(RowFormat.TIME, beforeRevision));
        var options = new ReadOptions().setIterateUpperBound(end).setFillCache(false);
        var times = database.db().newIterator(options)) {
      for (times.seek(RowFormat.numbered(RowFormat.TIME, nextMod)); times.isValid(); times.next()) {
        batch.delete(times.key());
      }
      times.status();
    }
  }

  /** The last row up to the revision stays, because it names the author of those after it, too. */
  private void removeAuthors(RowBatch batch, long revision) throws RocksDBException {
    try (var begin = new Slice(RowFormat.numbered(RowFormat.AUTHOR, 0));
        var options = new ReadOptions().setIterateLowerBound(begin).setFillCache(false);
        var authors = database.db().newIterator(options)) {
      // The walk ends at the row that the last piece has left, before the rows that it removed.
      var left = RowFormat.numbered(RowFormat.AUTHOR, nextMod);
      authors.seekForPrev(RowFormat.numbered(RowFormat.AUTHOR, revision));
      while (authors.isValid() && RowFormat.isBefore(left, authors.key())) {
        authors.prev();
        if (authors.isValid()) {
          batch.delete(authors.key());
        }
      }
      authors.status();
    }
  }

  /** Returns the row of an event without the value, which can be long. */
  private byte[] head(RocksIterator iterator) {
    int length = iterator.value(start);
    var head = Arrays.copyOf(start, length - RowFormat.eventPayloadSize(start, length));
    if (head.length > start.length) {
      iterator.value(head);
    }
    return head;
  }

  /** Returns the number of versions that are removed. */
  private int remove(
      RowBatch batch, DeletedRanges ranges, RowFormat.Event event, ReadOptions options)
      throws RocksDBException {
    int removed = 0;
    var prefix = RowFormat.historyPrefix(event.key());
    var version = event.version();
    // The previous compaction has removed what the events at its own revision replaced.
    if (event.previousMod() != 0 && version.mod() > done) {
      removed++;
      batch.delete(RowFormat.history(prefix, event.previousMod(), event.previousSub()));
      var previous = RowFormat.event(event.previousMod(), event.previousSub());
      int length = database.db().get(database.events(), options, previous, start);
      batch.deleteEvent(previous, Math.max(0, length));
    }
    if (version.deleted() && version.mod() < target) {
      removed++;
      ranges.add(event.key(), version.mod());
      batch.delete(RowFormat.history(prefix, version.mod(), version.sub()));
      batch.deleteEvent(
          RowFormat.event(version.mod(), version.sub()),
          RowFormat.EVENT_HEADER + event.key().size());
    }
    return removed;
  }
}
