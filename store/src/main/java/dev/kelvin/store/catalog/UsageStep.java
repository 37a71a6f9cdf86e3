package dev.kelvin.store.catalog;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.proto.console.UsageCursor;
import dev.kelvin.proto.console.UsageReport;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.RowIterator;
import org.jspecify.annotations.Nullable;

/** Scans the history of a folder for some milliseconds. It reads no values. */
final class UsageStep {
  /** With its row's key, a version counts as this much against {@link #STEP_BYTES}. */
  private static final int VERSION_BYTES = 200;

  private static final int STEP_BYTES = 4 << 20;

  private final DatabaseSource source;
  private final Folder folder;
  private final long firstRevision;
  private final UsageCursor cursor;
  private final UsageSums sums;
  private long bytes;

  /** It counts no version up to the first revision, which is 0 for most users. */
  UsageStep(
      DatabaseSource source,
      KeyRanges readable,
      long firstRevision,
      UsageReport before,
      UsageCursor cursor) {
    this.firstRevision = firstRevision;
    this.source = source;
    this.cursor = cursor;
    folder = new Folder(before.getPrefix(), readable);
    sums = new UsageSums(source, folder, before, cursor.getChild());
  }

  /**
   * Returns the deepest folder that has all keys of a folder, such as {@code /registry/} for all.
   */
  static ByteString commonFolder(DatabaseSource source, Folder outer) {
    var first = firstKey(source, outer, outer.prefix());
    if (first == null) {
      return outer.prefix();
    }
    var folder = outer;
    while (true) {
      var child = folder.child(Folder.name(first));
      if (!folder.isFolder(child) || firstKey(source, folder, Folder.after(child)) != null) {
        return folder.prefix();
      }
      folder = new Folder(child, folder.readable());
    }
  }

  private static @Nullable ByteString firstKey(
      DatabaseSource source, Folder folder, @Nullable ByteString from) {
    for (var span = folder.spanFrom(from); span != null; span = folder.spanFrom(span.end())) {
      try (var rows = history(source, span, 0)) {
        if (rows.iterator.isValid()) {
          return RowFormat.historyKey(rows.iterator.key());
        }
        RowIterator.check(rows.iterator);
      }
    }
    return null;
  }

  private static RowIterator history(DatabaseSource source, Folder.Span span, long fromRevision) {
    var end =
        span.end() == null
            ? RowFormat.after(RowFormat.HISTORY)
            : RowFormat.historyPrefix(span.end());
    var rows = new RowIterator(source, end, false);
    rows.iterator.seek(RowFormat.history(RowFormat.historyPrefix(span.from()), fromRevision, 0));
    return rows;
  }

  UsageReport run() {
    for (var span = folder.spanFrom(cursor.getKey());
        span != null;
        span = folder.spanFrom(span.end())) {
      var paused = scan(span, span.from().equals(cursor.getKey()) ? cursor.getRevision() : 0);
      if (paused != null) {
        return paused;
      }
    }
    return sums.finish();
  }

  /** Returns null at the end of the span. */
  private @Nullable UsageReport scan(Folder.Span span, long fromRevision) {
    // The step before has counted a key among whose versions it ended.
    var uncounted = fromRevision == 0 ? span.from() : span.from().concat(KeyPrefix.ZERO);
    try (var rows = history(source, span, fromRevision);
        var current = source.once(uncounted, span.end())) {
      var existing = current.next() ? current.key() : null;
      var key = ByteString.EMPTY;
      byte[] last = null;
      boolean begun = false;
      for (; rows.iterator.isValid(); rows.iterator.next()) {
        var row = rows.iterator.key();
        var version = RowFormat.historyVersion(row, rows.iterator.value());
        if (last == null || !RowFormat.sameKey(row, last)) {
          key = RowFormat.historyKey(row);
          if (bytes >= STEP_BYTES) {
            return sums.pause(key, 0);
          }
          begun = key.equals(existing);
          if (begun) {
            sums.begin(key);
            sums.addKey((long) key.size() + source.valueSize(current.version()));
            existing = current.next() ? current.key() : null;
          }
        } else if (bytes >= STEP_BYTES && version.mod() > RowFormat.historyMod(last)) {
          return sums.pause(key, version.mod());
        }
        // A large command has rows before its revision is the current one.
        if (version.mod() > firstRevision && version.mod() <= source.revision()) {
          if (!begun) {
            sums.begin(key);
            begun = true;
          }
          sums.addVersion(version);
        }
        bytes += VERSION_BYTES + row.length;
        last = row;
      }
      RowIterator.check(rows.iterator);
    }
    return null;
  }
}
