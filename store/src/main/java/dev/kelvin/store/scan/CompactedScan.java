package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.CompactedChanges;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.CompactedHistory;
import dev.kelvin.store.rocks.DeletedRanges;
import dev.kelvin.store.rocks.GarbageCollector;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * One step of a scan for {@link CompactedChanges}. A compaction leaves each key's last version in
 * the history, so only deleted keys leave no trace. {@link DeletedRanges} knows of those.
 *
 * <p>Each step has another state of the store, and further compactions can come in between. What
 * they remove is found later: as the version that replaced it, or as a deleted range. That is why
 * the scan reads the history first, and the deleted ranges last.
 */
@NullMarked
public final class CompactedScan {
  /** With more events, the last revision counts as lost. A transaction has as many. */
  private static final int MAX_KEPT_EVENTS = 128;

  private static final int MAX_KEPT_BYTES = 2 << 20;

  private final DatabaseSource source;
  private final CompactedChanges.Keys keys;
  private final @Nullable ByteString end;
  private final long before;
  private final List<Integer> keptSubs;
  private long lostRevision;
  private long putRevision;
  private long keptRevision;
  private long scannedBytes;

  public CompactedScan(DatabaseSource source, CompactedChanges soFar) {
    this.source = source;
    keys = soFar.keys();
    end = keys.isSingle() ? keys.from().concat(ByteString.copyFrom(new byte[1])) : keys.end();
    before =
        soFar.before() == 0 ? Math.max(keys.before(), source.firstWatchable()) : soFar.before();
    keptSubs = new ArrayList<>(soFar.keptSubs());
    lostRevision = soFar.lostRevision();
    putRevision = soFar.putRevision();
    keptRevision = soFar.keptRevision();
  }

  /** Goes on at a position, for about so many bytes of keys. */
  public CompactedChanges step(ByteString position, long maxBytes) {
    var from = position.isEmpty() ? RowFormat.historyPrefix(keys.from()) : position.toByteArray();
    var next = from[0] == RowFormat.HISTORY ? scanHistory(from, maxBytes) : from;
    if (next[0] == RowFormat.DELETED) {
      next = scanDeleted(next, maxBytes);
    }
    var kept = next == null ? loadKept() : List.<Change>of();
    var history = CompactedHistory.decode(source.get(CompactedHistory.ROW)).ifAt(source.compact());
    long firstKnown =
        Math.max(
            history.firstRevision(),
            GarbageCollector.firstKnownDeletion(source.get(GarbageCollector.ROW)));
    var skips = Stream.concat(history.skips().all().stream(), source.skips().all().stream());
    return new CompactedChanges(
        keys,
        before,
        lostRevision,
        firstKnown - 1,
        putRevision,
        keptRevision,
        keptSubs,
        kept,
        new RevisionSkips(skips.distinct().toList()),
        next == null ? null : ByteString.copyFrom(next));
  }

  private void lost(long revision) {
    lostRevision = Math.max(lostRevision, revision);
  }

  /** Returns the row at which the scan goes on. */
  private byte[] scanHistory(byte[] from, long maxBytes) {
    var bound = end == null ? RowFormat.after(RowFormat.HISTORY) : RowFormat.historyPrefix(end);
    try (var rows = new RowIterator(source, bound, false)) {
      var iterator = rows.iterator;
      for (iterator.seek(from); iterator.isValid(); iterator.next()) {
        var row = rows.rowKey();
        if (scannedBytes >= maxBytes) {
          return row;
        }
        scannedBytes += row.length;
        long mod = RowFormat.historyMod(row);
        if (mod < before ? mod >= Math.min(keptRevision, putRevision) : mod <= source.compact()) {
          visit(RowFormat.historyVersion(row, rows.rowValue()));
        }
      }
      RowIterator.check(iterator);
      return DeletedRanges.firstRow(keys.from());
    }
  }

  private void visit(Version version) {
    if (version.mod() >= before) {
      if (keys.puts()) {
        // The version that this one replaced may be gone.
        lost(event(version.mod(), version.sub()).map(Change::previousMod).orElse(version.mod()));
      }
      return;
    }
    if (!version.deleted()) {
      putRevision = Math.max(putRevision, version.mod());
    }
    if (version.mod() < keptRevision || !(keys.puts() || version.deleted())) {
      return;
    }
    if (version.mod() > keptRevision) {
      keptRevision = version.mod();
      keptSubs.clear();
    }
    if (keptSubs.size() < MAX_KEPT_EVENTS) {
      keptSubs.add(version.sub());
    } else {
      lost(keptRevision);
    }
  }

  /** Returns the row at which the scan goes on; null if it is done. */
  private byte @Nullable [] scanDeleted(byte[] from, long maxBytes) {
    var version = keys.isSingle() ? source.at(keys.from(), before - 1) : null;
    if (keys.isSingle()) {
      putRevision = version == null ? 0 : version.mod();
    }
    // A merged range can hide that a key has lived through the deletions of its neighbours.
    long lastPossible = version == null ? Long.MAX_VALUE : version.create() - 1;
    var bound = end == null ? null : end.toByteArray();
    try (var rows = new RowIterator(source, RowFormat.after(RowFormat.DELETED), true)) {
      var iterator = rows.iterator;
      for (iterator.seek(from); iterator.isValid(); iterator.next()) {
        long revision = DeletedRanges.deletionAt(iterator, bound);
        if (revision < 0) {
          break;
        }
        var row = rows.rowKey();
        if (scannedBytes >= maxBytes) {
          return row;
        }
        scannedBytes += row.length;
        lost(Math.min(revision, lastPossible));
      }
      RowIterator.check(iterator);
      return null;
    }
  }

  private List<Change> loadKept() {
    var kept = new ArrayList<Change>();
    long maxBytes = scannedBytes + MAX_KEPT_BYTES;
    for (int sub : keptSubs.stream().sorted().toList()) {
      var event = event(keptRevision, sub);
      if (scannedBytes > maxBytes || event.isEmpty()) {
        lost(keptRevision);
        return List.of();
      }
      kept.add(event.get());
    }
    return List.copyOf(kept);
  }

  /** Empty if the event was removed since an earlier step. */
  private Optional<Change> event(long mod, int sub) {
    var name = RowFormat.event(mod, sub);
    try {
      var row = source.db().get(source.eventFamily(), source.options(), name);
      scannedBytes += row == null ? 0 : row.length;
      return Optional.ofNullable(row).map(found -> RowFormat.change(RowFormat.event(name, found)));
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }
}
