package dev.kelvin.store;

import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.ChangesRead;
import dev.kelvin.store.model.CompactedChanges;
import java.util.function.Function;

/** Reads the changes of a store, for watches. Thread-safe. */
public interface ChangeReader {
  /**
   * Visits the changes from a position on, in order, and up to the next skipped revisions.
   *
   * @param from revision to begin at
   * @param sub order of the first change within that revision
   */
  ChangesRead changes(long from, int sub, ChangeVisitor visitor);

  /** Takes the next step of a scan that is not done, over about so many bytes. */
  CompactedChanges compactedChanges(CompactedChanges soFar, long maxBytes);

  /** Gets the changes of {@link #changes}. */
  interface ChangeVisitor {
    /**
     * @param previous as {@link ChangeReader#previous}, but faster if the replaced versions were
     *     written one after the other; valid only during the call
     * @return false to end before this change
     */
    boolean visit(Change change, Function<Change, KeyValue> previous);
  }

  /**
   * Returns the version that a change replaced.
   *
   * @return null if the key did not exist, or if the revision before the change is compacted
   */
  KeyValue previous(Change change);

  /** Returns the current revision. The first one is 1. */
  long revision();

  /** Returns the revision of the last compaction; 0 before the first. */
  long compactRevision();

  /** Reads only memory. */
  JournalState journal();
}
