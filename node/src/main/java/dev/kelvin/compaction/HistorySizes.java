package dev.kelvin.compaction;

import dev.kelvin.store.ReplacedVersions;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** How many bytes a compaction would remove, at some hundred revisions of a store's history. */
@NullMarked
public final class HistorySizes {
  /** The bytes up to each revision, from an arbitrary start. */
  private final NavigableMap<Long, Long> sums = new TreeMap<>(Map.of(0L, 0L));

  /** The last revision that was measured. */
  public long revision() {
    return sums.lastKey();
  }

  /**
   * Adds the revisions after {@link #revision}.
   *
   * @param stepBytes revisions that are closer together need not be told apart
   */
  public void add(ReplacedVersions next, long stepBytes) {
    var last = sums.lastEntry();
    var before = sums.lowerEntry(last.getKey());
    if (before != null && last.getValue() - before.getValue() < stepBytes) {
      sums.remove(last.getKey());
    }
    sums.put(next.throughRevision(), last.getValue() + next.bytes());
  }

  /** Forgets the revisions whose old versions are removed. */
  public void removedThrough(long revision) {
    sums.put(revision, sumAt(revision));
    sums.headMap(revision).clear();
  }

  /** Returns the bytes that the measured changes after a revision have replaced. */
  public long bytesAfter(long revision) {
    return sums.lastEntry().getValue() - sumAt(revision);
  }

  /** Returns the first revision whose compaction leaves at most so many bytes. */
  public long revisionLeaving(long bytes) {
    return sums.keySet().stream()
        .filter(at -> bytesAfter(at) <= bytes)
        .findFirst()
        .orElse(revision());
  }

  private long sumAt(long revision) {
    var found = sums.ceilingEntry(revision);
    return (found == null ? sums.lastEntry() : found).getValue();
  }
}
