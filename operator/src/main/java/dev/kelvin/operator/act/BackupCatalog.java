package dev.kelvin.operator.act;

import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.crd.BackupTarget;
import dev.kelvin.operator.crd.KvBackup;
import dev.kelvin.operator.crd.KvBackup.Phase;
import dev.kelvin.operator.crd.KvBackup.Status;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.WriterStatus;
import dev.kelvin.operator.facts.WriterStatus.Snapshot;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Shows each snapshot of a cluster as a KvBackup. It never changes the target. */
@NullMarked
record BackupCatalog(KubernetesClient client, KvCluster cluster, BackupTarget target) {
  /** Label of a KvBackup that shows a snapshot, and asks for none. */
  private static final String ENTRY = "kelvin.dev/found";

  private static final int MAX_NEW_ENTRIES_PER_ROUND = 10;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

  static boolean isEntry(KvBackup backup) {
    return backup.getMetadata().getLabels().containsKey(ENTRY);
  }

  /**
   * @param snapshots as the writer lists them, the oldest first; at least one
   * @param present all KvBackups of the cluster
   */
  void show(List<Snapshot> snapshots, List<KvBackup> present) {
    Map<String, Status> missing = new TreeMap<>();
    snapshots.forEach(snapshot -> missing.put(name(snapshot), Status.completed(target, snapshot)));
    present.stream()
        .filter(backup -> !isEntry(backup))
        .forEach(
            request -> {
              missing
                  .values()
                  .removeIf(status -> Objects.equals(status.file(), request.getStatus().file()));
              if (isExpired(request.getStatus(), snapshots)) {
                write(
                    request,
                    Status.withoutSnapshot(Phase.Expired, "the target no longer has the snapshot"));
              }
            });
    present.stream()
        .filter(BackupCatalog::isEntry)
        .forEach(
            entry -> {
              var status = missing.remove(entry.getMetadata().getName());
              if (status == null) {
                client.resource(entry).delete();
              } else if (!status.equals(entry.getStatus())) {
                write(entry, status);
              }
            });
    missing.entrySet().stream()
        .limit(MAX_NEW_ENTRIES_PER_ROUND)
        .forEach(entry -> write(create(entry.getKey()), entry.getValue()));
  }

  /**
   * The list can lack a new snapshot for some minutes, so only one before its beginning is gone.
   */
  private boolean isExpired(Status status, List<Snapshot> snapshots) {
    return snapshots.size() < WriterStatus.MAX_SNAPSHOTS
        && target.location().equals(status.target())
        && snapshots.getFirst().timeline().equals(status.timeline())
        && status.time() != null
        && Instant.parse(status.time()).isBefore(Instant.parse(snapshots.getFirst().time()));
  }

  private String name(Snapshot snapshot) {
    return cluster.getMetadata().getName()
        + "-"
        + TIME.format(Instant.parse(snapshot.time()))
        + "-r"
        + snapshot.revision();
  }

  private KvBackup create(String name) {
    var entry = new KvBackup();
    entry.setMetadata(Children.meta(cluster, name).edit().addToLabels(ENTRY, "true").build());
    entry.setSpec(new KvBackup.Spec(cluster.getMetadata().getName()));
    return client.resource(entry).create();
  }

  private void write(KvBackup backup, Status status) {
    backup.setStatus(status);
    client.resource(backup).updateStatus();
  }
}
