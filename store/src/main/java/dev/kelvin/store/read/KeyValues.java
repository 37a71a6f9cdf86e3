package dev.kelvin.store.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.scan.Source;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the keys and values of a response. Values that are not in memory are read late and
 * together. That costs less, and nothing if the response turns out to be too long.
 */
final class KeyValues {
  /** The values are read as soon as they take more than this, in bytes. */
  private static final int BATCH_BYTES = 1 << 20;

  /** The objects of a key-value pair. */
  static final int KEY_OBJECT_BYTES = 200;

  private final Source source;
  private final boolean keysOnly;
  private final List<KeyValue> kvs = new ArrayList<>();

  /** The versions whose values are missing, and their places in {@link #kvs}. */
  private final List<Version> unread = new ArrayList<>();

  private final List<Integer> places = new ArrayList<>();
  private long unreadBytes;

  KeyValues(Source source, RangeRequest request) {
    this.source = source;
    keysOnly = request.getKeysOnly();
  }

  /** Returns the size that a key-value pair without a value has with a value of this length. */
  static int size(KeyValue bare, int valueBytes) {
    int value = valueBytes == 0 ? 0 : fieldSize(KeyValue.VALUE_FIELD_NUMBER, valueBytes);
    return bare.getSerializedSize() + value;
  }

  /** Returns the size of a row's key-value pair, without reading its value. */
  static int size(Source source, RangeRequest request, RangeRows.Row row) {
    var bare = row.version().with(ByteString.EMPTY).toKeyValue(row.key());
    return size(bare, request.getKeysOnly() ? 0 : source.valueSize(row.version()));
  }

  /** Adds rows until they take so much memory, but not more than one step scans. */
  KeyValues addPiece(RangeRows rows, long maxKeys, int wantedBytes) {
    rows.pauseAfter(Effort.LONG.stepKeys);
    for (long size = 0; count() < maxKeys && size < wantedBytes; ) {
      var row = rows.next();
      if (rows.paused()) {
        break;
      }
      size += add(row) + KEY_OBJECT_BYTES;
    }
    return this;
  }

  /** Returns the size of a field with content of this length. */
  static int fieldSize(int field, int bytes) {
    return CodedOutputStream.computeTagSize(field)
        + CodedOutputStream.computeUInt32SizeNoTag(bytes)
        + bytes;
  }

  /** Adds a row, and returns the size of its key-value pair in bytes. */
  int add(RangeRows.Row row) {
    if (keysOnly) {
      return add(row.version().with(ByteString.EMPTY).toKeyValue(row.key()));
    }
    var version = source.cached(row.key(), row.version());
    if (version.value() != null || version.valueBytes() < 0) {
      return add(source.withValue(version).toKeyValue(row.key()));
    }
    if (unreadBytes > BATCH_BYTES) {
      readValues();
    }
    var bare = version.toKeyValue(row.key());
    int size = size(bare, version.valueBytes());
    unread.add(version);
    places.add(kvs.size());
    unreadBytes += size;
    kvs.add(bare);
    return size;
  }

  private int add(KeyValue kv) {
    kvs.add(kv);
    return kv.getSerializedSize();
  }

  int count() {
    return kvs.size();
  }

  /** Returns all pairs with their values. */
  List<KeyValue> all() {
    if (!unread.isEmpty()) {
      readValues();
    }
    return kvs;
  }

  private void readValues() {
    var versions = source.withValues(unread);
    for (int i = 0; i < versions.size(); i++) {
      int place = places.get(i);
      kvs.set(place, versions.get(i).toKeyValue(kvs.get(place).getKey()));
    }
    unread.clear();
    places.clear();
    unreadBytes = 0;
  }
}
