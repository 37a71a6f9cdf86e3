package dev.kelvin.store;

import dev.kelvin.raft.SnapshotMeta;
import java.nio.file.Path;
import org.rocksdb.Checkpoint;
import org.rocksdb.Env;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Makes and reads checkpoints: copies of the database that share its table files. */
final class Checkpoints {
  private Checkpoints() {}

  static void create(Database database, String path) {
    try (var checkpoint = Checkpoint.create(database.db())) {
      checkpoint.createCheckpoint(path);
    } catch (RocksDBException e) {
      throw Database.failure(e);
    }
  }

  static SnapshotMeta meta(Env env, String path) {
    try (var options = new Options().setEnv(env);
        var db = RocksDB.openReadOnly(options, path)) {
      return meta(Meta.decode(db.get(Meta.ROW)));
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }

  static SnapshotMeta meta(Meta meta) {
    return new SnapshotMeta(
        meta.applied().index(), meta.applied().term(), meta.cluster().membership());
  }

  /**
   * Verifies all blocks of a table file. {@link #meta(Env, String)} has read the others.
   *
   * @param original directory of the database. Errors name it, because the checkpoint is deleted.
   */
  static void verify(Path file, String original) {
    if (!file.toString().endsWith(".sst")) {
      return;
    }
    try (var options = new Options();
        var reader = new SstFileReader(options)) {
      reader.open(file.toString());
      reader.verifyChecksum();
    } catch (RocksDBException e) {
      var text = e.getMessage().replace(file.getParent().toString(), original);
      throw new StoreException(new RocksDBException(text, e.getStatus()));
    }
  }
}
