package dev.kelvin.store.rocks;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** Tells how much of a name the keys that exist give away. Names must come in their order. */
@NullMarked
final class LivePrefixes implements AutoCloseable {
  private final Slice begin = new Slice(new byte[] {RowFormat.NOW});
  private final Slice end = new Slice(RowFormat.after(RowFormat.NOW));
  private final ReadOptions options =
      new ReadOptions().setIterateLowerBound(begin).setIterateUpperBound(end).setFillCache(false);
  private final RocksIterator rows;

  /** The rows around the last name. A gap can hold many tombstones, so it is searched only once. */
  private byte @Nullable [] before;

  private byte @Nullable [] after = new byte[0];

  LivePrefixes(RocksDB db) {
    rows = db.newIterator(options);
  }

  /** Returns the length of the longest prefix that a name shares with a key. */
  int sharedBytes(byte[] name) throws RocksDBException {
    var row = RowFormat.now(ByteString.copyFrom(name));
    if (after != null && RowFormat.isBefore(after, row)) {
      rows.seekForPrev(row);
      before = found();
      rows.seek(row);
      after = found();
    }
    return Math.max(sharedBytes(row, before), sharedBytes(row, after));
  }

  private byte @Nullable [] found() throws RocksDBException {
    rows.status();
    return rows.isValid() ? rows.key() : null;
  }

  private static int sharedBytes(byte[] row, byte @Nullable [] neighbour) {
    return neighbour == null ? 0 : DeletedRanges.commonBytes(row, neighbour) - 1;
  }

  @Override
  public void close() {
    rows.close();
    options.close();
    end.close();
    begin.close();
  }
}
