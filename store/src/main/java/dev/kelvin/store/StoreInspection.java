package dev.kelvin.store;

import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Position;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.StoreDirectory;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.snapshot.Checkpoints;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Describes a store that no process has open. The inspection changes nothing.
 *
 * @param database directory of the live database
 * @param files number of files that contain its rows
 * @param bytes size of those files
 */
public record StoreInspection(
    Path database,
    int files,
    long bytes,
    Position applied,
    long revision,
    long compactRevision,
    ClusterState cluster) {

  /** Returns the last entry that a store has applied, and reads nothing else. */
  public static Position applied(StoreDirectory directory) {
    return Files.exists(Path.of(directory.live(), "CURRENT"))
        ? Checkpoints.read(directory.env(), directory.live()).applied()
        : Position.START;
  }

  /**
   * Inspects a database and verifies the checksums of all its files.
   *
   * @throws StoreException if the database is damaged
   * @throws dev.kelvin.store.model.UnknownFormatException if a later version wrote the store
   */
  public static StoreInspection of(Path database) {
    RocksDB.loadLibrary();
    var families = new ArrayList<ColumnFamilyHandle>();
    try (var options = new DBOptions();
        var family = new ColumnFamilyOptions();
        var db =
            RocksDB.openReadOnly(
                options,
                database.toString(),
                List.of(
                    new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, family),
                    new ColumnFamilyDescriptor(
                        "events".getBytes(StandardCharsets.US_ASCII), family)),
                families)) {
      try {
        var meta = Meta.decode(db.get(Meta.ROW));
        var files = db.getLiveFilesMetaData();
        db.verifyChecksum();
        return new StoreInspection(
            database,
            files.size(),
            files.stream().mapToLong(LiveFileMetaData::size).sum(),
            meta.applied(),
            meta.revision(),
            Math.max(0, meta.compact()),
            meta.cluster());
      } finally {
        families.forEach(ColumnFamilyHandle::close);
      }
    } catch (RocksDBException e) {
      throw StoreException.opening(e);
    }
  }
}
