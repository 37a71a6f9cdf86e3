package dev.kelvin.store.model;

import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a scan has found out about the changes of some keys that a watch cannot read: compacted
 * ones, or those before a skip. It tells the watch whether it has missed one. The scan takes
 * several steps for a long range.
 *
 * @param before the scan concerns the revisions before this one; 0 until its first step
 * @param lostRevision the last revision of which an event may be gone
 * @param unknownRevision the last revision whose events the store may never have had
 * @param putRevision the last revision with a put, whatever counts; for a single key only if the
 *     key then exists
 * @param keptRevision the last revision of which the store still has an event
 * @param keptSubs the order of its events within that revision
 * @param kept these events, when the scan is done
 * @param skips the revisions that the cluster has left out
 * @param position where the scan goes on; null when it is done
 */
@NullMarked
public record CompactedChanges(
    Keys keys,
    long before,
    long lostRevision,
    long unknownRevision,
    long putRevision,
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
   * @param before those before this revision count, and all compacted ones
   */
  public record Keys(ByteString from, @Nullable ByteString end, boolean puts, long before) {
    public boolean isSingle() {
      return end != null && end.isEmpty();
    }
  }

  /** Returns a scan before its first step. */
  public static CompactedChanges of(Keys keys) {
    return new CompactedChanges(
        keys, 0, 0, 0, 0, 0, List.of(), List.of(), RevisionSkips.NONE, ByteString.EMPTY);
  }

  public boolean isDone() {
    return position == null;
  }

  /**
   * Whether a watch from a revision has missed something. Changes at that very revision do not
   * count while the store has them, because clients resume at the revision at which they began.
   *
   * <p>The first skipped revision is that of a client that has read a key of the last revision
   * before the skip, if there is such a key.
   */
  public boolean missedFrom(long revision) {
    if (revision > before) {
      // The watch has joined a scan that began before its compaction.
      return false;
    }
    return lostRevision >= revision
        || keptRevision > revision
        || (unknownRevision >= revision && !mayBeginAtKey(revision))
        || (skips.contains(revision)
            && (skips.contains(revision - 1) || (isDone() && putRevision != revision - 1)));
  }

  /**
   * Whether this can be the watch of a client that has read its one key, and begins at the key's
   * revision or after it. The key itself proves that it has not changed since.
   */
  public boolean mayBeginAtKey(long revision) {
    return keys.isSingle()
        && (!isDone()
            || (putRevision > 0 && (putRevision == revision || putRevision == revision - 1)));
  }
}
