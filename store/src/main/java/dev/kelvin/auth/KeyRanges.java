package dev.kelvin.auth;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.request.KeyPrefix;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * A set of keys: ranges in order that neither overlap nor touch. Two permissions for neighbouring
 * ranges so permit a request for both. Immutable.
 */
public final class KeyRanges {
  private static final byte[] ZERO = new byte[1];

  /** Contains no key. */
  public static final KeyRanges NONE = new KeyRanges(List.of());

  /** Contains every key. No other object does. */
  public static final KeyRanges ALL = new KeyRanges(List.of(new Range(new byte[0], null)));

  /**
   * @param end first key after the range; null if it has no end
   */
  private record Range(byte[] start, byte[] end) {
    static Range of(Permission permission) {
      var start = permission.getKey().toByteArray();
      return new Range(start, end(start, permission.getRangeEnd()));
    }

    /** Converts the {@code range_end} of the API. It is empty for a single key. */
    private static byte[] end(byte[] start, ByteString rangeEnd) {
      if (rangeEnd.isEmpty()) {
        return Arrays.copyOf(start, start.length + 1);
      }
      return isOpen(rangeEnd) ? null : rangeEnd.toByteArray();
    }
  }

  // Arrays and not strings of bytes, because these are compared much faster.
  private final byte[][] starts;

  /** Only the last element can be null. */
  private final byte[][] ends;

  private KeyRanges(List<Range> ranges) {
    starts = ranges.stream().map(Range::start).toArray(byte[][]::new);
    ends = ranges.stream().map(Range::end).toArray(byte[][]::new);
  }

  /** Returns the keys of all these permissions, whatever their types. */
  static KeyRanges of(Collection<Permission> permissions) {
    var sorted =
        permissions.stream()
            .map(Range::of)
            .sorted((a, b) -> Arrays.compareUnsigned(a.start, b.start))
            .toList();
    var merged = new ArrayList<Range>();
    for (var range : sorted) {
      var last = merged.isEmpty() ? null : merged.getLast();
      if (last == null || isBefore(last.end, range.start)) {
        merged.add(range);
      } else if (last.end != null && (range.end == null || isBefore(last.end, range.end))) {
        merged.set(merged.size() - 1, new Range(last.start, range.end));
      }
    }
    var keys = new KeyRanges(merged);
    return keys.contains(ByteString.EMPTY, ByteString.copyFrom(ZERO)) ? ALL : keys;
  }

  /** Returns the keys that have none of some prefixes, which are sorted and do not overlap. */
  public static KeyRanges outside(List<ByteString> prefixes) {
    var gaps = new ArrayList<Range>();
    var start = new byte[0];
    for (var prefix : prefixes) {
      if (isBefore(start, prefix.toByteArray())) {
        gaps.add(new Range(start, prefix.toByteArray()));
      }
      start = Range.end(start, new KeyPrefix(prefix).end());
    }
    if (start != null) {
      gaps.add(new Range(start, null));
    }
    return new KeyRanges(gaps);
  }

  /** Whether an end, which may be null, is before a key. */
  private static boolean isBefore(byte[] end, byte[] key) {
    return end != null && Arrays.compareUnsigned(end, key) < 0;
  }

  /** Whether a {@code range_end} of the API means that there is no end. */
  static boolean isOpen(ByteString rangeEnd) {
    return rangeEnd.size() == 1 && rangeEnd.byteAt(0) == 0;
  }

  /**
   * Returns whether all keys of a request are in this set.
   *
   * @param key first key; empty for the first possible one
   * @param rangeEnd as in the API. As in etcd, only the first key counts if it is not before the
   *     end.
   */
  public boolean contains(ByteString key, ByteString rangeEnd) {
    int range = find(key.isEmpty() ? ZERO : key.toByteArray());
    if (range < 0) {
      return false;
    }
    return rangeEnd.isEmpty()
        || ends[range] == null
        || !isOpen(rangeEnd) && !isBefore(ends[range], rangeEnd.toByteArray());
  }

  public boolean contains(ByteString key) {
    return find(key.toByteArray()) >= 0;
  }

  /**
   * Returns the first key that may be outside of this set after a key that is in it; null if there
   * is none.
   *
   * @throws IllegalArgumentException if the key is not in the set
   */
  public ByteString endAfter(ByteString key) {
    int range = find(key.toByteArray());
    if (range < 0) {
      throw new IllegalArgumentException("not in the set: " + key);
    }
    return ends[range] == null ? null : ByteString.copyFrom(ends[range]);
  }

  /** Returns the number of the range that contains a key; -1 if there is none. */
  private int find(byte[] key) {
    int found = Arrays.binarySearch(starts, key, Arrays::compareUnsigned);
    int range = found >= 0 ? found : -found - 2;
    return range >= 0 && (ends[range] == null || Arrays.compareUnsigned(key, ends[range]) < 0)
        ? range
        : -1;
  }

  /** Returns the first key of this set that is not before a key; null if there is none. */
  public ByteString ceiling(ByteString key) {
    if (contains(key)) {
      return key;
    }
    int found = Arrays.binarySearch(starts, key.toByteArray(), Arrays::compareUnsigned);
    for (int range = Math.abs(found + 1); range < starts.length; range++) {
      if (find(starts[range]) >= 0) {
        return ByteString.copyFrom(starts[range]);
      }
    }
    return null;
  }
}
