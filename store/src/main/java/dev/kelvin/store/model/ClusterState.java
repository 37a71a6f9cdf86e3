package dev.kelvin.store.model;

import dev.kelvin.error.ApiError;
import dev.kelvin.raft.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The replicated facts about the cluster as of the applied index. Immutable.
 *
 * @param id ID of the cluster; 0 before its first log entry is applied
 * @param members sorted by ID, unsigned
 * @param removed IDs of former members, which are never used again
 * @param ancestors IDs of the clusters from which this one was recovered, the latest first
 */
public record ClusterState(long id, List<Member> members, Set<Long> removed, List<Long> ancestors) {
  public static final ClusterState EMPTY = new ClusterState(0, List.of(), Set.of(), List.of());

  public ClusterState {
    members = List.copyOf(members);
    removed = Set.copyOf(removed);
    ancestors = List.copyOf(ancestors);
  }

  public Optional<Member> member(long memberId) {
    // Not a stream, because this runs for each message between members.
    for (var member : members) {
      if (member.id() == memberId) {
        return Optional.of(member);
      }
    }
    return Optional.empty();
  }

  /** Returns the error with which this state refuses a change; empty if it accepts the change. */
  public Optional<ApiError> refusal(MemberChange change) {
    return Members.apply(this, change).outcome() instanceof Outcome.Failed(var error)
        ? Optional.of(error)
        : Optional.empty();
  }

  public Membership membership() {
    var voters = new ArrayList<Long>();
    var learners = new ArrayList<Long>();
    for (var member : members) {
      (member.learner() ? learners : voters).add(member.id());
    }
    return Membership.of(voters, learners);
  }
}
