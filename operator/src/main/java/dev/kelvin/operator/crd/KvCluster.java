package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.stream.Collectors;

/**
 * The custom resource KvCluster: a cluster that the operator founds, scales, upgrades and repairs.
 */
@JsonClassDescription(
    "A replicated key-value store with etcd's API. The operator creates, scales, upgrades and repairs it.")
@Group("kelvin.dev")
@Version("v1alpha1")
@Kind("KvCluster")
@Plural("kvclusters")
@ShortNames("kv")
@AdditionalPrinterColumn(
    name = "Ready",
    jsonPath = ".status.readyReplicas",
    type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(
    name = "Desired",
    jsonPath = ".spec.replicas",
    type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(
    name = "Available",
    jsonPath = ".status.conditions[?(@.type==\"Available\")].status")
@AdditionalPrinterColumn(
    name = "Degraded",
    jsonPath = ".status.conditions[?(@.type==\"Degraded\")].status")
@AdditionalPrinterColumn(
    name = "Hibernated",
    jsonPath = ".status.conditions[?(@.type==\"Hibernated\")].status")
@AdditionalPrinterColumn(name = "Role", jsonPath = ".status.role")
@AdditionalPrinterColumn(
    name = "Lag",
    jsonPath = ".status.standby.lagSeconds",
    type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(name = "Leader", jsonPath = ".status.leader")
@AdditionalPrinterColumn(name = "Version", jsonPath = ".status.version")
@AdditionalPrinterColumn(name = "Security", jsonPath = ".status.security")
@AdditionalPrinterColumn(name = "Operation", jsonPath = ".status.operation.kind")
@AdditionalPrinterColumn(
    name = "Age",
    jsonPath = ".metadata.creationTimestamp",
    type = AdditionalPrinterColumn.Type.DATE)
@AdditionalPrinterColumn(
    name = "Backed-Up",
    jsonPath = ".status.backup.restorableTo.time",
    priority = 1)
@AdditionalPrinterColumn(name = "Cluster-ID", jsonPath = ".status.clusterId", priority = 1)
@AdditionalPrinterColumn(
    name = "Certificates-Expire",
    jsonPath = ".status.certificatesExpireAt",
    priority = 1)
@AdditionalPrinterColumn(
    name = "Confirmed",
    jsonPath = ".status.confirmedAt",
    type = AdditionalPrinterColumn.Type.DATE,
    priority = 1)
@AdditionalPrinterColumn(
    name = "Message",
    jsonPath = ".status.conditions[?(@.type==\"Ready\")].message",
    priority = 1)
@ValidationRule(
    value =
        "!has(self.spec.recovery) || self.spec.recovery.survivor.startsWith(self.metadata.name + '-')",
    message = "recovery.survivor must be a pod of this cluster: its name, a dash and a number",
    fieldPath = ".spec.recovery.survivor")
@ValidationRule(
    value =
        "self.?status.observedGeneration.orValue(-1) >= 0 || self.metadata.name.matches('^[a-z]([-a-z0-9]{0,50}[a-z0-9])?$')",
    message =
        "the name of a KvCluster begins with a letter and has at most 52 small letters, digits and dashes: its pods and services are named after it")
@ValidationRule(
    value =
        "has(self.spec.storage.ephemeral) || !has(self.spec.storage.size) || !isQuantity(self.spec.storage.size.replace('B', '')) || has(oldSelf.spec.storage.size) && quantity(self.spec.storage.size.replace('B', '')).compareTo(quantity(oldSelf.spec.storage.size.replace('B', ''))) >= 0 || quantity(self.spec.storage.size.replace('B', '')).compareTo(quantity('128Mi')) >= 0",
    message = "storage.size cannot shrink below 128Mi, which a member needs",
    fieldPath = ".spec.storage.size")
@ValidationRule(
    value =
        "self.?status.observedGeneration.orValue(-1) >= 0 || !self.spec.?bootstrap.fromEtcd.cutover.hasValue()",
    message =
        "the cutover stops all writes in etcd: create the KvCluster without it, and set it when the cluster follows",
    fieldPath = ".spec.bootstrap.fromEtcd.cutover")
@ValidationRule(
    value =
        "!self.spec.?bootstrap.fromEtcd.abandon.orValue(false) || oldSelf.spec.?bootstrap.fromEtcd.abandon.orValue(false) || !(self.?status.migration.phase.orValue('') in ['CuttingOver', 'Done'])",
    message =
        "the migration cannot be abandoned during a cutover or after its success: then a snapshot is the way back to etcd",
    fieldPath = ".spec.bootstrap.fromEtcd.abandon")
@ValidationRule(
    value =
        "self.?status.observedGeneration.orValue(-1) >= 0 || !self.spec.?standby.orValue(false) || !(self.spec.?bootstrap.fromEtcd.hasValue() || self.spec.?bootstrap.fromSnapshot.hasValue())",
    message = "a new standby gets its data from backup.target: remove bootstrap",
    fieldPath = ".spec.bootstrap")
public class KvCluster extends CustomResource<KvClusterSpec, KvClusterStatus>
    implements Namespaced {
  private static final long serialVersionUID = 1;

  /** Ignores unknown fields, because a later release may have written them. */
  private static final KubernetesSerialization READER =
      new KubernetesSerialization(
          new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES), true);

  @JsonIgnore private String unreadable = "";

  @JsonIgnore private boolean defaultResources;

  @JsonIgnore private MemberMemory memory = MemberMemory.UNKNOWN;

  /**
   * Why the spec cannot be read; empty if it can. The API server may contain a spec that was stored
   * before the schema refused it. Such a spec must not prevent anybody from reading a list of
   * clusters.
   */
  public String unreadable() {
    return unreadable;
  }

  /** Whether the members get default resources. Not stored: each observation finds it out. */
  public boolean defaultResources() {
    return defaultResources;
  }

  public void defaultResources(boolean defaulted) {
    defaultResources = defaulted;
  }

  public MemberMemory memory() {
    return memory;
  }

  public void memory(MemberMemory observed) {
    memory = observed;
  }

  @Override
  @JsonProperty("spec")
  public KvClusterSpec getSpec() {
    return spec;
  }

  @Override
  @JsonIgnore
  public void setSpec(KvClusterSpec spec) {
    this.spec = spec;
  }

  @JsonSetter("spec")
  void readSpec(JsonNode content) {
    try {
      spec = READER.convertValue(content, KvClusterSpec.class);
    } catch (IllegalArgumentException e) {
      unreadable = e.getCause() instanceof JsonMappingException j ? told(j) : e.getMessage();
    }
  }

  @Override
  @JsonProperty("status")
  public KvClusterStatus getStatus() {
    return status;
  }

  @Override
  @JsonIgnore
  public void setStatus(KvClusterStatus status) {
    this.status = status;
  }

  @JsonSetter("status")
  void readStatus(JsonNode content) {
    status = READER.convertValue(content, KvClusterStatus.class);
  }

  /** The path of the field as people write it, and what is wrong with it. */
  private static String told(JsonMappingException e) {
    return e.getPath().stream()
        .map(
            r -> r.getFieldName() == null ? "[%d]".formatted(r.getIndex()) : "." + r.getFieldName())
        .collect(Collectors.joining("", "spec", ": " + e.getOriginalMessage()));
  }

  @Override
  protected KvClusterSpec initSpec() {
    return null;
  }

  @Override
  protected KvClusterStatus initStatus() {
    return null;
  }
}
