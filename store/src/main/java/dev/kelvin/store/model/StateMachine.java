package dev.kelvin.store.model;

import dev.kelvin.raft.Entry;
import dev.kelvin.raft.SnapshotMeta;
import java.util.List;

/**
 * The replicated state machine, as the replica uses it. {@link #apply} and {@link #install} are
 * called by one thread at a time. The other methods are thread-safe.
 */
public interface StateMachine extends AutoCloseable {
  /** Gets the results of {@link #apply}, on the applying thread. */
  interface Listener {
    /**
     * Returns whether this process waits for the outcome of a command. If not, no outcome is built.
     */
    boolean waits(long incarnation, long request);

    /**
     * Called with a response before the next command is applied. Returns the outcome to keep, which
     * is a failure if there is no memory for the response.
     */
    default Outcome charge(long request, Outcome.Done response) {
      return response;
    }

    /**
     * Called with the outcome of a command that this process waits for, once the batch is readable.
     */
    void outcome(long request, Outcome outcome);

    /** Called when a membership entry was applied, even if it was refused and changed nothing. */
    void membership(long index, ClusterState cluster);

    /** Waits for no outcome and ignores everything else. */
    Listener NOBODY =
        new Listener() {
          @Override
          public boolean waits(long incarnation, long request) {
            return false;
          }

          @Override
          public void outcome(long request, Outcome outcome) {
            throw new IllegalStateException("an outcome for request " + request + ", nobody waits");
          }

          @Override
          public void membership(long index, ClusterState cluster) {
            // The store has the new state for those who need it.
          }
        };
  }

  /** Returns the position of the last applied entry. */
  Position applied();

  /** Returns the terms of the applied entries. */
  AppliedTerms terms();

  /** Like the index of {@link #applied}, but it rises before any reader can see the entry. */
  long exposedIndex();

  /**
   * Returns the position of the last entry whose effects survive a power loss. The log must keep
   * all entries after it.
   */
  Position durable();

  /** Returns the state of the cluster as of the last applied entry. */
  ClusterState cluster();

  /**
   * Applies entries in order. A reader sees either everything that an entry changes, or nothing of
   * it.
   *
   * <p>If the disk is full, only the entries up to {@link #applied} are applied. The next call must
   * then begin with the entry after them. If there is none, it must pass an empty list, to finish
   * the work on the last entry.
   *
   * @throws UnknownFormatException when this version cannot apply one of the entries; nothing is
   *     applied and the node must stop
   * @throws NoSpaceException when the disk is full
   */
  void apply(List<Entry> entries, Listener listener);

  /**
   * Makes everything applied so far durable. This can take long.
   *
   * @throws NoSpaceException when the disk is full; {@link #checkpoint} and {@link #housekeep}
   *     throw it, too
   */
  void flush();

  /** The memory that a {@link #flush} would free. */
  long unflushedBytes();

  /**
   * Creates a consistent copy on disk, in parallel with {@link #apply}.
   *
   * @return the copy, which the caller must release with {@link #discard}
   */
  Snapshot checkpoint();

  void discard(Snapshot snapshot);

  /**
   * Replaces the whole state by a snapshot whose files are complete and verified. The change is
   * durable. Reads that have begun end on the old state, or begin again on the new one.
   *
   * @throws BadSnapshotException when the files are not a usable snapshot, or cannot be taken over;
   *     the state is unchanged, and the caller must discard the files
   */
  void install(Snapshot snapshot);

  /**
   * Returns whether the log may still end before the snapshot that {@link #install} took over. Also
   * returns true if this is not known. If it returns false, a log that ends before {@link #applied}
   * has lost entries.
   */
  boolean awaitsLog();

  /** Records that the log contains the last applied entry, or begins after it. */
  void logFollows();

  /** Whether {@link #housekeep} has something to do. */
  boolean hasHousekeeping();

  /**
   * Does a limited piece of local work that changes no response, such as the removal of compacted
   * rows.
   *
   * @return whether there was any
   */
  boolean housekeep();

  @Override
  void close();

  /** Thrown when files are not a usable snapshot, or when the disk has no space for them. */
  final class BadSnapshotException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public BadSnapshotException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /**
   * The files of a snapshot.
   *
   * @param meta description of the state in the files
   * @param path path of the directory in the store's file system
   */
  record Snapshot(SnapshotMeta meta, String path) {}
}
