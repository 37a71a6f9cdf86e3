package dev.kelvin.store.rocks;

import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.RocksDBException;

/** Changes a store that was closed without an error, past its log. */
@NullMarked
public final class ClosedStore {
  private ClosedStore() {}

  /** Writes the state that a change returns, and the rows that it adds, durably. */
  public static void change(
      StoreDirectory directory, StoreConfig config, BiFunction<Meta, RowBatch, Meta> change) {
    Database database;
    try {
      database = Database.open(directory.env(), directory.live(), config, false);
    } catch (RocksDBException e) {
      throw StoreException.opening(e);
    }
    try {
      var batch = new RowBatch(database.events());
      batch.put(Meta.ROW, change.apply(Meta.decode(database.get(Meta.ROW)), batch).encode());
      database.write(batch);
      database.flush();
    } finally {
      database.retire();
    }
  }
}
