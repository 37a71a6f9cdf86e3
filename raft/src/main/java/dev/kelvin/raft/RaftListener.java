package dev.kelvin.raft;

import dev.kelvin.raft.RaftStatus.Role;

/**
 * Is informed about what a core does and why, for the node's log. The core does not depend on it.
 * The reasons are constants, so they cost nothing if nobody reads them.
 */
public interface RaftListener {
  /** This member has a new role, or the same role in a new term or with another leader. */
  default void roleChanged(Role role, long term, String reason) {}

  /** This member enters a term whose election the leader has asked for. */
  default void transferStarted(long term) {}

  /**
   * This member gives up leadership, because the others commit entries long before it has written
   * them.
   */
  default void overtaken() {}

  /** This member refuses a vote or a pre-vote. */
  default void voteRefused(Message.VoteRequest request, String reason) {}

  /** This member is the leader and starts to probe where a follower's log agrees with its own. */
  default void probeStarted(long follower, long nextIndex, String reason) {}

  /**
   * This member is the leader, and a follower needs a snapshot: the leader's log no longer contains
   * the entry at {@code nextIndex}.
   */
  default void snapshotNeeded(long follower, long nextIndex) {}
}
