package dev.kelvin.store;

import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.rocks.StoreDirectory;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.RowIterator;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.rocksdb.RocksDBException;

/** Gives a closed store the rows of newest versions that earlier releases write. */
final class EarlierRows {
  /** The lengths of such a row in 0.5.0 and in 0.1.0. */
  private static final int[] ROW_BYTES = {40, 36};

  private EarlierRows() {}

  /** Writes the rows as earlier releases do. Returns how many had their values before. */
  static int removeValues(StoreDirectory directory, RandomGenerator random)
      throws RocksDBException {
    var database =
        new CachedDatabase(directory.env(), directory.live(), StoreConfig.simulated(), false);
    int inline = 0;
    try {
      var batch = new RowBatch(database.events());
      try (var source = DatabaseSource.snapshot(database);
          var rows = new RowIterator(source, RowFormat.after(RowFormat.NOW), false)) {
        var each = rows.iterator;
        for (each.seek(new byte[] {RowFormat.NOW}); each.isValid(); each.next()) {
          var row = each.value();
          inline += row.length > ROW_BYTES[0] ? 1 : 0;
          int length = Math.min(row.length, ROW_BYTES[random.nextInt(8) == 0 ? 1 : 0]);
          batch.put(each.key(), Arrays.copyOf(row, length));
        }
      }
      database.write(batch);
      database.flush();
    } finally {
      database.retire();
    }
    return inline;
  }
}
