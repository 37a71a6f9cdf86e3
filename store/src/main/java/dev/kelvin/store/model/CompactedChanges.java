package dev.kelvin.store.model;

import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a scan has found out about the compacted changes of some keys. It tells a watch whether it
 * has missed one. The scan takes several steps for a long range.
 *
 * @param before the scan concerns the revisions before this one; 0 until its first step
 * @param lostRevision the last revision of which an event may be gone
 * @param keptRevision the last revision of which the store still has an event
 * @param keptSubs the order of its events within that revision
 * @param kept these events, when the scan is done
 * @param skips the compacted revisions that the cluster has left out
 * @param position where the scan goes on; null when it is done
 */
@NullMarked
public record CompactedChanges(
    Keys keys,
    long before,
    long lostRevision,
    long keptRevision,
    List<Integer> keptSubs,
    List<Change> kept,
    RevisionSkips skips,
    @Nullable ByteString position) {
  /**
   * The changes that count.
   *
   * @param end exclusive; null for none; empty for a single key
   * @param puts false if only deletions count
   */
  public record Keys(ByteString from, @Nullable ByteString end, boolean puts) {}

  /** Returns a scan before its first step. */
  public static CompactedChanges of(Keys keys) {
    return new CompactedChanges(
        keys, 0, 0, 0, List.of(), List.of(), RevisionSkips.NONE, ByteString.EMPTY);
  }

  public boolean isDone() {
    return position == null;
  }

  /**
   * Whether a watch from a revision has missed something. Changes at that very revision do not
   * count while the store has them, because clients resume at the revision at which they began.
   */
  public boolean missedFrom(long revision) {
    return lostRevision >= revision || keptRevision > revision || skips.contains(revision);
  }
}
