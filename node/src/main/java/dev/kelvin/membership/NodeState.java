package dev.kelvin.membership;

/** The state of a node, as requests and health checks see it. */
public enum NodeState {
  /** The node belongs to no cluster yet. It has no replica. */
  WAITING,
  /** The node is a member and opens its data, or waits until it knows the users. */
  STARTING,
  LEARNER,
  VOTER,
  /** The member's data has gone back in time, or another member has another history. */
  ABSTAINING,
  /**
   * The node is not a member any more. It may keep its replica until the other members know this.
   */
  REMOVED,

  /** The node has found damage in its data, and waits to be replaced. It has no replica. */
  DAMAGED,
  STOPPING
}
