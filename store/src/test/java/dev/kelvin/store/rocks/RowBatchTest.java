package dev.kelvin.store.rocks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Env;

class RowBatchTest {
  @TempDir Path dir;

  @Test
  void rowsOfEverySizeComeBackFromTheirFamilies() throws Exception {
    var database = Database.open(Env.getDefault(), dir.toString(), StoreConfig.simulated(), true);
    var db = database.db();
    var batch = new RowBatch(database.events());
    var sizes = new int[] {0, 1, 127, 128, 16383, 3_000_000, 4095, 4096, 16384};
    var head = ByteString.copyFromUtf8("head");
    for (int round = 0; round < 2; round++) {
      batch.clear();
      assertEquals(0, batch.size());
      for (int size : sizes) {
        batch.put(key(size), value(size, round).toByteArray());
        batch.putEvent(key(size), head.toByteArray(), value(size, round));
      }
      batch.put(key(-1), new byte[5]);
      batch.delete(key(-1));
      assertEquals(2 * IntStream.of(sizes).sum(), batch.size(), 1000);
      database.write(batch);
      for (int size : sizes) {
        var value = value(size, round);
        assertArrayEquals(value.toByteArray(), db.get(key(size)));
        assertArrayEquals(head.concat(value).toByteArray(), db.get(database.events(), key(size)));
      }
      assertNull(db.get(key(-1)));
    }
    batch.clear();
    IntStream.of(sizes).forEach(size -> batch.deleteEvent(key(size), size));
    database.write(batch);
    for (int size : sizes) {
      assertNull(db.get(database.events(), key(size)));
    }
    database.retire();
  }

  private static ByteString value(int size, int round) {
    var bytes = new byte[size];
    new Random(2 * size + round).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static byte[] key(int number) {
    return ("key " + number).getBytes(UTF_8);
  }
}
