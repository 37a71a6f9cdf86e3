package dev.kelvin.store.model;

import java.util.List;

/** A change of the replicated list of members. */
public sealed interface MemberChange {
  /** Creates the cluster with its first voter. This is the first entry of a cluster's log. */
  record Found(long clusterId, Member first) implements MemberChange {}

  /**
   * Adds a member, normally as a learner. If a member with the same incarnation (other than 0)
   * exists, the request is a repetition and that member is the result. If somebody has added a
   * member for this address and no node has claimed it yet, the new node claims it.
   *
   * @param maxLearners a learner is refused if the cluster has so many already
   */
  record Add(Member member, int maxLearners) implements MemberChange {
    public Add(Member member) {
      this(member, 1);
    }
  }

  /** Makes a learner a voter. */
  record Promote(long id) implements MemberChange {}

  record Remove(long id) implements MemberChange {}

  /** Changes the peer addresses of a member. */
  record Update(long id, List<String> peerUrls) implements MemberChange {}

  /**
   * Recovers from a lost quorum: the survivor continues alone as a new cluster, and the other
   * members are removed.
   *
   * @param clusterId ID of the new cluster
   */
  record Recover(long clusterId, long survivor) implements MemberChange {}

  /**
   * Claims a member's identity for one incarnation, or updates what a member announces about
   * itself.
   */
  record Claim(
      long id,
      long incarnation,
      String name,
      List<String> peerUrls,
      List<String> clientUrls,
      int format)
      implements MemberChange {}

  /** Returns whether the change must be in an entry of kind MEMBERSHIP. */
  default boolean changesMembership() {
    return !(this instanceof Claim || this instanceof Update);
  }
}
