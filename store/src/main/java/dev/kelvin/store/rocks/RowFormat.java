package dev.kelvin.store.rocks;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.Version;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes and decodes the keys and values of the rows in RocksDB. docs/internals/store-layout.md
 * explains their layout. Numbers are big-endian. Revisions are never negative, so their order is
 * the plain byte order.
 */
public final class RowFormat {
  public static final byte NOW = 'n';
  public static final byte HISTORY = 'h';
  static final byte META = 'm';
  public static final byte LEASE = 'l';
  public static final byte ATTACHED = 'a';
  public static final byte JOURNAL = 'j';
  public static final byte TIME = 't';
  public static final byte STAGED = 's';
  public static final byte AUTHOR = 'w';
  public static final byte DELETED = 'd';

  /** Value of a row whose key contains everything. */
  public static final byte[] NOTHING = {};

  /** Length of the revision and the order within it, at the end of a history or event key. */
  public static final int POSITION = 12;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final int PUT = 1;
  private static final int DELETE = 2;

  /** Length of the part before the key in the value of an event row. */
  public static final int EVENT_HEADER = 1 + 8 + 8 + 8 + 8 + 4 + 4;

  /**
   * Length of the row of a newest version before its value. Earlier releases write it without the
   * value, 0.1.0 also without its length. They ignore what they do not know.
   */
  private static final int NOW_LENGTH = 40;

  /** Up to this length, a value is in the row of the newest version, too. */
  public static final int INLINE_BYTES = 512;

  /** Up to 0.3.0, a row of the history ended before the length of the value. */
  private static final int HISTORY_LENGTH = 29;

  private static final byte[] TOMBSTONE = {DELETE};

  private RowFormat() {}

  /**
   * A change of a key at one position.
   *
   * @param previousMod revision of the version that this one replaced; 0 if the key did not exist
   */
  public record Event(ByteString key, Version version, long previousMod, int previousSub) {}

  public static byte[] meta(String name) {
    var row = new byte[1 + name.length()];
    row[0] = META;
    for (int i = 0; i < name.length(); i++) {
      row[1 + i] = (byte) name.charAt(i);
    }
    return row;
  }

  /** Returns the bound after all rows of a table, which is the first byte of their keys. */
  public static byte[] after(byte table) {
    return new byte[] {(byte) (table + 1)};
  }

  /** Returns the bound right after one row. */
  public static byte[] successor(byte[] row) {
    return Arrays.copyOf(row, row.length + 1);
  }

  public static boolean isBefore(byte[] row, byte[] other) {
    return Arrays.compareUnsigned(row, other) < 0;
  }

  /** Returns the key of a row in a table whose keys are numbers. */
  public static byte[] numbered(byte table, long number) {
    var row = new byte[9];
    row[0] = table;
    LONG.set(row, 1, number);
    return row;
  }

  /** The reverse of {@link #numbered}. */
  public static long number(byte[] row) {
    return (long) LONG.get(row, 1);
  }

  public static byte[] lease(long id) {
    return numbered(LEASE, id);
  }

  public static byte[] leaseValue(Lease lease) {
    var tenant = lease.tenant().getBytes(StandardCharsets.US_ASCII);
    var row = new byte[lease.own() || tenant.length > 0 ? 17 + tenant.length : 16];
    LONG.set(row, 0, lease.ttl());
    LONG.set(row, 8, lease.remaining());
    if (row.length > 16) {
      row[16] = (byte) (lease.own() ? 1 : 0);
      System.arraycopy(tenant, 0, row, 17, tenant.length);
    }
    return row;
  }

  public static Lease lease(byte[] key, byte[] row) {
    return new Lease(
        (long) LONG.get(key, 1),
        (long) LONG.get(row, 0),
        (long) LONG.get(row, 8),
        row.length > 16 && row[16] == 1,
        row.length > 17
            ? new String(row, 17, row.length - 17, StandardCharsets.US_ASCII).intern()
            : "");
  }

  /** Returns the prefix of the rows for a lease's keys. */
  public static byte[] attached(long lease) {
    var row = lease(lease);
    row[0] = ATTACHED;
    return row;
  }

  public static byte[] attached(long lease, ByteString key) {
    var row = Arrays.copyOf(attached(lease), 9 + key.size());
    key.copyTo(row, 9);
    return row;
  }

  public static ByteString attachedKey(byte[] row) {
    return UnsafeByteOperations.unsafeWrap(row, 9, row.length - 9);
  }

  public static byte[] now(ByteString key) {
    var row = new byte[1 + key.size()];
    row[0] = NOW;
    key.copyTo(row, 1);
    return row;
  }

  public static ByteString nowKey(byte[] row) {
    return UnsafeByteOperations.unsafeWrap(row, 1, row.length - 1);
  }

  /** Returns the row of a newest version, without its value. */
  public static byte[] nowValue(Version version) {
    return nowValue(version, false);
  }

  public static byte[] nowValue(Version version, boolean withSmallValue) {
    var inline =
        withSmallValue && version.valueBytes() <= INLINE_BYTES ? version.value() : ByteString.EMPTY;
    var row = new byte[NOW_LENGTH + inline.size()];
    inline.copyTo(row, NOW_LENGTH);
    LONG.set(row, 0, version.mod());
    INT.set(row, 8, version.sub());
    LONG.set(row, 12, version.create());
    LONG.set(row, 20, version.version());
    LONG.set(row, 28, version.lease());
    INT.set(row, 36, version.valueBytes());
    return row;
  }

  public static Version nowVersion(byte[] row) {
    int valueBytes = row.length < NOW_LENGTH ? -1 : (int) INT.get(row, 36);
    return new Version(
        (long) LONG.get(row, 0),
        (int) INT.get(row, 8),
        (long) LONG.get(row, 12),
        (long) LONG.get(row, 20),
        (long) LONG.get(row, 28),
        row.length == NOW_LENGTH + valueBytes
            ? UnsafeByteOperations.unsafeWrap(row, NOW_LENGTH, valueBytes)
            : null,
        valueBytes);
  }

  /**
   * Returns the prefix of a key's history rows. A zero byte in the key is escaped as 0x00FF, and
   * 0x0000 marks the end of the key. So the rows of one key are never mixed with those of another,
   * and they are in key order.
   */
  public static byte[] historyPrefix(ByteString key) {
    var bytes = key.toByteArray();
    int zeros = 0;
    for (byte b : bytes) {
      if (b == 0) {
        zeros++;
      }
    }
    var row = new byte[1 + bytes.length + zeros + 2];
    row[0] = HISTORY;
    int at = 1;
    for (byte b : bytes) {
      row[at++] = b;
      if (b == 0) {
        row[at++] = (byte) 0xff;
      }
    }
    return row;
  }

  public static byte[] history(byte[] prefix, long mod, int sub) {
    var row = Arrays.copyOf(prefix, prefix.length + POSITION);
    LONG.set(row, prefix.length, mod);
    INT.set(row, prefix.length + 8, sub);
    return row;
  }

  public static byte[] historyKeyPrefix(byte[] row) {
    return Arrays.copyOf(row, row.length - POSITION);
  }

  /** Returns whether two history rows are of the same key. */
  public static boolean sameKey(byte[] row, byte[] other) {
    return row.length == other.length
        && Arrays.equals(row, 0, row.length - POSITION, other, 0, other.length - POSITION);
  }

  public static long historyMod(byte[] row) {
    return (long) LONG.get(row, row.length - POSITION);
  }

  public static ByteString historyKey(byte[] row) {
    int end = row.length - POSITION - 2;
    var key = new byte[end - 1];
    int size = 0;
    for (int i = 1; i < end; i++) {
      key[size++] = row[i];
      if (row[i] == 0) {
        i++;
      }
    }
    return UnsafeByteOperations.unsafeWrap(key, 0, size);
  }

  static byte[] historyValue(Version version) {
    if (version.deleted()) {
      return TOMBSTONE;
    }
    var row = new byte[HISTORY_LENGTH];
    row[0] = PUT;
    LONG.set(row, 1, version.create());
    LONG.set(row, 9, version.version());
    LONG.set(row, 17, version.lease());
    INT.set(row, 25, version.valueBytes());
    return row;
  }

  public static Version historyVersion(byte[] key, byte[] value) {
    long mod = historyMod(key);
    int sub = (int) INT.get(key, key.length - 4);
    return value[0] == DELETE
        ? Version.tombstone(mod, sub)
        : new Version(
            mod,
            sub,
            (long) LONG.get(value, 1),
            (long) LONG.get(value, 9),
            (long) LONG.get(value, 17),
            null,
            value.length < HISTORY_LENGTH ? -1 : (int) INT.get(value, 25));
  }

  public static byte[] event(long mod, int sub) {
    var row = new byte[POSITION];
    LONG.set(row, 0, mod);
    INT.set(row, 8, sub);
    return row;
  }

  static long eventMod(byte[] row) {
    return (long) LONG.get(row, 0);
  }

  static int eventSub(byte[] row) {
    return (int) INT.get(row, 8);
  }

  /** Returns what an event row has before the value of the version. */
  static byte[] eventHead(ByteString key, Version version, Version previous) {
    var row = new byte[EVENT_HEADER + key.size()];
    row[0] = (byte) (version.deleted() ? DELETE : PUT);
    LONG.set(row, 1, version.create());
    LONG.set(row, 9, version.version());
    LONG.set(row, 17, version.lease());
    LONG.set(row, 25, previous == null ? 0L : previous.mod());
    INT.set(row, 33, previous == null ? 0 : previous.sub());
    INT.set(row, 37, key.size());
    key.copyTo(row, EVENT_HEADER);
    return row;
  }

  public static Event event(byte[] key, byte[] row) {
    int keySize = (int) INT.get(row, 37);
    int valueAt = EVENT_HEADER + keySize;
    var version =
        new Version(
            eventMod(key),
            eventSub(key),
            (long) LONG.get(row, 1),
            (long) LONG.get(row, 9),
            (long) LONG.get(row, 17),
            UnsafeByteOperations.unsafeWrap(row, valueAt, row.length - valueAt));
    return new Event(
        UnsafeByteOperations.unsafeWrap(row, EVENT_HEADER, keySize),
        version,
        (long) LONG.get(row, 25),
        (int) INT.get(row, 33));
  }

  /** Returns the change that watchers get. The version must have its value. */
  public static Change change(ByteString key, Version version, Version previous) {
    return change(
        key, version, previous == null ? 0 : previous.mod(), previous == null ? 0 : previous.sub());
  }

  public static Change change(Event event) {
    return change(event.key(), event.version(), event.previousMod(), event.previousSub());
  }

  private static Change change(ByteString key, Version version, long mod, int sub) {
    var kv =
        version.deleted()
            ? KeyValue.newBuilder().setKey(key).setModRevision(version.mod()).build()
            : version.toKeyValue(key);
    return new Change(kv, version.deleted(), version.sub(), mod, sub);
  }

  public static ByteString eventPayload(byte[] row) {
    int valueAt = EVENT_HEADER + (int) INT.get(row, 37);
    return UnsafeByteOperations.unsafeWrap(row, valueAt, row.length - valueAt);
  }

  /**
   * @param header first bytes of an event row's value, at least {@link #EVENT_HEADER}
   * @param length length of the whole value
   */
  public static int eventPayloadSize(byte[] header, int length) {
    return length - EVENT_HEADER - (int) INT.get(header, 37);
  }
}
