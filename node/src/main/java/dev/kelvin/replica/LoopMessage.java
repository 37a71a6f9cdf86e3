package dev.kelvin.replica;

import dev.kelvin.raft.Membership;
import dev.kelvin.raft.Message;
import dev.kelvin.raft.Message.InstallSnapshot;
import dev.kelvin.raft.SnapshotMeta;
import dev.kelvin.store.model.ClusterState;

/**
 * Messages to the raft loop from the other loops, the transport and the node. They are never
 * refused. Their queue has no limit, but stays short: most of them report the end of something that
 * the raft loop has started.
 */
sealed interface LoopMessage {
  record Persisted(long term, long index) implements LoopMessage {}

  /** A message from this replica to itself. What it promises is durable now. */
  record ToSelf(Message message) implements LoopMessage {}

  record Applied(long index, long term) implements LoopMessage {}

  record MembershipApplied(long index, Membership membership) implements LoopMessage {}

  /** The members or their addresses changed. */
  record ClusterChanged(ClusterState cluster) implements LoopMessage {}

  record Unreachable(long member) implements LoopMessage {}

  /**
   * The outcome of sending a snapshot.
   *
   * @param term term in which the snapshot was sent
   */
  record SnapshotSent(long to, long term, SnapshotMeta snapshot, boolean success)
      implements LoopMessage {}

  record SnapshotArrived(InstallSnapshot message, String path) implements LoopMessage {}

  /**
   * The snapshot has replaced the state machine, or could not be installed. After a success, the
   * log is reset next.
   */
  record StoreInstalled(SnapshotMeta snapshot, boolean success) implements LoopMessage {}

  record LogReset(SnapshotMeta snapshot) implements LoopMessage {}

  record WitnessSaved(boolean success) implements LoopMessage {}

  record Transfer(long to) implements LoopMessage {}

  record Stop() implements LoopMessage {}
}
