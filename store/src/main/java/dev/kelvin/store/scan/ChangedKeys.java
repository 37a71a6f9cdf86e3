package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The keys that changed after a revision, and the version that each had at that revision. With
 * them, the state at that revision can be computed from the rows of the newest versions. Immutable.
 *
 * @param since the revision
 * @param through last revision whose changes are included
 * @param keys the changed keys; null if there are too many
 * @param bytes total length of the keys
 */
public record ChangedKeys(
    long since, long through, NavigableMap<ByteString, Before> keys, long bytes) {
  /**
   * What a key was at the revision {@link ChangedKeys#since}.
   *
   * @param mod revision of the key's version at that time; 0 if the key did not exist
   * @param sub order of that version within its revision
   * @param exists whether the key exists after its last change
   */
  record Before(long mod, int sub, boolean exists) {}

  static ChangedKeys none(long since) {
    var keys = new TreeMap<ByteString, Before>(ByteString.unsignedLexicographicalComparator());
    return new ChangedKeys(since, since, keys, 0);
  }

  /** The result if too many keys changed. It stays valid, because later changes only add keys. */
  static ChangedKeys tooMuch(long since) {
    return new ChangedKeys(since, since, null, 0);
  }

  boolean tooMuch() {
    return keys == null;
  }

  /** The changed keys in a range, in order. */
  Map<ByteString, Before> between(ByteString from, ByteString end) {
    return between(keys, from, end);
  }

  /**
   * The part of a map whose keys are in a range.
   *
   * @param end exclusive; null for no end
   */
  public static <T> Map<ByteString, T> between(
      NavigableMap<ByteString, T> map, ByteString from, ByteString end) {
    if (end == null) {
      return map.tailMap(from, true);
    }
    return ByteString.unsignedLexicographicalComparator().compare(from, end) < 0
        ? map.subMap(from, true, end, false)
        : Map.of();
  }

  /** Number of keys in a range at {@link #since}, minus their number at {@link #through}. */
  long surplus(ByteString from, ByteString end) {
    long surplus = 0;
    for (var before : between(from, end).values()) {
      surplus += (before.mod == 0 ? 0 : 1) - (before.exists ? 1 : 0);
    }
    return surplus;
  }
}
