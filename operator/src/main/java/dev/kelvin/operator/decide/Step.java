package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.Recovery;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.Tls;
import java.util.List;
import java.util.Optional;

/**
 * The next step for a cluster. A step may be carried out twice, or be interrupted and decided
 * again. It therefore identifies its pod, volume claim, node or cluster exactly, and has no effect
 * on a successor with the same name.
 */
public sealed interface Step {

  /** Whether all other concerns can continue while this step is refused. */
  default boolean canWait() {
    return switch (this) {
      case ApplyChildren _,
          DeletePod _,
          ForceDeletePod _,
          DeleteClaim _,
          MarkSpare _,
          MarkClaimUids _,
          SkipRevisions _,
          GrowVolume _,
          RenewStatefulSet _,
          LabelLeader _,
          CreateAuthority _,
          ApplyCertificates _,
          CreatePassword _,
          ApplyUserSecret _,
          Demote _,
          StartTask _,
          DeleteTask _,
          AuthChange _ ->
          true;
      default -> false;
    };
  }

  /**
   * Changes nothing, because nothing can be done now or nothing has to be done.
   *
   * @param reason reason of a condition, in CamelCase
   * @param message explanation for people
   */
  record Wait(String reason, String message) implements Step {}

  /**
   * Creates or updates the StatefulSet. The other child objects are not part of the steps: every
   * round maintains them.
   *
   * @param size number of pods
   * @param volumeBytes size of the volumes in the claim template, which cannot be changed in place
   * @param snapshot whether the pods mount the snapshot to found the cluster from
   * @param tls the TLS of the nodes
   */
  record ApplyChildren(int size, long volumeBytes, boolean snapshot, Tls.Mode tls)
      implements Step {}

  /** Writes the Secret with a new CA for the cluster. Nobody trusts this CA yet. */
  record CreateAuthority() implements Step {}

  /**
   * Writes the Secrets with the certificates of nodes and applications, and the CAs that they
   * trust.
   *
   * @param renewed whether the certificates are new. Otherwise only CAs are added.
   */
  record ApplyCertificates(boolean renewed) implements Step {}

  /** Writes the Secret with a new password for a user. */
  record CreatePassword(String user) implements Step {}

  /** Writes the Secret with all that a user needs to connect. A password in it stays. */
  record ApplyUserSecret(String user) implements Step {}

  /**
   * Writes into the status for which users and roles the operator is responsible, with optimistic
   * locking. This changes none of them yet.
   */
  record RecordAuth(Optional<Auth.Managed> managed) implements Step {}

  /** A change of users and roles in the cluster. */
  sealed interface AuthChange extends Step {}

  /**
   * Adds a role, or changes what it allows.
   *
   * @param added whether the role does not exist yet
   */
  record ApplyRole(
      String name, boolean added, List<Auth.Permission> granted, List<Auth.Range> revoked)
      implements AuthChange {}

  /**
   * Adds a user, or changes it.
   *
   * @param added whether the user does not exist yet
   * @param password whether an existing user gets the password in the Secret
   * @param granted roles that the user gets
   * @param revoked roles that the user loses
   */
  record ApplyUser(
      String name, boolean added, boolean password, List<String> granted, List<String> revoked)
      implements AuthChange {}

  /** Deletes a role that the spec no longer declares. */
  record DeleteRole(String name) implements AuthChange {}

  /** Deletes a user that the spec no longer declares. */
  record DeleteUser(String name) implements AuthChange {}

  /** Has clients log in from now on. Before that, all declared users get their passwords. */
  record EnableAuth() implements AuthChange {}

  /** Lets clients do everything without a login again. Users and roles stay. */
  record DisableAuth() implements AuthChange {}

  /**
   * Writes a new founding into the status, with optimistic locking. This does not found the cluster
   * yet.
   */
  record RecordFounding(Founding founding) implements Step {}

  /** Writes the founding of an existing cluster into the status, with optimistic locking. */
  record AdoptFounding(Founding founding) implements Step {}

  /**
   * Marks the volume claims with the founding, and also the StatefulSet if {@code statefulSet} is
   * true.
   */
  record MarkFounding(Founding founding, boolean statefulSet, List<ClaimId> claims)
      implements Step {}

  /**
   * Makes the node of a pod found the cluster.
   *
   * @param snapshot whether to found it from the snapshot that the spec names, and not without data
   */
  record Bootstrap(int ordinal, Founding founding, boolean snapshot) implements Step {}

  /**
   * Makes the waiting node of a pod ask members to add it.
   *
   * @param incarnation incarnation of the node that is meant
   * @param members peer addresses
   */
  record Join(int ordinal, long incarnation, List<String> members) implements Step {}

  /** Tells the members in these pods each other's present addresses. */
  record Introduce(List<Integer> ordinals) implements Step {}

  /**
   * Makes a learner that has caught up a voter. A node that joined without being added before
   * becomes a voter by itself.
   */
  record Promote(long cluster, long member) implements Step {}

  /** Makes a member send its clients to the others. */
  record Drain(int ordinal, long member) implements Step {}

  /** Removes a member from the cluster. */
  record Remove(long cluster, long member, int ordinal, String why) implements Step {}

  /** Transfers leadership to another member. */
  record Transfer(long cluster, long to, int ordinal, String why) implements Step {}

  /** Makes a node rename the data of its removed member, so that it can join as a new member. */
  record SetAside(int ordinal, long member) implements Step {}

  /**
   * Deletes or evicts a pod. The StatefulSet's controller creates it again from the present
   * template.
   *
   * @param version resource version that the decision is based on. A pod that has changed since
   *     then is not deleted. An eviction does not check the version.
   */
  record DeletePod(int ordinal, String uid, String version, String why) implements Step {}

  /**
   * Makes the StatefulSet one pod smaller, and marks it as hibernating. It must be as it was read.
   *
   * @param ordinal of the pod that stops, which is the new size
   * @param sizeBefore number of pods before the hibernation
   */
  record StopPod(int ordinal, int sizeBefore) implements Step {}

  /**
   * Gives a hibernating StatefulSet its pods back, and removes the mark. It must be as it was read.
   */
  record Wake(int size) implements Step {}

  /** Deletes a pod without waiting for its Kubernetes node. Its member was removed before. */
  record ForceDeletePod(int ordinal, String uid) implements Step {}

  /** Deletes a volume claim that no member uses. */
  record DeleteClaim(ClaimId claim, String why) implements Step {}

  /** Marks a volume claim as one that was made for the spare of a replacement, or unmarks it. */
  record MarkSpare(ClaimId claim, boolean spare) implements Step {}

  /**
   * Marks a volume claim as one whose data this cluster does not need.
   *
   * @param cluster 0 removes the mark
   */
  record MarkAbandoned(ClaimId claim, long cluster) implements Step {}

  /**
   * Changes the size that a volume claim requests. The new size is larger, or it is smaller but
   * still larger than the volume.
   */
  record GrowVolume(ClaimId claim, long bytes) implements Step {}

  /**
   * Deletes the StatefulSet but keeps its pods, so that it can be created again with another claim
   * template.
   */
  record RenewStatefulSet() implements Step {}

  /** Writes a recovery into the status, with optimistic locking, and then onto the StatefulSet. */
  record RecordRecovery(Recovery recovery) implements Step {}

  /** Makes a survivor the only voter of a cluster with a new ID. */
  record Recover(Recovery recovery) implements Step {}

  /** Marks each of these volume claims with its own UID. */
  record MarkClaimUids(List<ClaimId> claims) implements Step {}

  /** Has a cluster whose volumes went back in time skip revisions, and then records that. */
  record SkipRevisions(long cluster) implements Step {}

  /** Records that a cluster whose volumes went back in time has skipped revisions already. */
  record RecordSkip() implements Step {}

  /** Labels this pod as the leader's, and removes the label from all others. */
  record LabelLeader(int ordinal) implements Step {}

  /**
   * Makes a primary a standby. It also gives a standby the password in root's Secret.
   *
   * @param primary whether the cluster is still the primary
   */
  record Demote(long cluster, boolean primary) implements Step {}

  /** Creates the Deployment or Job of a task, in the place of the one that was observed. */
  record StartTask(Task task) implements Step {}

  /** Deletes the Deployment or Job of a task that was observed. */
  record DeleteTask(Task task) implements Step {}

  /**
   * Identifies a volume claim.
   *
   * @param uid UID of the claim; a later claim with the same name has another one
   */
  record ClaimId(int ordinal, String uid) {
    static ClaimId of(Claim claim) {
      return new ClaimId(claim.ordinal(), claim.uid());
    }
  }
}
