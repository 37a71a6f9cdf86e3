package dev.kelvin.operator.act;

import dev.kelvin.operator.children.BackupTasks;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.TaskBuilder;
import dev.kelvin.operator.crd.Backup;
import dev.kelvin.operator.crd.BackupTarget;
import dev.kelvin.operator.crd.KvBackup;
import dev.kelvin.operator.crd.KvBackup.Phase;
import dev.kelvin.operator.crd.KvBackup.Status;
import dev.kelvin.operator.decide.BackupFields;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import dev.kelvin.operator.facts.WriterStatus;
import dev.kelvin.operator.observe.TaskPod;
import dev.kelvin.operator.observe.TaskReading;
import dev.kelvin.operator.report.Words;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Takes the snapshots that KvBackups ask for, one at a time. KvBackups are not watched, so the
 * operator also starts without their resource type. Thread-safe.
 */
@NullMarked
public final class BackupRequests {
  private final KubernetesClient client;

  public BackupRequests(KubernetesClient client) {
    this.client = client;
  }

  /** Brings the KvBackups of a cluster up to date, if its writer is as the spec says. */
  public void tend(TaskReading tasks, Instant now) {
    if (tasks.facts().run(Task.BACKUP).filter(TaskRun::current).isEmpty()) {
      return;
    }
    var builder = tasks.builder().orElseThrow();
    var cluster = builder.cluster();
    var backup = Effective.of(cluster).backup().orElseThrow();
    var all =
        client
            .resources(KvBackup.class)
            .inNamespace(cluster.getMetadata().getNamespace())
            .list()
            .getItems()
            .stream()
            .filter(
                one ->
                    one.getSpec().clusterName().equals(cluster.getMetadata().getName())
                        && !one.isMarkedForDeletion())
            .toList();
    all.stream()
        .filter(BackupRequests::isOpen)
        .min(Comparator.comparing(one -> one.getMetadata().getCreationTimestamp()))
        .ifPresentOrElse(
            request -> advance(request, builder, backup, now),
            () ->
                tasks
                    .facts()
                    .backups()
                    .writer()
                    .map(WriterStatus::snapshots)
                    // A writer that has not read its target lists none.
                    .filter(snapshots -> !snapshots.isEmpty())
                    .ifPresent(
                        snapshots ->
                            new BackupCatalog(client, cluster, backup.target())
                                .show(snapshots, all)));
  }

  private static boolean isOpen(KvBackup backup) {
    var phase = backup.getStatus().phase();
    return !BackupCatalog.isEntry(backup) && (phase == Phase.Pending || phase == Phase.Running);
  }

  private void advance(KvBackup request, TaskBuilder builder, Backup backup, Instant now) {
    var resource = client.resource(BackupTasks.save(builder, backup, request));
    var names = Children.names(builder.cluster());
    var pods = client.pods().inNamespace(names.namespace()).withLabels(names.taskSelector());
    var pod =
        Optional.ofNullable(resource.get()).map(job -> TaskPod.of(job, pods.list().getItems()));
    var status =
        pod.map(found -> progress(found, backup.target(), now)).orElseGet(() -> start(resource));
    if (!status.equals(request.getStatus())) {
      request.setStatus(status);
      client.resource(request).updateStatus();
    }
    boolean corrected =
        pod.filter(
                found ->
                    found.state() == TaskRun.State.WAITING
                        && !TaskPod.haveSameTemplate(found.owner(), resource.item()))
            .isPresent();
    if (status.phase() == Phase.Completed || corrected) {
      resource.delete();
    }
  }

  private static Status start(Resource<Job> job) {
    try {
      job.create();
      return Status.withoutSnapshot(Phase.Running, "");
    } catch (KubernetesClientException e) {
      return Status.withoutSnapshot(Phase.Pending, Words.of(e));
    }
  }

  private static Status progress(TaskPod pod, BackupTarget target, Instant now) {
    return switch (pod.state()) {
      case WAITING, RUNNING -> Status.withoutSnapshot(Phase.Running, pod.trouble(now));
      case FAILED -> Status.withoutSnapshot(Phase.Failed, BackupFields.ofWriter(pod.trouble(now)));
      case SUCCEEDED ->
          pod.saved()
              .map(snapshot -> Status.completed(target, snapshot))
              .orElse(
                  Status.withoutSnapshot(
                      Phase.Completed, "its pod was deleted before the result was read"));
    };
  }
}
