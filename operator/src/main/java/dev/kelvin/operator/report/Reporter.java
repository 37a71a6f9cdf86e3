package dev.kelvin.operator.report;

import com.google.common.collect.Range;
import dev.kelvin.operator.children.Access;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.crd.KeptStatus;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.crd.KvClusterStatus.MemberStatus;
import dev.kelvin.operator.decide.Decision;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.Recorded;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.events.v1.EventBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Objects;
import java.util.Optional;

/**
 * Writes the status and the events of clusters. The status is written with optimistic locking, so
 * that no record is lost if another client writes at the same time.
 */
public final class Reporter {
  /** The API server refuses events with a longer note. It counts bytes in UTF-8. */
  private static final int LONGEST_NOTE = 1024;

  /** A status that has not changed is written again after this time, to show that it is true. */
  private static final Duration CONFIRMATION = Duration.ofSeconds(30);

  /**
   * The same for a status in which only the log position has changed, as it does with each write.
   */
  private static final Duration POSITION_PAUSE = Duration.ofSeconds(5);

  private static final DateTimeFormatter MICROS =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'").withZone(ZoneOffset.UTC);

  private final KubernetesClient client;
  private final String instance;

  /**
   * @param instance name of the operator's pod, which each event contains
   */
  public Reporter(KubernetesClient client, String instance) {
    this.client = client;
    this.instance = instance;
  }

  /**
   * Writes the status that follows from a decision, unless it was written recently.
   *
   * @param read the cluster as it was read, or as an earlier write returned it
   * @param recorded the records that the status is to contain
   * @return the cluster after the write
   * @throws KubernetesClientException with 409 if another client has written in the meantime
   */
  public KvCluster status(
      KvCluster read, Facts facts, Recorded recorded, Decision decision, Instant now) {
    var after =
        StatusReport.status(
            facts, recorded, decision, read.getStatus(), Children.names(read).selector(), now);
    boolean moved = !Records.position(after).equals(Records.position(read.getStatus()));
    return write(read, after, moved ? POSITION_PAUSE : CONFIRMATION, now);
  }

  /**
   * Reports in the status why nothing can be decided for a cluster, unless the status already says
   * so.
   *
   * @param reason reason of the conditions, in CamelCase
   * @throws KubernetesClientException with 409 if another client has written in the meantime
   */
  public void undecided(KvCluster read, String reason, String message, Instant now) {
    write(
        read,
        StatusReport.undecided(
            read.getStatus(), read.getMetadata().getGeneration(), reason, message, now),
        CONFIRMATION,
        now);
  }

  /**
   * Records what the omitted fields of a spec keep, unless the status says so already.
   *
   * @return the cluster after the write
   * @throws KubernetesClientException with 409 if another client has written in the meantime
   */
  public KvCluster records(KvCluster read, Access access, KeptStatus kept, Instant now) {
    return Access.recorded(read).equals(Optional.of(access)) && kept.equals(read.getStatus().kept())
        ? read
        : write(read, StatusReport.withRecords(read.getStatus(), access, kept), CONFIRMATION, now);
  }

  private KvCluster write(KvCluster read, KvClusterStatus after, Duration pause, Instant now) {
    var before = read.getStatus();
    if (before != null && same(before, after) && isConfirmed(before, pause, now)) {
      return read;
    }
    var written = new KvCluster();
    written.setMetadata(read.getMetadata());
    written.setSpec(read.getSpec());
    written.setStatus(after);
    // This uses optimistic locking: the request contains the version of the object that was read.
    return client.resource(written).updateStatus();
  }

  private static boolean isConfirmed(KvClusterStatus status, Duration within, Instant now) {
    return status.confirmedAt() != null
        && Range.openClosed(StatusReport.time(now.minus(within)), StatusReport.time(now))
            .contains(status.confirmedAt());
  }

  /**
   * Whether two statuses are equal, whenever they were confirmed and at whatever log position. The
   * lag of members is compared in thousands of entries, because under load it is different in every
   * round.
   */
  static boolean same(KvClusterStatus a, KvClusterStatus b) {
    return Serialization.asJson(rounded(a)).equals(Serialization.asJson(rounded(b)));
  }

  private static KvClusterStatus rounded(KvClusterStatus s) {
    var members = s.members() == null ? null : s.members().stream().map(Reporter::rounded).toList();
    return new KvClusterStatus(
        s.observedGeneration(),
        s.conditions(),
        s.replicas(),
        s.readyReplicas(),
        s.selector(),
        s.leader(),
        s.version(),
        s.clusterId(),
        members == null || members.isEmpty() ? null : members,
        s.operation(),
        s.founding(),
        s.recovery(),
        s.auth(),
        s.storageCapacity(),
        s.certificatesExpireAt(),
        s.migration(),
        s.backup(),
        s.restored(),
        s.security(),
        s.access(),
        s.kept(),
        s.role(),
        s.standby(),
        null,
        s.revisionsSkippedAt(),
        null);
  }

  private static MemberStatus rounded(MemberStatus m) {
    Long lag = m.lag() == null ? null : Long.valueOf(m.lag() / 1000);
    return new MemberStatus(
        m.pod(), m.id(), m.role(), m.healthy(), lag, m.version(), m.abstention());
  }

  /**
   * Writes an event.
   *
   * @throws KubernetesClientException if the event cannot be written, which does not affect the
   *     cluster
   */
  public void tell(HasMetadata resource, Story story, Instant now) {
    var meta = resource.getMetadata();
    var event =
        new EventBuilder()
            .withNewMetadata()
            .withGenerateName(meta.getName() + "-")
            .withNamespace(meta.getNamespace())
            .endMetadata()
            .withRegarding(
                new ObjectReferenceBuilder()
                    .withApiVersion(resource.getApiVersion())
                    .withKind(resource.getKind())
                    .withNamespace(meta.getNamespace())
                    .withName(meta.getName())
                    .withUid(Objects.requireNonNull(meta.getUid()))
                    .build())
            .withType(story.warning() ? "Warning" : "Normal")
            .withReason(story.reason())
            .withAction(story.reason())
            .withNote(cut(story.message()))
            .withReportingController("kelvin.dev/operator")
            .withReportingInstance(instance)
            .withNewEventTime(MICROS.format(now))
            .build();
    client.resource(event).create();
  }

  /** Cuts a note to the length that the API server accepts, but not within a character. */
  static String cut(String note) {
    var bytes = note.getBytes(StandardCharsets.UTF_8);
    if (bytes.length <= LONGEST_NOTE) {
      return note;
    }
    int end = LONGEST_NOTE;
    // The bytes of a character after its first one are 10xxxxxx.
    while ((bytes[end] & 0xc0) == 0x80) {
      end--;
    }
    return new String(bytes, 0, end, StandardCharsets.UTF_8);
  }
}
