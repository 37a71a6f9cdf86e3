package dev.kelvin.raft;

import java.util.List;

/**
 * A replica's view of its group at one moment.
 *
 * @param settled whether this replica has been the leader for an election timeout. Before that, a
 *     peer may be inactive only because it had no time to answer.
 * @param membersSettled whether this replica is the leader and has applied the log that it found,
 *     an entry of its own term, and every membership change since. Only then does it know
 *     everything that earlier leaders committed, and no change is in progress.
 */
public record RaftStatus(
    long member,
    Role role,
    long term,
    long leader,
    long commit,
    long applied,
    long firstIndex,
    long lastIndex,
    Membership membership,
    long transferTarget,
    List<Peer> peers,
    boolean settled,
    boolean membersSettled) {

  /** The role of a replica. A learner is a follower that does not vote. */
  public enum Role {
    FOLLOWER,
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER
  }

  /**
   * A leader's view of another member. On other replicas the list of peers is empty.
   *
   * @param match highest index that is known to be durable on that member
   * @param active whether the member has answered within the current or the previous election
   *     timeout, and does not abstain
   */
  public record Peer(
      long member, boolean learner, long match, long next, State state, boolean active) {}

  /** How a leader replicates to a follower; see {@link Progress}. */
  public enum State {
    PROBE,
    REPLICATE,
    SNAPSHOT
  }
}
