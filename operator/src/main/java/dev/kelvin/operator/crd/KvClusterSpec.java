package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import dev.kelvin.operator.facts.Wanted;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.model.annotation.SpecReplicas;
import java.util.List;

/** The spec of a KvCluster: the desired state of the cluster. */
@JsonClassDescription(
    "The desired state of the cluster. An empty spec means three members with volumes of 10Gi, TLS and authentication. You can change every field later, unless its description says otherwise.")
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
    value = "!(has(self.version) && has(self.image))",
    message = "set version or image, not both: an image brings its own version")
@ValidationRule(
    value =
        "!has(self.tls) || !self.?tls.enabled.orValue(true) || !has(self.pod) || !has(self.pod.volumes) || self.pod.volumes.all(v, v.name != 'kelvin-tls')",
    message = "with tls, the volume kelvin-tls is the operator's: choose another name")
@ValidationRule(
    value =
        "!has(self.tls) || !self.?tls.enabled.orValue(true) || !has(self.pod) || !has(self.pod.volumeMounts) || self.pod.volumeMounts.all(m, m.mountPath != '/etc/kelvin-tls')",
    message = "with tls, /etc/kelvin-tls is mounted already: choose another mountPath")
@ValidationRule(
    value =
        "self.?auth.enabled.orValue(true) || !self.?tls.enabled.orValue(true) || self.?tls.clientCertificates.orValue('') != 'None'",
    message =
        "tls.clientCertificates: None needs auth.enabled: true, or everybody could read and write")
@ValidationRule(
    value =
        "self.?auth.enabled.orValue(true) || !has(self.tenantNamespaces) || size(self.tenantNamespaces) == 0",
    message = "tenantNamespaces needs auth.enabled: true, or every tenant could read all keys")
@ValidationRule(
    value =
        "self.?auth.enabled.orValue(true) || !self.?bootstrap.fromEtcd.userSecretName.hasValue()",
    message = "an etcd with users needs auth.enabled: true, or everybody could read its keys here")
@ValidationRule(
    value =
        "has(self.backup) || !self.?bootstrap.fromBackup.hasValue() || has(self.bootstrap.fromBackup.target)",
    message = "bootstrap.fromBackup needs a target, unless backup.target is meant")
@ValidationRule(
    value =
        "self.?auth.enabled.orValue(true) || self.?tls.enabled.orValue(true) || !self.?bootstrap.fromEtcd.tlsSecretName.hasValue()",
    message =
        "an etcd with TLS needs tls.enabled: true or auth.enabled: true, or everybody could read its keys here")
@ValidationRule(
    value = "!self.?hibernate.orValue(false) || !self.?storage.ephemeral.hasValue()",
    message = "hibernate needs volumes: with storage.ephemeral, the data would end with the pods")
@ValidationRule(
    value =
        "!self.?standby.orValue(false) || self.?backup.target.url.hasValue() && self.backup.?continuous.orValue(true)",
    message =
        "standby needs backup.target.url, the same as the primary has, and continuous backups")
public record KvClusterSpec(
    @JsonPropertyDescription(
            "Number of members: 1, 3, 5 or 7. A cluster of 3 tolerates the loss of one member, a cluster of 5 of two, and a cluster of 7 of three. You can change the number at any time, also with kubectl scale.")
        @SpecReplicas
        @Default("3")
        @ValidationRule(
            value = "self in [1, 3, 5, " + Wanted.MAX_REPLICAS + "]",
            message =
                "replicas must be 1, 3, 5 or 7: an even number bears no more failures than one less, and more than 7 only cost")
        Integer replicas,
    @JsonPropertyDescription(
            "Version of Kelvin, 0.6.0 or later. It is the tag of the operator's default image. If neither version nor image is set, the members have the version of the operator. A change causes a rolling update, one pod at a time, the leader last.")
        @Size(min = 1, max = 64)
        @Pattern("^[A-Za-z0-9_][-A-Za-z0-9_.]*$")
        String version,
    @JsonPropertyDescription(
            "Image to use instead of the default one, for example from your own registry. It cannot be combined with version. A change causes a rolling update.")
        @Size(min = 1, max = 512)
        String image,
    @JsonPropertyDescription("Where the members keep their data, and what happens to it later.")
        @Default("{}")
        Storage storage,
    @JsonPropertyDescription(
            "CPU and memory of each member, as in a container's resources (kubectl explain pod.spec.containers.resources). The operator divides the memory limit between the JVM and the store. Default: requests of 200m and 512Mi, and a limit of 1Gi, each unless you name that resource. The default memory is never less than the members had, and rises if their data need more. A cluster from before 0.6.0 gets no defaults.")
        ResourceRequirements resources,
    @JsonPropertyDescription(
            "Settings of the members. Sizes also take the units of Kubernetes, such as 8Gi. A change causes a rolling update.")
        NodeSettings node,
    @JsonPropertyDescription("Additional settings of the pods.") PodExtras pod,
    @JsonPropertyDescription("The services that clients use.") Services services,
    @JsonPropertyDescription("Protocols for clients, in addition to etcd's gRPC API.")
        Protocols protocols,
    @JsonPropertyDescription(
            "TLS on all ports. A new cluster has it unless enabled is false. The operator makes the certificates and renews them. If you remove this field or one of its own, the cluster keeps what it has. Switching TLS on or off causes rolling updates.")
        Tls tls,
    @JsonPropertyDescription(
            "Users and their passwords. Clients of a new cluster have to log in unless enabled is false. The Secret NAME-app has all that an application needs, and NAME-root has the password of root. If you remove this field or one of its own, the cluster keeps what it has.")
        Auth auth,
    @JsonPropertyDescription(
            "Namespaces whose KvTenants can use the cluster. A new cluster has none, not even its own. If you remove an entry, its tenants lose their access, and their keys stay. If you remove the whole field, the entries stay. Needs auth.")
        @Size(max = 1024)
        List<TenantNamespace> tenantNamespaces,
    @JsonPropertyDescription("Who can connect to the pods.") Network network,
    @JsonPropertyDescription("How Prometheus collects the metrics of the members.") Metrics metrics,
    @JsonPropertyDescription(
            "Labels and annotations for all objects of the cluster, such as services, pods and volume claims. A change causes a rolling update. Existing volume claims keep their labels and annotations.")
        InheritedMetadata inheritedMetadata,
    @JsonPropertyDescription(
            "If true, the operator changes nothing and only updates the status. The cluster continues to serve.")
        @Default("false")
        Boolean paused,
    @JsonPropertyDescription(
            "If true, the pods stop and the volumes stay. With spec.backup, a last snapshot is saved first. Set it to false to wake the cluster. Default: false.")
        Boolean hibernate,
    @JsonPropertyDescription(
            "Where the first data of the cluster comes from. Without this field, it restores the newest backup in spec.backup.target, and starts empty if there is none. Once it has the data, this field has no effect.")
        Bootstrap bootstrap,
    @JsonPropertyDescription(
            "Continues the cluster with one surviving member after most members were lost for good. The status says when this is necessary, and which member has the most data. Data that only the lost members had is lost.")
        Recovery recovery,
    @JsonPropertyDescription(
            "CPU and memory of each container that migrates, backs up or restores the cluster. Default: requests of 50m and 192Mi, and a limit of 768Mi. A restore has the limit of a member if that is higher. Half of a higher limit is for the heap.")
        ResourceRequirements taskResources,
    @JsonPropertyDescription(
            "Backups: snapshots on a schedule, and every change between them. They stay when you remove this field or delete the cluster.")
        Backup backup,
    @JsonPropertyDescription(
            "If true, the cluster follows the backups of a primary in backup.target, and takes no writes. A primary hands over when you set it. A standby takes over when you remove it, as soon as the primary has handed over. Default: false.")
        Boolean standby,
    @JsonPropertyDescription(
            "Opens a standby or a fenced cluster without its primary, and loses the writes that it lacks. It takes effect only if it is status.standby.epoch + 1 and standby is false, so an old manifest cannot repeat it.")
        @Min(1)
        Long failover,
    @JsonPropertyDescription(
            "The timeline that a standby is to follow, as 16 hex digits. The cluster discards what it has beyond that timeline. Only needed if the status asks for it.")
        @Pattern("^[0-9a-f]{16}$")
        String standbyTimeline,
    @JsonPropertyDescription(
            "How long the Kubernetes node of a member may be unreachable before the member is replaced on another one, and its volume claim is deleted. For example 90s, 30m or 2h, or never. A cordoned node is waited for. The operator needs the right to list Kubernetes nodes. If you remove this field, its value stays. Default for a new cluster: 10m.")
        @Pattern("^(never|[1-9][0-9]{0,4}[smh])$")
        String replaceUnreachableAfter) {}
