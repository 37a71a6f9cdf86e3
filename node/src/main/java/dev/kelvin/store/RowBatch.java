package dev.kelvin.store;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/**
 * A batch of rows in the format of RocksDB's write batches, which is also that of its write-ahead
 * log (db/write_batch.cc): sequence number (8 bytes) and number of records (4), then for each
 * record its type, its column family, and key and value with their lengths. Fixed-length numbers
 * are little-endian. A batch that is built here takes one native call, instead of several for each
 * row.
 */
final class RowBatch {
  private static final int HEADER = 12;
  private static final byte DELETION = 0;
  private static final byte VALUE = 1;
  private static final byte FAMILY_DELETION = 4;
  private static final byte FAMILY_VALUE = 5;
  private static final byte RANGE_DELETION = 15;
  private static final int FIRST_SIZE = 16 << 10;

  /**
   * Size up to which a buffer is kept, so that one large batch does not hold its memory forever.
   */
  private static final int KEPT_SIZE = 1 << 20;

  private final int events;
  private final Records history = new Records();
  private final Records attached = new Records();
  private final Records others = new Records();
  private final List<Records> tables = List.of(history, attached, others);

  /**
   * @param events ID of the column family of events
   */
  RowBatch(int events) {
    this.events = events;
  }

  void clear() {
    tables.forEach(Records::clear);
  }

  void put(byte[] key, byte[] value) {
    table(key).begin(VALUE, key.length + value.length).string(key).string(value);
  }

  void delete(byte[] key) {
    table(key).begin(DELETION, key.length).string(key);
  }

  /**
   * Deletes the rows from {@code first} to {@code last}, both included, with one record. Each such
   * record slows reads until a compaction removes it, so this pays only for very many rows.
   */
  void delete(byte[] first, byte[] last) {
    var end = RowFormat.successor(last);
    table(first).begin(RANGE_DELETION, first.length + end.length).string(first).string(end);
  }

  void putEvent(byte[] key, byte[] value) {
    others.begin(FAMILY_VALUE, key.length + value.length).number(events).string(key).string(value);
  }

  void deleteEvent(byte[] key) {
    others.begin(FAMILY_DELETION, key.length).number(events).string(key);
  }

  /**
   * RocksDB needs no search for a row that belongs right after the one before it in its column
   * family. So rows of one table stay together, which pays if keys come in their order.
   */
  private Records table(byte[] key) {
    return switch (key[0]) {
      case RowFormat.HISTORY -> history;
      case RowFormat.ATTACHED -> attached;
      default -> others;
    };
  }

  /** Adds a version to the history of its key, and adds its event. */
  void putVersion(ByteString key, Version version, Version previous) {
    put(
        RowFormat.history(RowFormat.historyPrefix(key), version.mod(), version.sub()),
        RowFormat.historyValue(version));
    putEvent(
        RowFormat.event(version.mod(), version.sub()),
        RowFormat.eventValue(key, version, previous));
  }

  /** Returns the size of all rows in bytes. */
  int size() {
    return history.size + attached.size + others.size;
  }

  /** Returns a copy of the batch for {@code WriteBatch}. */
  byte[] serialized() {
    var batch = ByteBuffer.allocate(HEADER + size()).order(ByteOrder.LITTLE_ENDIAN);
    batch.putLong(0).putInt(history.count + attached.count + others.count);
    tables.forEach(table -> batch.put(table.bytes, 0, table.size));
    return batch.array();
  }

  /** Encoded records, in the order in which they were added. */
  private static final class Records {
    private byte[] bytes = new byte[FIRST_SIZE];
    private int size;
    private int count;

    void clear() {
      if (bytes.length > KEPT_SIZE) {
        bytes = new byte[FIRST_SIZE];
      }
      size = 0;
      count = 0;
    }

    Records begin(byte type, int length) {
      // One byte for the type, and up to five bytes for each of three numbers.
      int needed = Math.addExact(size, length + 16);
      if (needed > bytes.length) {
        long more = Math.min(needed, KEPT_SIZE);
        bytes = Arrays.copyOf(bytes, (int) Math.min(Integer.MAX_VALUE - 8, needed + more));
      }
      bytes[size++] = type;
      count++;
      return this;
    }

    Records string(byte[] string) {
      number(string.length);
      System.arraycopy(string, 0, bytes, size, string.length);
      size += string.length;
      return this;
    }

    /**
     * Writes a varint: seven bits in each byte, the lowest first. All bytes but the last have the
     * eighth bit set.
     */
    Records number(int number) {
      int rest = number;
      while (rest > 0x7f) {
        bytes[size++] = (byte) (rest | 0x80);
        rest >>>= 7;
      }
      bytes[size++] = (byte) rest;
      return this;
    }
  }
}
