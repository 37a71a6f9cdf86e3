package dev.kelvin.operator.facts;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The part of a cluster's spec that decisions depend on.
 *
 * @param name name of the KvCluster; the names of its pods begin with it
 * @param generation generation of the spec
 * @param replicas number of voters: 1, 3, 5 or 7
 * @param children digest of the image and of everything in the spec that affects the pod template
 * @param paused whether the operator must not change anything
 * @param ephemeral whether the data of a pod is lost with the pod
 * @param volumeBytes size of a volume; 0 if the storage is ephemeral
 * @param deleteClaims whether to delete the volume claim of a member that is removed because the
 *     cluster is scaled down
 * @param leaderService whether there is a service that leads to the leader
 * @param founding the snapshot to found the cluster from; empty if the cluster begins without data
 * @param recovery the recovery from a lost quorum that the spec asks for
 * @param hibernate whether the cluster is to have no pods
 * @param storageClass empty for the default class
 * @param replaceUnreachableAfter empty if members on unreachable Kubernetes nodes stay
 * @param allowShrink whether a new volume may be smaller than the one before
 * @param replacedMember ID of the member whose replacement somebody has requested; 0 for none
 */
public record Wanted(
    String name,
    long generation,
    int replicas,
    String children,
    boolean paused,
    boolean ephemeral,
    long volumeBytes,
    boolean deleteClaims,
    boolean leaderService,
    Optional<FromSnapshot> founding,
    Optional<RecoveryWish> recovery,
    boolean hibernate,
    List<Slip> slips,
    Standby.Wish role,
    String storageClass,
    Optional<Duration> replaceUnreachableAfter,
    boolean allowShrink,
    long replacedMember) {
  /** The largest {@code spec.replicas}. The schema refuses more. */
  public static final int MAX_REPLICAS = 7;

  public Wanted {
    if (replicas < 1) {
      throw new IllegalArgumentException("replicas: " + replicas);
    }
  }

  /** The name of a pod, which is also the name of its node. */
  public String pod(int ordinal) {
    return name + "-" + ordinal;
  }

  /**
   * The snapshot to found the cluster from.
   *
   * @param children digest of the StatefulSet while its pods mount the snapshot
   * @param bumped whether the new cluster begins after all revisions of the old one
   */
  public record FromSnapshot(String children, boolean bumped) {}

  /**
   * A recovery that the spec asks for.
   *
   * @param name name of the recovery; the last name is never carried out again
   * @param survivor name of the pod whose data is kept; there may be no such pod
   */
  public record RecoveryWish(String name, String survivor) {}
}
