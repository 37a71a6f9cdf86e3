package dev.kelvin.store.model;

import org.jspecify.annotations.NullMarked;

/**
 * Tells how far a visit of changes got.
 *
 * @param compacted revision of the last compaction; changes before it are lost, and nothing was
 *     visited if {@code from} is before it
 * @param through last revision whose changes were all visited
 * @param revision current revision
 */
@NullMarked
public record ChangesRead(long compacted, RevisionSkips skips, long through, long revision) {
  /** Returns the first revision at which a watch can go on, from this one on. */
  public long firstKept(long from) {
    return skips.endOf(Math.max(from, compacted));
  }
}
