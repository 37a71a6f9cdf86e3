package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.RowFormat;
import java.util.Arrays;

/**
 * Scans the keys that exist at an old revision. It begins in the history. Once that has taken about
 * as long as to read the changes since the revision, it scans the newest versions and undoes these
 * changes, unless there are too many.
 */
final class PastScan implements Source.Scan {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /** Number of removed rows that RocksDB passes in the time that it takes to read a change. */
  private static final int ROWS_PER_CHANGE = 16;

  private final DatabaseSource source;
  private final ByteString from;
  private final ByteString end;
  private final long revision;
  private final boolean all;
  private Source.Scan rows;

  /** Belongs to the scan of the history. */
  private NewestVersions newest;

  /** Null before the first. */
  private ByteString key;

  /** Number of keys until the scan tries the other method. */
  private long keysLeft;

  /**
   * @param all whether to return keys that do not exist at the revision, too
   */
  PastScan(DatabaseSource source, ByteString from, ByteString end, long revision, boolean all) {
    this.source = source;
    this.from = from;
    this.end = end;
    this.revision = revision;
    this.all = all;
    keysLeft = source.countedKeys(revision);
    long behind = source.revision() - revision;
    rows = history(behind > 0 ? source.gaps().skippedRows() + ROWS_PER_CHANGE * behind : 0);
  }

  /** The lowest key that can come next. */
  private ByteString position() {
    return key == null ? from : key.concat(ZERO);
  }

  private HistoryScan history(long mostSkipped) {
    if (newest != null) {
      newest.close();
    }
    newest = new NewestVersions(source, position(), end, true);
    return new HistoryScan(
        source,
        newest,
        bare(RowFormat.historyPrefix(position())),
        end == null ? RowFormat.after(RowFormat.HISTORY) : bare(RowFormat.historyPrefix(end)),
        revision,
        all,
        mostSkipped);
  }

  /**
   * Removes the terminator of a history prefix. As a bound, the result is before all rows of the
   * key and of all keys that begin with it.
   */
  private static byte[] bare(byte[] prefix) {
    return Arrays.copyOf(prefix, prefix.length - 2);
  }

  @Override
  public boolean next() {
    if (rows instanceof HistoryScan) {
      source.scannedHistory();
      if (keysLeft-- == 0) {
        undo();
      }
    }
    boolean found = rows.next();
    if (rows instanceof HistoryScan history && history.incomplete()) {
      if (!undo()) {
        replace(history(0));
      }
      found = rows.next();
    }
    key = found ? rows.key() : key;
    return found;
  }

  /** Changes the method. Returns false if there are too many changes. */
  private boolean undo() {
    var changed = source.changed(revision);
    if (changed != null) {
      var undone = changed.between(position(), end);
      replace(
          new MergedScan(
              source.now(position(), end),
              undone.keySet().iterator(),
              each -> before(each, undone.get(each))));
    }
    return changed != null;
  }

  private void replace(Source.Scan next) {
    rows.close();
    rows = next;
  }

  private Version before(ByteString changed, ChangedKeys.Before before) {
    if (before.mod() == 0) {
      return null;
    }
    var row = RowFormat.history(RowFormat.historyPrefix(changed), before.mod(), before.sub());
    return RowFormat.historyVersion(row, source.get(row));
  }

  @Override
  public boolean exists() {
    return rows.exists();
  }

  @Override
  public ByteString key() {
    return key;
  }

  @Override
  public Version version() {
    return rows.version();
  }

  @Override
  public void close() {
    newest.close();
    rows.close();
  }
}
