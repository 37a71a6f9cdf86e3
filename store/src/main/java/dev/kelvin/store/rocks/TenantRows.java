package dev.kelvin.store.rocks;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.proto.tenant.TenantRow;
import dev.kelvin.store.model.UnknownFormatException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;

/** Encodes and reads the rows of tenants. */
@NullMarked
public final class TenantRows {
  public static final byte TABLE = 'u';

  private TenantRows() {}

  public static byte[] key(String name) {
    return ((char) TABLE + name).getBytes(StandardCharsets.US_ASCII);
  }

  public static void put(RowBatch batch, TenantRow row) {
    batch.put(key(row.getTenant().getName()), row.toByteArray());
  }

  /** Returns all rows, sorted by name. */
  public static List<TenantRow> read(RocksDB db, ReadOptions options) {
    try (var end = new Slice(RowFormat.after(TABLE));
        var bounded = new ReadOptions(options).setIterateUpperBound(end);
        var rows = db.newIterator(bounded)) {
      var all = new ArrayList<TenantRow>();
      for (rows.seek(new byte[] {TABLE}); rows.isValid(); rows.next()) {
        all.add(TenantRow.parseFrom(rows.value()));
      }
      rows.status();
      return all;
    } catch (InvalidProtocolBufferException e) {
      throw new UnknownFormatException("the store's row of a tenant is damaged");
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }
}
