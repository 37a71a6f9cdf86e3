package dev.kelvin.store;

import com.google.protobuf.ByteString;
import java.util.Arrays;

/**
 * Scans the keys that exist at an old revision. After {@link DatabaseSource#countedKeys} keys it
 * changes the method: it scans the newest versions and undoes the changes since that revision,
 * unless there are too many.
 */
final class PastScan implements Source.Scan {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final DatabaseSource source;
  private final ByteString end;
  private final long revision;
  private Source.Scan rows;
  private int seeks;

  /**
   * @param all whether to return keys that do not exist at the revision, too
   */
  PastScan(DatabaseSource source, ByteString from, ByteString end, long revision, boolean all) {
    this.source = source;
    this.end = end;
    this.revision = revision;
    rows =
        new HistoryScan(
            source,
            bare(RowFormat.historyPrefix(from)),
            end == null ? RowFormat.after(RowFormat.HISTORY) : bare(RowFormat.historyPrefix(end)),
            revision,
            all);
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
    if (seeks == source.countedKeys(revision)) {
      var changed = source.changed(revision);
      if (changed != null) {
        var from = rows.key().concat(ZERO);
        rows.close();
        var keys = changed.between(from, end);
        rows =
            new MergedScan(
                source.now(from, end), keys.keySet().iterator(), key -> before(key, keys.get(key)));
      }
    }
    seeks++;
    return rows.next();
  }

  private Version before(ByteString key, ChangedKeys.Before before) {
    if (before.mod() == 0) {
      return null;
    }
    var row = RowFormat.history(RowFormat.historyPrefix(key), before.mod(), before.sub());
    return RowFormat.historyVersion(row, source.get(row));
  }

  @Override
  public boolean exists() {
    return rows.exists();
  }

  @Override
  public ByteString key() {
    return rows.key();
  }

  @Override
  public Version version() {
    return rows.version();
  }

  @Override
  public void close() {
    rows.close();
  }
}
