package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.CompactedChanges;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.CompactedHistory;
import dev.kelvin.store.rocks.DeletedRanges;
import dev.kelvin.store.rocks.GarbageCollector;
import dev.kelvin.store.rocks.RowFormat;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One step of a scan for {@link CompactedChanges}. A compaction leaves each key's last version in
 * the history, so only deleted keys leave no trace. {@link DeletedRanges} knows of those.
 *
 * <p>Each step has another state of the store. What is removed between two steps is found in the
 * later one: as a deleted range, or as the version that replaced it.
 */
@NullMarked
public final class CompactedScan {
  /** With more events, the last revision counts as lost. A transaction has as many. */
  private static final int MAX_KEPT_EVENTS = 128;

  private static final int MAX_KEPT_BYTES = 2 << 20;

  private final DatabaseSource source;
  private final CompactedChanges.Keys keys;
  private final boolean single;
  private final @Nullable ByteString end;
  private final long before;
  private final List<Integer> keptSubs;
  private long lostRevision;
  private long keptRevision;
  private long scannedBytes;

  public CompactedScan(DatabaseSource source, CompactedChanges soFar) {
    this.source = source;
    keys = soFar.keys();
    single = keys.end() != null && keys.end().isEmpty();
    end = single ? keys.from().concat(ByteString.copyFrom(new byte[1])) : keys.end();
    before = soFar.before() == 0 ? source.firstWatchable() : soFar.before();
    keptSubs = new ArrayList<>(soFar.keptSubs());
    lostRevision = soFar.lostRevision();
    keptRevision = soFar.keptRevision();
  }

  /** Goes on at a position, for about so many bytes of keys. */
  public CompactedChanges step(ByteString position, long maxBytes) {
    var next = scanHistory(position, maxBytes);
    var kept = next == null ? loadKept() : List.<Change>of();
    var history = CompactedHistory.decode(source.get(CompactedHistory.ROW)).ifAt(source.compact());
    long firstKnown =
        Math.max(
            history.firstRevision(),
            GarbageCollector.firstKnownDeletion(source.get(GarbageCollector.ROW)));
    lost(Math.max(firstKnown - 1, lastDeletion()));
    return new CompactedChanges(
        keys, before, lostRevision, keptRevision, keptSubs, kept, history.skips(), next);
  }

  private void lost(long revision) {
    lostRevision = Math.max(lostRevision, revision);
  }

  private long lastDeletion() {
    long revision;
    try (var rows = new RowIterator(source, RowFormat.after(RowFormat.DELETED), true)) {
      revision = DeletedRanges.lastDeletion(rows.iterator, keys.from(), end);
      RowIterator.check(rows.iterator);
    }
    // A merged range can hide that a key has lived through the deletions of its neighbours.
    var version = single ? source.at(keys.from(), before - 1) : null;
    return version == null ? revision : Math.min(revision, version.create() - 1);
  }

  private @Nullable ByteString scanHistory(ByteString position, long maxBytes) {
    var bound = end == null ? RowFormat.after(RowFormat.HISTORY) : RowFormat.historyPrefix(end);
    try (var rows = new RowIterator(source, bound, false)) {
      var iterator = rows.iterator;
      iterator.seek(
          position.isEmpty() ? RowFormat.historyPrefix(keys.from()) : position.toByteArray());
      for (; iterator.isValid(); iterator.next()) {
        var row = rows.rowKey();
        if (scannedBytes >= maxBytes) {
          return ByteString.copyFrom(row);
        }
        scannedBytes += row.length;
        long mod = RowFormat.historyMod(row);
        if ((mod < before && mod >= keptRevision) || mod == source.compact()) {
          visit(RowFormat.historyVersion(row, rows.rowValue()));
        }
      }
      RowIterator.check(iterator);
      return null;
    }
  }

  private void visit(Version version) {
    if (keys.puts() && version.mod() == source.compact()) {
      // The version that this one replaced may be gone.
      lost(event(version.mod(), version.sub()).previousMod());
    }
    if (version.mod() >= before
        || version.mod() < keptRevision
        || !(keys.puts() || version.deleted())) {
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

  private List<Change> loadKept() {
    var kept = new ArrayList<Change>();
    long maxBytes = scannedBytes + MAX_KEPT_BYTES;
    for (int sub : keptSubs.stream().sorted().toList()) {
      // A compaction during the scan may have removed some events of the revision.
      if (scannedBytes > maxBytes || source.firstWatchable() != before) {
        lost(keptRevision);
        return List.of();
      }
      kept.add(event(keptRevision, sub));
    }
    return List.copyOf(kept);
  }

  private Change event(long mod, int sub) {
    var row = source.eventRow(mod, sub);
    scannedBytes += row.length;
    return RowFormat.change(RowFormat.event(RowFormat.event(mod, sub), row));
  }
}
