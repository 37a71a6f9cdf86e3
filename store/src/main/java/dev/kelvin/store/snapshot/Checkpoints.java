package dev.kelvin.store.snapshot;

import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.raft.SnapshotMeta;
import dev.kelvin.store.apply.OpenStore;
import dev.kelvin.store.model.StateMachine.BadSnapshotException;
import dev.kelvin.store.model.StateMachine.Snapshot;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.store.rocks.Database;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.rocks.StoreDirectory;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.DatabaseSource;
import java.nio.file.Path;
import java.util.function.Function;
import org.rocksdb.Checkpoint;
import org.rocksdb.Env;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Makes and reads checkpoints: copies of the database that share its table files. */
public final class Checkpoints {
  private static final int OPEN_FILES = 20;

  /** Only a flush that begins by itself in the same moment spoils a try. */
  private static final int TRIES = 20;

  /** A checkpoint, and what the live database says of the same state. */
  public record Checked(Snapshot snapshot, HistoryStatus status) {}

  private Checkpoints() {}

  /**
   * Makes a checkpoint of a state that the store has during this call.
   *
   * @param witness reads that state in the live database
   */
  public static Checked create(
      OpenStore live, StoreDirectory directory, Function<DatabaseSource, HistoryStatus> witness) {
    for (int i = 0; i < TRIES; i++) {
      var path = directory.fresh();
      try (var same =
          live.copy(() -> create(live.database(), directory.env(), path)).orElse(null)) {
        if (same != null) {
          return new Checked(new Snapshot(meta(same.meta()), path), witness.apply(same));
        }
      } catch (RuntimeException e) {
        directory.discard(path);
        throw e;
      }
      directory.discard(path);
    }
    throw new IllegalStateException("no checkpoint has the state of the store");
  }

  private static Meta create(Database database, Env env, String path) {
    try (var checkpoint = Checkpoint.create(database.db())) {
      database.flushes().pass(() -> checkpoint.createCheckpoint(path));
    }
    return read(env, path);
  }

  /** Reads the state of a database, and changes none of its files. */
  public static Meta read(Env env, String path) {
    RocksDB.loadLibrary();
    // Without a limit, RocksDB opens all table files at once.
    try (var options = new Options().setEnv(env).setMaxOpenFiles(OPEN_FILES);
        var db = RocksDB.openReadOnly(options, path)) {
      return Meta.decode(db.get(Meta.ROW));
    } catch (RocksDBException e) {
      throw StoreException.opening(e);
    }
  }

  /**
   * Opens a checkpoint that another node has sent.
   *
   * @throws BadSnapshotException if it cannot be opened, or is not what was announced
   */
  public static OpenStore open(Env env, Snapshot snapshot, StoreConfig config, StoreMeter meter) {
    OpenStore opened;
    try {
      opened =
          new OpenStore(new CachedDatabase(env, snapshot.path(), config, false), config, meter);
    } catch (RocksDBException | RuntimeException e) {
      throw new BadSnapshotException("the snapshot's files cannot be opened", e);
    }
    var found = meta(opened.meta());
    if (!found.equals(snapshot.meta())) {
      opened.close();
      throw new BadSnapshotException(
          "the snapshot is of " + found + ", not " + snapshot.meta(), null);
    }
    return opened;
  }

  private static SnapshotMeta meta(Meta meta) {
    return new SnapshotMeta(
        meta.applied().index(), meta.applied().term(), meta.cluster().membership());
  }

  /**
   * Verifies all blocks of a table file. {@link #read} has read the others.
   *
   * @param original directory of the database. Errors name it, because the checkpoint is deleted.
   */
  public static void verify(Path file, String original, boolean direct) {
    if (!file.toString().endsWith(".sst")) {
      return;
    }
    try (var options = new Options().setUseDirectReads(direct);
        var reader = new SstFileReader(options)) {
      reader.open(file.toString());
      reader.verifyChecksum();
    } catch (RocksDBException e) {
      var text = e.getMessage().replace(file.getParent().toString(), original);
      throw new StoreException(new RocksDBException(text, e.getStatus()));
    }
  }
}
