package dev.kelvin.store.rocks;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.Version;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A batch of rows in the format of RocksDB's write batches, which is also that of its write-ahead
 * log (db/write_batch.cc): sequence number (8 bytes) and number of records (4), then for each
 * record its type, its column family, and key and value with their lengths. Fixed-length numbers
 * are little-endian. A batch that is built here takes one native call, instead of several for each
 * row. But its bytes are copied twice more, so an event with a long value gets a call of its own.
 */
public final class RowBatch {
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

  private static final int LONG_VALUE_BYTES = 4 << 10;

  private record LongEvent(byte[] key, byte[] head, ByteString value) {
    int size() {
      return key.length + head.length + value.size();
    }
  }

  private final ColumnFamilyHandle events;
  private final int eventsId;
  private final Records history = new Records();
  private final Records attached = new Records();
  private final Records others = new Records();
  private final List<Records> tables = List.of(history, attached, others);
  private final List<LongEvent> longEvents = new ArrayList<>();
  private int longEventBytes;
  private long addedEventBytes;
  private long deletedEventBytes;
  private long longKeyBytes;

  public RowBatch(ColumnFamilyHandle events) {
    this.events = events;
    eventsId = events.getID();
  }

  public void clear() {
    tables.forEach(Records::clear);
    longEvents.clear();
    longEventBytes = 0;
    addedEventBytes = 0;
    deletedEventBytes = 0;
    longKeyBytes = 0;
  }

  public void put(byte[] key, byte[] value) {
    longKeyBytes += LongKeys.bytesOf(key.length);
    table(key).begin(VALUE, key.length + value.length).string(key).string(value);
  }

  public void delete(byte[] key) {
    table(key).begin(DELETION, key.length).string(key);
  }

  /**
   * Deletes the rows from {@code first} to {@code last}, both included, with one record. Each such
   * record slows reads until a compaction removes it, so this pays only for very many rows.
   */
  public void delete(byte[] first, byte[] last) {
    var end = RowFormat.successor(last);
    table(first).begin(RANGE_DELETION, first.length + end.length).string(first).string(end);
  }

  /** Deletes the rows of a table whose keys are numbers. */
  public void deleteAll(byte table) {
    delete(RowFormat.numbered(table, 0), RowFormat.numbered(table, -1));
  }

  /** The value of the row is {@code head}, followed by {@code value}. */
  void putEvent(byte[] key, byte[] head, ByteString value) {
    addedEventBytes += KeptEvents.ROW_OVERHEAD_BYTES + key.length + head.length + value.size();
    if (value.size() < LONG_VALUE_BYTES) {
      others
          .begin(FAMILY_VALUE, key.length + head.length + value.size())
          .number(eventsId)
          .string(key)
          .string(head, value);
    } else {
      var event = new LongEvent(key, head, value);
      longEvents.add(event);
      longEventBytes += event.size();
    }
  }

  /** Deletes an event that an earlier batch has written, and whose row has a value of this size. */
  public void deleteEvent(byte[] key, int valueBytes) {
    deletedEventBytes += KeptEvents.ROW_OVERHEAD_BYTES + key.length + valueBytes;
    others.begin(FAMILY_DELETION, key.length).number(eventsId).string(key);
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
  public void putVersion(ByteString key, Version version, Version previous) {
    put(
        RowFormat.history(RowFormat.historyPrefix(key), version.mod(), version.sub()),
        RowFormat.historyValue(version));
    putEvent(
        RowFormat.event(version.mod(), version.sub()),
        RowFormat.eventHead(key, version, previous),
        version.value());
  }

  /** Returns the size of all rows in bytes. */
  public int size() {
    return encodedBytes() + longEventBytes;
  }

  long longKeyBytes() {
    return longKeyBytes;
  }

  long addedEventBytes() {
    return addedEventBytes;
  }

  long deletedEventBytes() {
    return deletedEventBytes;
  }

  private int encodedBytes() {
    return history.size + attached.size + others.size;
  }

  /** Writes all rows at once. */
  void writeTo(RocksDB db, WriteOptions options) throws RocksDBException {
    try (var batch = new WriteBatch(serialized())) {
      if (!longEvents.isEmpty()) {
        addLongEvents(batch);
      }
      db.write(options, batch);
    }
  }

  private void addLongEvents(WriteBatch batch) throws RocksDBException {
    int longest = 0;
    for (var event : longEvents) {
      longest = Math.max(longest, event.size());
    }
    try (var arena = Arena.ofConfined()) {
      var row = arena.allocate(longest).asByteBuffer();
      for (var event : longEvents) {
        event.value.copyTo(row.clear().put(event.key).put(event.head));
        batch.put(events, row.slice(0, event.key.length), row.flip().position(event.key.length));
      }
    }
  }

  private byte[] serialized() {
    var batch = ByteBuffer.allocate(HEADER + encodedBytes()).order(ByteOrder.LITTLE_ENDIAN);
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
      return string(string, ByteString.EMPTY);
    }

    Records string(byte[] head, ByteString rest) {
      number(head.length + rest.size());
      System.arraycopy(head, 0, bytes, size, head.length);
      rest.copyTo(bytes, size + head.length);
      size += head.length + rest.size();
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
