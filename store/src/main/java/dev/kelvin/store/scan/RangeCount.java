package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.Effort;
import java.util.ArrayList;
import java.util.OptionalLong;

/**
 * Counts the keys of a range in one state. It uses the counts of a slightly older state, adds the
 * changes since then, and scans only both ends of the range.
 */
public final class RangeCount {
  /** Number of blocks in a piece. Other background work, and a stop, wait for one piece at most. */
  private static final int PIECE_BLOCKS = 400;

  /** A piece also ends when the first keys of its blocks are this long together. */
  private static final int PIECE_BYTES = 256 << 10;

  /** Up to this number of keys, {@link #all} does not need the counts. */
  private static final int FEW_KEYS = 50_000;

  private final DatabaseSource rows;
  private final KeyCounts.View counts;

  RangeCount(DatabaseSource rows, KeyCounts.View counts) {
    this.rows = rows;
    this.counts = counts;
  }

  /**
   * Returns the number of keys at the current revision.
   *
   * @param end exclusive; null for no end
   * @return -1 if this needs a scan of the whole range
   */
  long now(ByteString from, ByteString end) {
    int first = counts.from(from.toByteArray());
    int last = end == null ? counts.blocks() : counts.block(end.toByteArray());
    if (first >= last) {
      return walk(from, end);
    }
    var begin = counts.first(first);
    var rest = counts.first(last);
    var gained = new Gained(begin, rest);
    if (rows.changes(counts.revision() + 1, 0, gained::add).through() < rows.revision()) {
      return -1;
    }
    long before = walk(from, begin);
    long after = rest == null ? 0 : walk(rest, end);
    return before < 0 || after < 0 ? -1 : before + counts.sum(first, last) + gained.keys + after;
  }

  /**
   * Returns -1 if there are many keys, because blocks are no longer split. The caller's own scan
   * lets other reads and a stop in between.
   */
  private long walk(ByteString from, ByteString end) {
    long count = 0;
    try (var keys = rows.now(from, end)) {
      while (keys.next()) {
        if (++count > Effort.SHORT.stepKeys) {
          return -1;
        }
      }
    }
    return count;
  }

  /** The number of keys that a range has gained since the counts were made. */
  private static final class Gained {
    private final ByteString from;
    private final ByteString end;
    private long keys;

    Gained(ByteString from, ByteString end) {
      this.from = from;
      this.end = end;
    }

    boolean add(Change change) {
      var order = ByteString.unsignedLexicographicalComparator();
      var key = change.kv().getKey();
      if (order.compare(key, from) >= 0 && (end == null || order.compare(key, end) < 0)) {
        keys += (change.deletion() ? 0 : 1) - (change.previousMod() == 0 ? 0 : 1);
      }
      return true;
    }
  }

  /**
   * Counts the next piece of all keys for the {@link KeyCounts} of a database.
   *
   * @param first what {@link KeyCounts#begin} returned
   */
  public static void piece(DatabaseSource rows, byte[] first, KeyCounts counts) {
    var firsts = new ArrayList<byte[]>();
    var sizes = new ArrayList<Integer>();
    byte[] next = first;
    long bytes = 0;
    try (var keys = rows.onceFrom(first)) {
      boolean more = keys.next();
      while (next != null && sizes.size() < PIECE_BLOCKS && bytes < PIECE_BYTES) {
        int size = 0;
        for (; more && size < counts.blockKeys(); size++) {
          more = keys.next();
        }
        firsts.add(next);
        bytes += next.length;
        sizes.add(size);
        next = more ? keys.key().toByteArray() : null;
      }
    }
    counts.counted(firsts, sizes, next);
  }

  /**
   * Returns the number of all keys; empty if there are many, until the background has counted them.
   */
  public static OptionalLong all(CachedDatabase database) {
    var counts = database.counts().view();
    if (counts != null) {
      return OptionalLong.of(counts.sum(0, counts.blocks()));
    }
    try (var rows = DatabaseSource.snapshot(database);
        var keys = rows.onceFrom(new byte[0])) {
      for (int count = 0; count <= FEW_KEYS; count++) {
        if (!keys.next()) {
          return OptionalLong.of(count);
        }
      }
      return OptionalLong.empty();
    }
  }
}
