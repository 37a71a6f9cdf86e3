package dev.kelvin.store.snapshot;

import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.snapshot.SnapshotHeader.FileEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;

/** Creates the headers of snapshot files. */
final class SnapshotHeaders {
  private static final long READ_AHEAD = 1 << 20;

  /** Number of rows that are counted before the next check whether the store was closed. */
  private static final int STEP = 10_000;

  private SnapshotHeaders() {}

  /**
   * Returns the header for a checkpoint. Scans its keys, but reads no values.
   *
   * @param closed whether the store was closed, which waits for this call
   * @throws IllegalStateException when the store was closed
   */
  static SnapshotHeader of(Path database, long savedAt, String writer, BooleanSupplier closed) {
    try (var options = new Options();
        var db = RocksDB.openReadOnly(options, database.toString())) {
      var meta = Meta.decode(db.get(Meta.ROW));
      return new SnapshotHeader(
          meta.format(),
          meta.cluster().id(),
          meta.revision(),
          meta.compact(),
          count(db, RowFormat.NOW, closed),
          count(db, RowFormat.LEASE, closed),
          savedAt,
          writer,
          files(database));
    } catch (RocksDBException e) {
      throw new StoreException(e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long count(RocksDB db, byte table, BooleanSupplier closed)
      throws RocksDBException {
    long count = 0;
    try (var end = new Slice(new byte[] {(byte) (table + 1)});
        var options =
            new ReadOptions()
                .setIterateUpperBound(end)
                .setFillCache(false)
                .setReadaheadSize(READ_AHEAD);
        var rows = db.newIterator(options)) {
      for (rows.seek(new byte[] {table}); rows.isValid(); rows.next()) {
        if (count % STEP == 0 && closed.getAsBoolean()) {
          throw new IllegalStateException("the store is closed");
        }
        count++;
      }
      rows.status();
    }
    return count;
  }

  private static List<FileEntry> files(Path directory) throws IOException {
    var files = new ArrayList<FileEntry>();
    try (var names = Files.newDirectoryStream(directory)) {
      for (var file : names) {
        files.add(new FileEntry(file.getFileName().toString(), Files.size(file)));
      }
    }
    files.sort((a, b) -> a.name().compareTo(b.name()));
    return files;
  }
}
