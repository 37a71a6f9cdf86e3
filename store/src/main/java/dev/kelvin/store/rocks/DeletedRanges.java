package dev.kelvin.store.rocks;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Remembers where and when keys were deleted, after their tombstones are removed. Each row is a
 * range of keys with its last deletion. A range begins as one key. When there is no room,
 * neighbours are merged, so a range can claim a deletion for keys that had none, but never hides
 * one.
 *
 * <p>An object is the garbage collector's copy of the rows. Not thread-safe.
 */
@NullMarked
public final class DeletedRanges {
  /** Longer keys count as their beginning. */
  private static final int KEY_BYTES = 256;

  /** The objects of a range. */
  private static final int RANGE_BYTES = 160;

  /** One merge concerns at most the ranges divided by this. */
  private static final int WINDOWS = 8;

  private static final class Range {
    final byte[] first;
    final byte[] last;
    final long revision;

    Range(byte[] first, byte[] last, long revision) {
      this.first = first;
      this.last = last;
      this.revision = revision;
    }

    static Range of(RocksIterator row) {
      var key = row.key();
      var value = row.value();
      return new Range(
          Arrays.copyOfRange(value, Long.BYTES, value.length),
          Arrays.copyOfRange(key, 1, key.length),
          ByteBuffer.wrap(value).getLong());
    }

    Range joined(Range other) {
      return new Range(
          RowFormat.isBefore(first, other.first) ? first : other.first,
          RowFormat.isBefore(last, other.last) ? other.last : last,
          Math.max(revision, other.revision));
    }

    byte[] value() {
      return ByteBuffer.allocate(Long.BYTES + first.length).putLong(revision).put(first).array();
    }

    int heapBytes() {
      return RANGE_BYTES + first.length + last.length;
    }
  }

  private final long maxBytes;
  private final TreeMap<byte[], Range> byLastKey = new TreeMap<>(Arrays::compareUnsigned);

  /** The last keys of the ranges that have changed, and whether the database has their rows. */
  private final Map<byte[], Boolean> changed = new TreeMap<>(Arrays::compareUnsigned);

  private long heapBytes;

  DeletedRanges(RocksDB db, long maxBytes) throws RocksDBException {
    this.maxBytes = maxBytes;
    try (var end = new Slice(RowFormat.after(RowFormat.DELETED));
        var options = new ReadOptions().setIterateUpperBound(end).setFillCache(false);
        var rows = db.newIterator(options)) {
      for (rows.seek(new byte[] {RowFormat.DELETED}); rows.isValid(); rows.next()) {
        put(Range.of(rows));
      }
      rows.status();
    }
    changed.clear();
  }

  /** Returns the row at which the ranges begin that can have this key or later ones. */
  public static byte[] firstRow(ByteString from) {
    return row(shortened(from));
  }

  /**
   * Returns the last deletion in the range at an iterator; -1 if that range begins beyond an end.
   *
   * @param end exclusive; null for none
   */
  public static long deletionAt(RocksIterator row, byte @Nullable [] end) {
    var range = Range.of(row);
    return end == null || RowFormat.isBefore(range.first, end) ? range.revision : -1;
  }

  private static byte[] shortened(ByteString key) {
    return key.substring(0, Math.min(key.size(), KEY_BYTES)).toByteArray();
  }

  private static byte[] row(byte[] lastKey) {
    return ByteBuffer.allocate(1 + lastKey.length).put(RowFormat.DELETED).put(lastKey).array();
  }

  void add(ByteString deleted, long revision) {
    var key = shortened(deleted);
    var next = byLastKey.ceilingEntry(key);
    put(
        next == null || RowFormat.isBefore(key, next.getValue().first)
            ? new Range(key, key, revision)
            : new Range(
                next.getValue().first,
                next.getKey(),
                Math.max(revision, next.getValue().revision)));
    while (heapBytes > maxBytes && byLastKey.size() > 1) {
      merge(densest(List.copyOf(byLastKey.values())));
    }
  }

  /** Widens each range to prefixes that are one byte longer than what a live key gives away. */
  void shorten(LivePrefixes live) throws RocksDBException {
    var ranges = List.copyOf(byLastKey.values());
    ranges.forEach(this::remove);
    for (var range : ranges) {
      var first = prefix(range.first, live);
      var last = prefix(range.last, live);
      var wide =
          new Range(first, last.length < range.last.length ? endOf(last) : last, range.revision);
      while (!byLastKey.isEmpty() && !RowFormat.isBefore(byLastKey.lastKey(), wide.first)) {
        var overlapping = byLastKey.lastEntry().getValue();
        remove(overlapping);
        wide = wide.joined(overlapping);
      }
      put(wide);
    }
  }

  private static byte[] prefix(byte[] name, LivePrefixes live) throws RocksDBException {
    return Arrays.copyOf(name, Math.min(name.length, live.sharedBytes(name) + 1));
  }

  /** The last name with a prefix. */
  private static byte[] endOf(byte[] prefix) {
    var last = Arrays.copyOf(prefix, KEY_BYTES);
    Arrays.fill(last, prefix.length, KEY_BYTES, (byte) 0xff);
    return last;
  }

  /**
   * Returns the neighbours with the longest common prefix. So a flood of deletions blurs only its
   * own prefix, however short that is.
   */
  private static List<Range> densest(List<Range> ranges) {
    int size = Math.max(2, ranges.size() / WINDOWS);
    int best = 0;
    int longest = -1;
    for (int start = 0; start + size <= ranges.size(); start++) {
      int common = commonBytes(ranges.get(start).first, ranges.get(start + size - 1).last);
      if (common > longest) {
        best = start;
        longest = common;
      }
    }
    return ranges.subList(best, best + size);
  }

  /** Closes the gaps between the most similar keys, at least half of all. */
  private void merge(List<Range> neighbours) {
    var similarity = new int[neighbours.size() - 1];
    Arrays.setAll(
        similarity, i -> commonBytes(neighbours.get(i).last, neighbours.get(i + 1).first));
    int median = Arrays.stream(similarity).sorted().toArray()[similarity.length / 2];
    var before = neighbours.getFirst();
    for (int i = 0; i < similarity.length; i++) {
      var range = neighbours.get(i + 1);
      if (similarity[i] >= median) {
        remove(before);
        range = range.joined(before);
        put(range);
      }
      before = range;
    }
  }

  static int commonBytes(byte[] key, byte[] other) {
    int at = Arrays.mismatch(key, other);
    return at < 0 ? key.length : at;
  }

  private void put(Range range) {
    var replaced = byLastKey.put(range.last, range);
    heapBytes += range.heapBytes() - (replaced == null ? 0 : replaced.heapBytes());
    changed.putIfAbsent(range.last, replaced != null);
  }

  private void remove(Range range) {
    byLastKey.remove(range.last);
    heapBytes -= range.heapBytes();
    changed.putIfAbsent(range.last, true);
  }

  /** Adds the changes to a batch. If that is not written, this object is of no further use. */
  void writeTo(RowBatch batch) {
    changed.forEach(
        (lastKey, stored) -> {
          var range = byLastKey.get(lastKey);
          if (range != null) {
            batch.put(row(range.last), range.value());
          } else if (stored) {
            batch.delete(row(lastKey));
          }
        });
    changed.clear();
  }
}
