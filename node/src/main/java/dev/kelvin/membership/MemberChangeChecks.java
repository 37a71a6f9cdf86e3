package dev.kelvin.membership;

import dev.kelvin.config.MembershipRules;
import dev.kelvin.error.ApiError;
import dev.kelvin.raft.Quorum;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Checks a membership change against what only the leader knows: which members respond, and how far
 * their logs are. The rules are those of etcd's strict reconfiguration check ({@code mayAddMember},
 * {@code mayPromoteMember}, {@code mayRemoveMember} in server/etcdserver/server.go). Rules that
 * need only the replicated list of members are checked when the change is applied.
 */
final class MemberChangeChecks {
  /** A learner that lacks more entries than this is not promoted. */
  private static final long MAX_LEARNER_LAG = 5_000;

  private MemberChangeChecks() {}

  /**
   * @param status the leader's status
   * @return the reason for a refusal, or null
   */
  static ApiError check(MemberChange change, ClusterState cluster, RaftStatus status) {
    return switch (change) {
      case MemberChange.Add(var member, _) -> add(member, cluster, status);
      case MemberChange.Promote(long id) -> promote(id, cluster, status);
      case MemberChange.Remove(long id) -> remove(id, cluster, status);
      default -> null;
    };
  }

  /** As {@link #check}. Rules that are not strict let a change risk the quorum. */
  static ApiError check(
      MemberChange change, ClusterState cluster, RaftStatus status, MembershipRules rules) {
    var refusal = check(change, cluster, status);
    return rules.strict() || ApiError.LEARNER_NOT_READY.equals(refusal) ? refusal : null;
  }

  /** Gives the addition of a learner the limit of the rules, if that matters. */
  static MemberChange limited(MemberChange change, ClusterState cluster, MembershipRules rules) {
    return change instanceof MemberChange.Add(var member, _)
            && member.learner()
            && !cluster.membership().learners().isEmpty()
        ? new MemberChange.Add(member, rules.maxLearners())
        : change;
  }

  private static ApiError add(Member added, ClusterState cluster, RaftStatus status) {
    if (added.learner()) {
      return null;
    }
    var voters = voters(cluster);
    if (voters.size() == 1) {
      // Without this exception, a cluster of one could never get a second voter.
      return null;
    }
    long started = voters.stream().filter(MemberChangeChecks::started).count();
    if (started < Quorum.majority(voters.size() + 1)) {
      return ApiError.NOT_ENOUGH_STARTED;
    }
    // The new voter counts as down until it is started.
    return living(voters, status) < Quorum.majority(voters.size() + 1) ? ApiError.UNHEALTHY : null;
  }

  private static ApiError promote(long id, ClusterState cluster, RaftStatus status) {
    var learner = cluster.member(id).filter(Member::learner).orElse(null);
    if (learner == null) {
      return null;
    }
    var peer = peer(id, status);
    if (peer.isEmpty()
        || !peer.get().active()
        || peer.get().state() != RaftStatus.State.REPLICATE
        || status.lastIndex() - peer.get().match() > MAX_LEARNER_LAG) {
      return ApiError.LEARNER_NOT_READY;
    }
    var voters = voters(cluster);
    int quorum = Quorum.majority(voters.size() + 1);
    if (voters.stream().filter(MemberChangeChecks::started).count() + 1 < quorum) {
      return ApiError.NOT_ENOUGH_STARTED;
    }
    return living(voters, status) + 1 < quorum ? ApiError.UNHEALTHY : null;
  }

  private static ApiError remove(long id, ClusterState cluster, RaftStatus status) {
    var member = cluster.member(id).orElse(null);
    if (member == null || member.learner()) {
      return null;
    }
    var rest = voters(cluster).stream().filter(v -> v.id() != id).toList();
    if (rest.isEmpty()
        || rest.stream().filter(MemberChangeChecks::started).count()
            < Quorum.majority(rest.size())) {
      return ApiError.NOT_ENOUGH_STARTED;
    }
    // A member that is down does not help the current quorum, so it can be removed. A new leader
    // does not know yet which members are down.
    if (status.settled() && !lives(id, status)) {
      return null;
    }
    return living(rest, status) < Quorum.majority(rest.size()) ? ApiError.UNHEALTHY : null;
  }

  /**
   * Chooses the voter that takes over leadership. It must respond and receive entries without a
   * gap. Among such voters, the one with the most entries is chosen.
   *
   * @return empty if there is none
   */
  static Optional<Long> successor(RaftStatus status) {
    return status.peers().stream()
        .filter(p -> !p.learner() && p.active() && p.state() == RaftStatus.State.REPLICATE)
        .max(Comparator.comparingLong(RaftStatus.Peer::match))
        .map(RaftStatus.Peer::member);
  }

  private static List<Member> voters(ClusterState cluster) {
    return cluster.members().stream().filter(m -> !m.learner()).toList();
  }

  /** Whether a node has ever claimed the member's identity. */
  private static boolean started(Member member) {
    return member.incarnation() != 0;
  }

  private static long living(List<Member> members, RaftStatus status) {
    return members.stream().filter(m -> lives(m.id(), status)).count();
  }

  private static boolean lives(long id, RaftStatus status) {
    return id == status.member() || peer(id, status).filter(RaftStatus.Peer::active).isPresent();
  }

  private static Optional<RaftStatus.Peer> peer(long id, RaftStatus status) {
    return status.peers().stream().filter(p -> p.member() == id).findFirst();
  }
}
