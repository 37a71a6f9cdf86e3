package dev.kelvin.store.rocks;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.ColumnFamilyMetaData;

/**
 * Finds the largest merge that the files of events can need. RocksDB's {@code max_compaction_bytes}
 * only limits which further files a merge takes: it must take all that overlap the first one.
 */
@NullMarked
final class EventMerges {
  /** A table file with its first and its last key. */
  @SuppressWarnings("ArrayRecordComponent")
  record Table(byte[] first, byte[] last, long bytes) {}

  private EventMerges() {}

  static long largestBytes(ColumnFamilyMetaData events) {
    return largestBytes(
        events.levels().stream()
            .map(
                level ->
                    level.files().stream()
                        .map(file -> new Table(file.smallestKey(), file.largestKey(), file.size()))
                        .toList())
            .toList());
  }

  /**
   * @param levels the files of level 0 can overlap. Those of the others are in the order of keys.
   */
  static long largestBytes(List<List<Table>> levels) {
    long largest = 0;
    var upper = merged(levels.getFirst());
    if (levels.subList(1, levels.size() - 1).stream().allMatch(List::isEmpty)) {
      // A last level that is large enough to matter takes files only from the level above it.
      return largestBytes(upper, List.of());
    }
    for (var lower : levels.subList(1, levels.size())) {
      if (!lower.isEmpty()) {
        largest = Math.max(largest, largestBytes(upper, lower));
        upper = lower;
      }
    }
    return Math.max(largest, largestBytes(upper, List.of()));
  }

  private static long largestBytes(List<Table> upper, List<Table> lower) {
    long largest = 0;
    int begin = 0;
    for (var table : upper) {
      while (begin < lower.size() && isBefore(lower.get(begin), table)) {
        begin++;
      }
      long bytes = table.bytes();
      for (int i = begin; i < lower.size() && !isBefore(table, lower.get(i)); i++) {
        bytes += lower.get(i).bytes();
      }
      largest = Math.max(largest, bytes);
    }
    return largest;
  }

  private static boolean isBefore(Table one, Table other) {
    return Arrays.compareUnsigned(one.last(), other.first()) < 0;
  }

  /** One merge can take all files of level 0. */
  private static List<Table> merged(List<Table> tables) {
    Comparator<byte[]> order = Arrays::compareUnsigned;
    return tables.isEmpty()
        ? tables
        : List.of(
            new Table(
                tables.stream().map(Table::first).min(order).orElseThrow(),
                tables.stream().map(Table::last).max(order).orElseThrow(),
                tables.stream().mapToLong(Table::bytes).sum()));
  }
}
