package dev.kelvin.operator.facts;

import java.time.Instant;
import java.util.Optional;

/**
 * The StatefulSet of the cluster.
 *
 * @param replicas number of pods that it is to have
 * @param revision hash that pods of the present template have; empty if it is not settled
 * @param settled whether its controller has seen the present template
 * @param children digest that it was applied with; empty if it has to be applied again in any case
 * @param founding founding that it is marked with
 * @param recovery recovery that it is marked with
 * @param volumeBytes size of the volumes in its claim template; 0 if the storage is ephemeral
 * @param snapshot whether the pods of its template mount a snapshot to found the cluster from
 * @param ours whether it belongs to this KvCluster: the KvCluster owns it, or it has no owner and
 *     the cluster's labels. A StatefulSet of a deleted KvCluster with the same name does not.
 * @param leaving since when it is being deleted. This includes the time in which Kubernetes has yet
 *     to delete it because its owner, a KvCluster with the same name, was deleted.
 * @param trouble Kubernetes' message that says why its controller cannot create a pod; empty if it
 *     can
 * @param sizeBeforeHibernation size that a hibernation has marked it with; 0 without this mark
 * @param storageClass the one in its claim template; empty if that names none
 */
public record StatefulSet(
    int replicas,
    String revision,
    boolean settled,
    String children,
    Optional<Founding> founding,
    Optional<Recovery> recovery,
    long volumeBytes,
    boolean snapshot,
    boolean ours,
    Optional<Instant> leaving,
    String trouble,
    int sizeBeforeHibernation,
    String storageClass) {}
