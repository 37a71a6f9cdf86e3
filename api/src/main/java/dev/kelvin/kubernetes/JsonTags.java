package dev.kelvin.kubernetes;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * How the JSON of Kubernetes differs from its protobuf. The tags and pointers of its Go types
 * decide that, and the protobuf schema does not have them.
 */
@NullMarked
final class JsonTags {
  /** Structs whose fields belong to the struct around them. */
  private static final Set<String> INLINED =
      fields(
          """
          * localObjectReference deviceConfiguration
          EphemeralContainer ephemeralContainerCommon
          IngressRule ingressRuleValue
          NamedRuleWithOperations ruleWithOperations
          PersistentVolumeSpec persistentVolumeSource
          Probe handler
          RuleWithOperations rule
          Volume volumeSource
          """);

  private static final Map<String, String> NAMES =
      Map.of(
          "aPIGroup", "apiGroup",
          "Expression", "expression",
          "Name", "name",
          "Webhooks", "webhooks");

  /** Fields that the protobuf always has, and JSON only unless they are 0, false or no time. */
  private static final Set<String> OMITTED_ZEROS =
      fields(
          """
          * readOnly observedGeneration minReadySeconds partition stdin stdinOnce tty
          * chapAuthDiscovery chapAuthSession sslEnabled
          ContainerImage sizeBytes
          ContainerPort hostPort
          ContainerStateTerminated signal
          DaemonSetStatus updatedNumberScheduled numberAvailable numberUnavailable
          DeploymentSpec paused
          DeploymentStatus replicas updatedReplicas readyReplicas availableReplicas
          DeploymentStatus unavailableReplicas
          DeviceSubRequest count
          Event count
          EventSeries count
          ExactDeviceRequest count
          HorizontalPodAutoscalerStatus currentReplicas
          JobStatus active succeeded failed
          NodeSpec unschedulable
          ObjectMeta generation creationTimestamp
          PodSpec hostNetwork hostPID hostIPC
          PriorityClass globalDefault
          Probe initialDelaySeconds timeoutSeconds periodSeconds successThreshold failureThreshold
          ReplicaSetStatus fullyLabeledReplicas readyReplicas availableReplicas
          ReplicationControllerStatus fullyLabeledReplicas readyReplicas availableReplicas
          ResourcePolicyRule clusterScope
          ServiceBackendPort number
          ServicePort nodePort
          ServiceSpec healthCheckNodePort publishNotReadyAddresses
          StatefulSetStatus readyReplicas currentReplicas updatedReplicas
          """);

  /** The exceptions from those, and the strings that can be empty in the JSON of a valid object. */
  private static final Set<String> KEPT_ZEROS =
      fields(
          """
          AttachedVolume devicePath
          AzureDiskVolumeSource fsType readOnly
          CSIVolumeSource fsType readOnly
          Condition message reason
          ContainerStatus image imageID
          Event reportingComponent reportingInstance
          GRPCAction service
          GroupResource group
          HTTPHeader value
          HostPathVolumeSource type
          LeaseSpec holderIdentity
          LocalVolumeSource fsType
          MetricStatus type
          NodeAddress address
          NodeRuntimeHandler name
          NodeSystemInfo machineID systemUUID bootID kernelVersion osImage containerRuntimeVersion
          NodeSystemInfo kubeletVersion kubeProxyVersion operatingSystem architecture
          PersistentVolumeClaimSpec storageClassName volumeAttributesClassName
          PodDNSConfigOption value
          RangeAllocation range data
          RoleRef apiGroup
          RollingUpdateStatefulSetStrategy partition
          StatefulSetSpec serviceName
          Sysctl value
          TypedLocalObjectReference apiGroup
          TypedObjectReference apiGroup namespace
          discovery.v1.EndpointPort name
          """);

  private JsonTags() {}

  /** Each line has a message, or * for any, and then its fields. */
  private static Set<String> fields(String table) {
    var fields = new HashSet<String>();
    for (var line : table.lines().toList()) {
      var words = line.split(" ", -1);
      for (int i = 1; i < words.length; i++) {
        fields.add(words[0] + "." + words[i]);
      }
    }
    return fields;
  }

  private static boolean has(Set<String> table, String message, FieldDescriptorProto field) {
    var name = "." + field.getName();
    return table.contains("*" + name)
        || table.contains(message.substring(message.lastIndexOf('.') + 1) + name)
        || table.contains(message.replace(".k8s.io.api.", "") + name);
  }

  static String name(FieldDescriptorProto field) {
    return NAMES.getOrDefault(field.getName(), field.getName());
  }

  static boolean isInlined(String message, FieldDescriptorProto field) {
    return has(INLINED, message, field);
  }

  /** Whether JSON leaves a field out that is 0 or empty in the protobuf. */
  static boolean omitsZero(String message, FieldDescriptorProto field) {
    boolean text =
        field.getType() == FieldDescriptorProto.Type.TYPE_STRING
            || field.getType() == FieldDescriptorProto.Type.TYPE_BYTES;
    return (text || has(OMITTED_ZEROS, message, field)) && !has(KEPT_ZEROS, message, field);
  }
}
