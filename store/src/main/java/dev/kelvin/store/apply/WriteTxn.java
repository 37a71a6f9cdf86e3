package dev.kelvin.store.apply;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.CompactedHistory;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * The state that commands read and write while they are executed. They see their own changes. Used
 * by the applying thread.
 */
abstract class WriteTxn implements Source {
  private long revision;
  private long compact;
  private final List<UnaryOperator<CompactedHistory>> compactions = new ArrayList<>(0);
  private RevisionSkips skips;

  WriteTxn(Meta before) {
    revision = before.revision();
    compact = before.compact();
    skips = before.skips();
  }

  /** Returns the revision before the current command. */
  @Override
  public final long revision() {
    return revision;
  }

  final void revision(long now) {
    revision = now;
  }

  @Override
  public final long compact() {
    return compact;
  }

  /** Compacts revisions of which this store has had all events. */
  final void compact(long now) {
    long before = compact;
    var skipped = skips();
    compactions.add(history -> history.ifAt(before).after(now, skipped));
    compact = now;
  }

  /** Compacts revisions whose events may never have been here. */
  final void cutHistory(long now) {
    compact = now;
  }

  /** Returns what each {@link #compact(long)} has made of the history. */
  final List<UnaryOperator<CompactedHistory>> compactions() {
    return compactions;
  }

  @Override
  public final RevisionSkips skips() {
    return skips;
  }

  final void skips(RevisionSkips now) {
    skips = now;
  }

  /** Returns the newest version of a key, or null if the key does not exist. */
  final Version current(ByteString key) {
    return at(key, Long.MAX_VALUE);
  }

  /**
   * Called before a command deletes a range.
   *
   * @throws LargeCommandException if the changes are too large for one batch; the command must not
   *     have written anything before
   */
  abstract void admitRange(ByteString from, ByteString end);

  /**
   * As {@link #admitRange}, for bytes that a command is about to write but that are not in its
   * entry.
   */
  abstract void admit(long bytes);

  /**
   * Visits the keys of a lease and their versions, in order. Throws {@link LargeCommandException}
   * as {@link #admitRange} does.
   */
  abstract void leaseKeys(long lease, BiConsumer<ByteString, Version> visitor);

  /**
   * Writes a version of a key.
   *
   * @param previous version that is replaced; null if the key does not exist
   */
  abstract void write(ByteString key, Version version, Version previous);

  /** Gets keys that have changed. */
  interface ChangeVisitor {
    /**
     * @param bytes what had to be read to learn of the change
     * @return false to end the visit
     */
    boolean visit(ByteString key, int bytes);
  }

  /**
   * Visits the keys that changed after a revision and before the current command, in no order and
   * maybe several times. Returns false if it has not visited all.
   */
  abstract boolean changedSince(long revision, ChangeVisitor visitor);

  /** The same for the changes in a database. */
  static boolean changedSince(DatabaseSource rows, long revision, ChangeVisitor visitor) {
    return revision >= rows.revision()
        || rows.changes(
                    revision + 1,
                    0,
                    change -> visitor.visit(change.kv().getKey(), change.kv().getSerializedSize()))
                .through()
            == rows.revision();
  }

  /** Whether a scan at a revision passes only the keys that it returns. */
  abstract boolean scansDirectly(long revision);

  /**
   * Returns what this state shows now at a revision. Another thread can read it once the batch is
   * published.
   *
   * @param changes the number of changes that the current command has made
   */
  abstract PinnedSource pin(long revision, int changes);

  /** Updates what is kept in memory. Called when the changes are in the database. */
  abstract void publish();

  /**
   * Thrown when a command changes more than one batch can hold. The command has not changed
   * anything yet.
   */
  static final class LargeCommandException extends RuntimeException {
    private static final long serialVersionUID = 1;

    LargeCommandException() {
      super("to be written in parts", null, false, false);
    }
  }
}
