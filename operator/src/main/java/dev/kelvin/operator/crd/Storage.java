package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;

/** The field {@code spec.storage}: where the cluster keeps its data. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
    value =
        "has(self.ephemeral) == has(oldSelf.ephemeral) && (!has(self.ephemeral) || self.ephemeral == oldSelf.ephemeral)",
    message =
        "storage.ephemeral cannot be changed: create another KvCluster and move the data there")
@ValidationRule(
    value = "!(has(self.ephemeral) && has(self.storageClassName))",
    message = "storage.storageClassName is for volumes; leave it away with storage.ephemeral")
public record Storage(
    @JsonPropertyDescription(
            "Size of each member's volume, or of its ephemeral storage. The members refuse writes before they exceed it. Volumes grow if their storage class allows it. Otherwise the members move to new volumes one at a time. A smaller size needs allowShrink. If you remove this field, the size stays. Default for a new cluster: 10Gi.")
        @Size(min = 1, max = 32)
        @Pattern(NodeSettings.BYTES)
        String size,
    @JsonPropertyDescription(
            "Storage class of the volumes. If you change it, the members move to new volumes one at a time, and the old claims are deleted. If you remove this field, the class stays. A new cluster without it has the default class of the Kubernetes cluster.")
        @Size(min = 1, max = 253)
        @Pattern("^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$")
        String storageClassName,
    @JsonPropertyDescription(
            "Keeps the data without a volume: on the disk of the Kubernetes node (Disk), or in memory (Memory), which counts against the memory limit. The data of a pod is lost with the pod, and a new pod gets it from the other members. Without this field, the data is in volumes. Cannot be changed.")
        Ephemeral ephemeral,
    @JsonPropertyDescription(
            "What happens to the volume claim of a member that is removed because the cluster is scaled down: Retain or Delete. If the cluster is scaled up later, the old data in a retained claim is set aside.")
        @Default("Retain")
        AfterUse whenScaled,
    @JsonPropertyDescription(
            "What happens to the volume claims when the KvCluster is deleted: Retain or Delete. A new KvCluster with the same name continues with the data in retained claims.")
        @Default("Retain")
        AfterUse whenDeleted,
    @JsonPropertyDescription(
            "If true, a smaller size moves the members to smaller volumes. That size must be at least three times that of the store. Default: false, so that an old manifest shrinks nothing.")
        Boolean allowShrink) {

  /** Storage without a volume. Its data is lost with the pod. */
  public enum Ephemeral {
    Disk,
    Memory
  }

  /** What happens to a volume claim that is no longer used. */
  public enum AfterUse {
    Retain,
    Delete
  }
}
