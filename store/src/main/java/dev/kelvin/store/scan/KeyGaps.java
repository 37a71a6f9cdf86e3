package dev.kelvin.store.scan;

import static dev.kelvin.store.rocks.RowFormat.isBefore;

import dev.kelvin.store.rocks.RowFormat;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.TreeMap;

/**
 * Remembers where a {@link GapScan} found nothing but deleted rows, so that later scans jump over
 * them. RocksDB passes deleted rows one by one until it has merged its files, and a queue or a lock
 * leaves very many in one range. Thread-safe.
 */
public final class KeyGaps {
  /**
   * A range that has no rows at the revision {@code since}, and none at any revision that was
   * written before {@link #next} returned it.
   *
   * @param end exclusive
   */
  record Gap(byte[] from, byte[] end, long since) {}

  private record Created(byte[] row, long revision) {}

  /** Approximate size of a gap or a created row, without its keys. */
  private static final int OBJECT_BYTES = 100;

  /** Limit for {@link #spent}. */
  private static final int BUDGET_BYTES = 4 << 20;

  /** What a use of a gap takes from the budget. */
  private static final int USE_BYTES = 32;

  private static final int MAX_RECENT_BYTES = 1 << 20;

  private final int skippedRows;

  /** The gaps by their ends. They do not overlap. */
  private final TreeMap<byte[], Gap> gaps = new TreeMap<>(Arrays::compareUnsigned);

  /** The rows that were created after {@link #recentSince}, in this order. */
  private final ArrayDeque<Created> recent = new ArrayDeque<>();

  private long recentBytes;
  private long recentSince;

  /** Whether a scan has found a gap. Until then, a write records only its revision. */
  private boolean wanted;

  /**
   * Grows with every gap that is added or used. At its limit, all gaps are dropped. This bounds
   * their memory, and ends those whose deleted rows are long gone.
   */
  private long spent;

  KeyGaps(int skippedRows) {
    this.skippedRows = skippedRows;
  }

  /** As {@link dev.kelvin.store.rocks.StoreConfig#skippedRows}. */
  int skippedRows() {
    return skippedRows;
  }

  /** Returns the first gap at a revision that overlaps a range, or null. */
  synchronized Gap next(byte[] from, byte[] end, long revision) {
    for (var gap : gaps.tailMap(from, false).values()) {
      if (!isBefore(gap.from, end)) {
        break;
      }
      if (gap.since <= revision) {
        spent += USE_BYTES;
        keepBudget();
        return gap;
      }
    }
    return null;
  }

  /** Called when a scan has found a range empty. Later revisions may exist already. */
  synchronized void learn(byte[] from, byte[] end, long revision) {
    wanted = true;
    if (revision < recentSince) {
      return;
    }
    cut(from, end);
    add(from, end, revision);
    for (var created : recent.reversed()) {
      if (created.revision <= revision) {
        break;
      }
      cut(created.row, RowFormat.successor(created.row));
    }
    keepBudget();
  }

  /** Must be called before a new row is written to a table that has gaps. */
  public synchronized void created(byte[] row, long revision) {
    if (!wanted) {
      recentSince = Math.max(recentSince, revision);
      return;
    }
    cut(row, RowFormat.successor(row));
    recent.add(new Created(row, revision));
    recentBytes += OBJECT_BYTES + row.length;
    while (recentBytes > MAX_RECENT_BYTES) {
      var oldest = recent.remove();
      recentBytes -= OBJECT_BYTES + oldest.row.length;
      recentSince = Math.max(recentSince, oldest.revision);
    }
    keepBudget();
  }

  /** Drops all gaps. Must be called for a revision that does not report the rows it creates. */
  public synchronized void forget(long revision) {
    gaps.clear();
    recentSince = Math.max(recentSince, revision);
  }

  /** Removes a range from all gaps. */
  private void cut(byte[] from, byte[] end) {
    for (var next = gaps.higherEntry(from);
        next != null && isBefore(next.getValue().from, end);
        next = gaps.higherEntry(from)) {
      var gap = gaps.remove(next.getKey());
      add(gap.from, from, gap.since);
      add(end, gap.end, gap.since);
    }
  }

  private void add(byte[] from, byte[] end, long since) {
    if (isBefore(from, end)) {
      gaps.put(end, new Gap(from, end, since));
      spent += OBJECT_BYTES + from.length + end.length;
    }
  }

  private void keepBudget() {
    if (spent > BUDGET_BYTES) {
      gaps.clear();
      spent = 0;
    }
  }
}
