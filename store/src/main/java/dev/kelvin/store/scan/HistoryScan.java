package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.RowFormat;
import java.util.Arrays;
import org.rocksdb.RocksIterator;

/**
 * Scans the history for the keys that exist at an old revision. It reads all rows of a key that has
 * few versions. If a key has many, it seeks twice instead, so neither many old nor many new
 * versions slow it down.
 */
final class HistoryScan extends RowIterator implements Source.Scan {
  /**
   * Number of rows of a key that are read one by one before the scan seeks. Reading them takes
   * about as long as the seeks.
   */
  private static final int FEW = 8;

  private final DatabaseSource source;
  private final NewestVersions newest;
  private final long revision;

  /** Whether keys that do not exist at the revision are returned, too. */
  private final boolean all;

  /** The row that the iterator has reached; null at the end. */
  private byte[] row;

  private ByteString key;
  private Version version;

  private boolean incomplete;

  /**
   * @param mostSkipped as for {@link RowIterator}
   */
  HistoryScan(
      DatabaseSource source,
      NewestVersions newest,
      byte[] from,
      byte[] end,
      long revision,
      boolean all,
      long mostSkipped) {
    super(source, end, true, mostSkipped);
    this.source = source;
    this.newest = newest;
    this.revision = revision;
    this.all = all;
    iterator.seek(from);
    advance();
  }

  /**
   * The newest version of a key that is not after a revision; null if there is none or it is a
   * tombstone.
   */
  static Version newest(RocksIterator iterator, byte[] prefix, long revision) {
    iterator.seekForPrev(RowFormat.history(prefix, revision, Integer.MAX_VALUE));
    if (!iterator.isValid()) {
      check(iterator);
      return null;
    }
    var row = iterator.key();
    if (row.length != prefix.length + RowFormat.POSITION
        || !Arrays.equals(row, 0, prefix.length, prefix, 0, prefix.length)) {
      return null;
    }
    var version = RowFormat.historyVersion(row, iterator.value());
    return version.deleted() ? null : version;
  }

  private void advance() {
    row = iterator.isValid() ? rowKey() : null;
    incomplete = row == null && gaveUp();
  }

  /** Whether the scan has ended early, among rows that a compaction has removed. */
  boolean incomplete() {
    return incomplete;
  }

  @Override
  public boolean next() {
    version = null;
    while (version == null && row != null) {
      if (source.retired()) {
        throw new RangeCursor.GoneException();
      }
      var found = row;
      key = RowFormat.historyKey(found);
      var current = newest.of(key);
      boolean unchanged = current != null && current.mod() <= revision;
      version = unchanged ? current : null;
      for (int i = 0; row != null && RowFormat.sameKey(row, found); i++) {
        if (i == FEW) {
          var prefix = RowFormat.historyKeyPrefix(found);
          if (!unchanged && RowFormat.historyMod(row) <= revision) {
            version = newest(iterator, prefix, revision);
          }
          iterator.seek(RowFormat.history(prefix, Long.MAX_VALUE, Integer.MAX_VALUE));
        } else {
          if (!unchanged && RowFormat.historyMod(row) <= revision) {
            var known = RowFormat.historyVersion(row, rowValue());
            version = known.deleted() ? null : known;
          }
          iterator.next();
        }
        advance();
      }
      if (incomplete) {
        return false;
      }
      if (all) {
        return true;
      }
    }
    return version != null;
  }

  @Override
  public boolean exists() {
    return version != null;
  }

  @Override
  public ByteString key() {
    return key;
  }

  @Override
  public Version version() {
    return version;
  }
}
