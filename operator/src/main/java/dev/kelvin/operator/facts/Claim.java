package dev.kelvin.operator.facts;

import java.time.Instant;
import java.util.Optional;

/**
 * A volume claim of a pod.
 *
 * @param uid UID of this claim; a later claim with the same name has another one
 * @param founding founding that the claim is marked with
 * @param bytes requested size
 * @param capacity size of the volume in bytes; 0 while there is none
 * @param expandable whether the storage class allows the volume to grow
 * @param deleting whether Kubernetes deletes the claim: it is being deleted, or its owner was
 * @param owned whether its owners match {@code spec.storage.whenDeleted}, or are never changed
 *     because a person created the claim
 * @param provided whether somebody else than the controller of the present StatefulSet created the
 *     claim; its volume may have data although its pod has never run
 * @param inherited whether the claim is of a cluster that an earlier KvCluster has founded
 * @param storageClass empty if the claim names none
 * @param provisioned whether its volume was made for it, so that another one can be made
 * @param spare whether it is marked as made for the spare of a replacement
 * @param abandonedBy ID of the cluster that has given its volume up for a replacement; 0 for none
 */
public record Claim(
    int ordinal,
    String uid,
    Optional<Founding> founding,
    long bytes,
    long capacity,
    boolean expandable,
    boolean deleting,
    boolean owned,
    boolean provided,
    boolean inherited,
    String storageClass,
    Origin origin,
    Instant created,
    boolean provisioned,
    boolean spare,
    long abandonedBy,
    UidMark uidMark) {
  /** Whose UID a claim is marked with. A restore keeps the mark, and gives the claim a new UID. */
  public enum UidMark {
    NONE,
    OWN,
    FOREIGN
  }

  /** What a claim was made from. */
  public enum Origin {
    /** The claim template of the present StatefulSet. */
    TEMPLATE,
    /** That of an earlier StatefulSet of this KvCluster. */
    EARLIER_TEMPLATE,
    /** Anything else. Such a claim can be meant for a volume with data. */
    OTHER
  }
}
