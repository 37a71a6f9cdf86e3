package dev.kelvin.peer;

import dev.kelvin.raft.Message.InstallSnapshot;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.StateMachine.Snapshot;

/** Sends messages and snapshots to other members. Thread-safe. Calls return at once. */
public interface Transport {
  int SNAPSHOTS_AT_ONCE = 2;

  /** Sends a message, or drops it without a report. Messages on the same stream stay in order. */
  void send(PeerMessage message);

  /**
   * Sends the files of a snapshot. The receiver then passes {@code message} to its Raft core. If
   * the connection breaks, the transfer is resumed, for a limited time. At most {@link
   * #SNAPSHOTS_AT_ONCE} snapshots are sent at the same time, and others wait. The caller sends only
   * one at a time to each member.
   *
   * @param done called on any thread with whether everything arrived. The files are not used any
   *     more by then.
   */
  void sendSnapshot(InstallSnapshot message, Snapshot snapshot, SnapshotSent done);

  /**
   * Sets the members and their addresses. Connects to new members and disconnects from removed
   * ones.
   */
  void members(ClusterState cluster);

  /**
   * The round-trip time without load to the farthest member; 0 if it is not measured yet. Only
   * speed may depend on it.
   */
  default long roundTripMicros() {
    return 0;
  }

  /** Receives the result of {@link #sendSnapshot}. */
  @FunctionalInterface
  interface SnapshotSent {
    void done(boolean success);
  }

  /** Receives what a transport delivers. Must be thread-safe and return at once. */
  interface Receiver {
    /** The newest term that this node knows. */
    long term();

    /** Whether this node, as a leader, refuses writes that add data. */
    boolean isShortOfSpace();

    void receive(PeerMessage message);

    /** Learns whether the disk has space for a snapshot that the leader begins to send. */
    void snapshotOffered(InstallSnapshot message, boolean fits);

    /**
     * Takes over the files of a snapshot, which are complete and verified. The callee owns them
     * from now on.
     *
     * @param path directory with the files, in the store's file system
     */
    void receiveSnapshot(InstallSnapshot message, String path);

    /** A stream to the member broke or could not be opened. */
    void unreachable(long member);
  }
}
