package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Size;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.model.annotation.LabelSelector;
import io.fabric8.kubernetes.model.annotation.StatusReplicas;
import java.util.List;

/**
 * The status of a KvCluster: the state of the cluster as last observed, and what the operator has
 * to remember about it.
 */
@JsonClassDescription("The state of the cluster as last observed, and the operator's own records.")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record KvClusterStatus(
    @JsonPropertyDescription("Generation of the spec that this status describes.")
        Long observedGeneration,
    @JsonPropertyDescription(
            "Ready: the cluster matches its spec, and serves unless it hibernates. Available: clients can read and write, or only read if the cluster is no primary; Unknown if only the operator gets no answer. Progressing: an operation is in progress. Degraded: something is wrong; the message says what, and what to do. Stalled: the operator cannot continue until somebody does something. AtRisk: the cluster works, but somebody should act soon. Hibernated: the pods are stopped, as spec.hibernate asks.")
        List<Condition> conditions,
    @JsonPropertyDescription("Number of pods of the StatefulSet.") @StatusReplicas Integer replicas,
    @JsonPropertyDescription("Number of healthy voters.") Integer readyReplicas,
    @JsonPropertyDescription("Selector of the pods, for kubectl scale and autoscalers.")
        @LabelSelector
        String selector,
    @JsonPropertyDescription("Pod of the leader.") String leader,
    @JsonPropertyDescription("Version that the members run. If they differ, the lowest one.")
        String version,
    @JsonPropertyDescription("ID of the cluster, in hexadecimal.") String clusterId,
    @JsonPropertyDescription("The members, as the leader knows them, or as they were last known.")
        List<MemberStatus> members,
    @JsonPropertyDescription("The operation in progress.") OperationStatus operation,
    @JsonPropertyDescription(
            "How the cluster was created. The operator records this before it creates the cluster, and never creates a second one.")
        FoundingStatus founding,
    @JsonPropertyDescription("The last recovery from a lost quorum that the spec asked for.")
        RecoveryStatus recovery,
    @JsonPropertyDescription(
            "The users and roles for which the operator is responsible. It deletes those that the spec no longer declares.")
        AuthStatus auth,
    @JsonPropertyDescription("Capacity of the largest volume.") @Size(max = 32)
        String storageCapacity,
    @JsonPropertyDescription(
            "Time at which the certificates expire. The operator renews its own long before.")
        String certificatesExpireAt,
    @JsonPropertyDescription("The migration that spec.bootstrap.fromEtcd asks for.")
        MigrationStatus migration,
    @JsonPropertyDescription("The backups that spec.backup asks for.") BackupStatus backup,
    @JsonPropertyDescription(
            "The state of the old cluster that spec.bootstrap.fromBackup has reached.")
        BackupStatus.Point restored,
    @JsonPropertyDescription(
            "What clients have to show: a certificate (TLS), a login (Auth), or both (TLS+Auth). Open means that everybody who can connect may read and write.")
        String security,
    @JsonPropertyDescription(
            "What the cluster has for tls, auth, network and tenantNamespaces, in JSON. It counts for each of their fields that the spec lacks.")
        String access,
    @JsonPropertyDescription(
            "What counts for storage.size, storage.storageClassName and replaceUnreachableAfter if the spec lacks them.")
        KeptStatus kept,
    @JsonPropertyDescription(
            "Primary: the cluster takes writes. Standby: it follows the backup of another cluster. Fenced: it was the primary until a failover.")
        String role,
    @JsonPropertyDescription("The state of a cluster that is or was a standby.")
        StandbyStatus standby,
    @JsonPropertyDescription(
            "A log position that the cluster has reached, in an opaque form. If the leader lacks it later, the volumes went back in time, and the operator has the cluster skip revisions.")
        String logPosition,
    @JsonPropertyDescription(
            "Time at which the cluster last skipped revisions because its volumes went back in time.")
        String revisionsSkippedAt,
    @JsonPropertyDescription(
            "Time at which an operator last confirmed this status. It does so about every 30 seconds, so a much older status may no longer be true.")
        String confirmedAt) {

  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record MemberStatus(
      @JsonPropertyDescription(
              "Pod of the member. Empty if the member is no pod of the StatefulSet.")
          String pod,
      @JsonPropertyDescription("ID of the member, in hexadecimal.") String id,
      @JsonPropertyDescription("Leader, Follower or Learner.") Role role,
      @JsonPropertyDescription(
              "Whether the leader hears from the member, and the member has caught up. False while no leader is known.")
          Boolean healthy,
      @JsonPropertyDescription("Number of log entries that the member is behind the leader.")
          Long lag,
      @JsonPropertyDescription("Version that the member runs.") String version,
      @JsonPropertyDescription(
              "Why the member neither votes nor answers clients, and what it waits for. Present only while it does so, after its volume went back in time.")
          String abstention) {}

  public enum Role {
    Leader,
    Follower,
    Learner
  }

  /** The operation in progress. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record OperationStatus(
      @JsonPropertyDescription(
              "Found (the bootstrap), Replace, ScaleUp, ScaleDown, ResizeVolumes, Rollout, MoveVolumes, Recover or Hibernate.")
          String kind,
      @JsonPropertyDescription("Goal of the operation.") String target,
      @JsonPropertyDescription(
              "Number of members that the cluster is to have during the operation.")
          Integer members,
      @JsonPropertyDescription("Progress of the operation.") String progress,
      @JsonPropertyDescription("Time at which the operation began.") String startedAt,
      @JsonPropertyDescription(
              "Time after which the operation counts as stuck if it makes no progress. No other operation begins before this one ends.")
          String deadline) {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record FoundingStatus(
      @JsonPropertyDescription("ID of the cluster, in hexadecimal.") String clusterId,
      @JsonPropertyDescription("ID of the data directory that created the cluster, in hexadecimal.")
          String incarnation) {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record RecoveryStatus(
      @JsonPropertyDescription("Name of the recovery, from the spec.") String name,
      @JsonPropertyDescription("BEGUN, DONE or REFUSED.") String outcome,
      @JsonPropertyDescription("Pod that continues the cluster.") String survivor,
      @JsonPropertyDescription("Member ID of this pod, in hexadecimal.") String member,
      @JsonPropertyDescription("ID of the cluster that lost its quorum, in hexadecimal.")
          String from,
      @JsonPropertyDescription("ID of the cluster that continues, in hexadecimal.") String to) {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record AuthStatus(
      @JsonPropertyDescription("Names of the roles.") List<String> roles,
      @JsonPropertyDescription("Names of the users.") List<String> users) {}
}
