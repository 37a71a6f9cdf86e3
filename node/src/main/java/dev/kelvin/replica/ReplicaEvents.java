package dev.kelvin.replica;

import dev.kelvin.amnesia.AmnesiaEvents;
import dev.kelvin.raft.RaftListener;
import dev.kelvin.raft.SnapshotMeta;
import dev.kelvin.store.model.ClusterState;

/**
 * Informs the node about events of its replica. The node logs them and reacts to membership
 * changes. All methods must return at once.
 */
public interface ReplicaEvents extends RaftListener, AmnesiaEvents {
  /**
   * Proposals of this node start to wait, because there is no leader or the leader accepts none
   * now.
   */
  default void proposalsHeld() {}

  /**
   * @param leader the leader of this term; 0 if none is known
   */
  void leader(long term, long leader);

  /** The members or their addresses changed, as of the last entry applied on this node. */
  void cluster(ClusterState cluster);

  void snapshotSent(long to, SnapshotMeta snapshot, boolean success);

  void snapshotInstalled(SnapshotMeta snapshot);

  /** The replica keeps its previous state. The leader will send another snapshot. */
  void snapshotNotInstalled(SnapshotMeta snapshot, Throwable cause);

  void logTruncated(long firstIndex, long bytes);

  /**
   * @param hang true if the disk has completed no write for at least an election timeout; false
   *     when it completes writes again
   */
  void writesHang(boolean hang);

  /**
   * A write met a full disk. It is kept, and tried again until there is space.
   *
   * @param what the part of the replica that writes, as text for the log
   */
  void waitsForSpace(String what, String why);

  void hasSpaceAgain(String what);

  /**
   * The replica cannot continue. Causes are a failed write, an entry of an unknown format, or a
   * violated invariant.
   */
  void fatal(Throwable cause);
}
