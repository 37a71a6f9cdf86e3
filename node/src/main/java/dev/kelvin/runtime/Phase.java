package dev.kelvin.runtime;

import dev.kelvin.datadir.Identity;
import dev.kelvin.group.RaftGroup;
import dev.kelvin.membership.Joiner;
import dev.kelvin.membership.NodeState;
import java.util.Optional;

/**
 * A phase of a node, with the objects that exist only in this phase. {@link NodeRuntime} makes the
 * transitions.
 */
sealed interface Phase {
  /** The identity in the data directory, except for a removal that is not saved. */
  Identity identity();

  /** The phase of a node that runs no member. Its identity determines the phase. */
  static Phase of(Identity identity) {
    if (identity.removed()) {
      return new Removed(identity);
    }
    return identity.isMember() ? new Starting(identity) : new Waiting(identity);
  }

  /** The state that requests, health checks and metrics see. */
  default NodeState state() {
    return switch (this) {
      case Waiting _, Joining _ -> NodeState.WAITING;
      case Starting _ -> NodeState.STARTING;
      case Running running -> running.memberState();
      case Damaged _ -> NodeState.DAMAGED;
      case Removed _ -> NodeState.REMOVED;
      case Stopping _ -> NodeState.STOPPING;
    };
  }

  /** The node belongs to no cluster and waits for a command. */
  record Waiting(Identity identity) implements Phase {}

  /** The node asks members of a cluster to admit it. */
  record Joining(Identity identity, Joiner joiner) implements Phase {}

  /** The node has an identity as a member and opens its data. */
  record Starting(Identity identity) implements Phase {}

  /**
   * The node runs its member of the cluster.
   *
   * @param member the parts of the group that requests use. Never empty: it is an Optional so that
   *     requests do not allocate one.
   */
  record Running(
      Identity identity, RaftGroup group, MemberTasks tasks, Optional<LocalMember> member)
      implements Phase {
    Running(Identity identity, RaftGroup group, MemberTasks tasks) {
      this(
          identity,
          group,
          tasks,
          Optional.of(
              new LocalMember(
                  group.replica(),
                  group.store(),
                  group.watches(),
                  group.leases(),
                  group.leaseHolders(),
                  group.measures(),
                  group::roomBytesKeeping)));
    }

    /** Each request asks for this state. A loop costs less than {@code cluster.member(self)}. */
    private NodeState memberState() {
      if (!tasks.gate.isOpen() && !group.removed(identity)) {
        return NodeState.STARTING;
      }
      if (!group.replica().standing().answersClients() && !group.removed(identity)) {
        return NodeState.ABSTAINING;
      }
      var cluster = group.store().cluster();
      long self = identity.memberId();
      for (var known : cluster.members()) {
        if (known.id() == self) {
          return known.learner() ? NodeState.LEARNER : NodeState.VOTER;
        }
      }
      return cluster.removed().contains(self) ? NodeState.REMOVED : NodeState.LEARNER;
    }
  }

  /**
   * The cluster removed this member, or was recovered without it. Its data is still on the disk.
   */
  record Removed(Identity identity) implements Phase {}

  /** The member's data is damaged. The node waits until it is told to set it aside. */
  record Damaged(Identity identity, String finding) implements Phase {}

  /**
   * The node stops for good.
   *
   * @param last the phase before, which readers still see
   */
  record Stopping(Phase last) implements Phase {
    @Override
    public Identity identity() {
      return last.identity();
    }
  }
}
