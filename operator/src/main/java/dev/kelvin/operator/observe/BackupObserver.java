package dev.kelvin.operator.observe;

import dev.kelvin.operator.admin.AdminAddress;
import dev.kelvin.operator.admin.WriterClient;
import dev.kelvin.operator.children.BackupTasks;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.children.TaskBuilder;
import dev.kelvin.operator.crd.FromBackup;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Backups;
import dev.kelvin.operator.facts.Backups.Leftover;
import dev.kelvin.operator.facts.TaskRun;
import dev.kelvin.operator.facts.WriterStatus;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Observes the writer of one cluster's backups, and its restore. Not thread-safe. */
@NullMarked
final class BackupObserver {
  /** How long the last answer stands for a writer that is too busy to give another. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final WriterStatus SILENT =
      new WriterStatus(
          false,
          "WriterSilent",
          "its pod does not answer the operator on port " + Names.HTTP_PORT,
          null,
          null,
          null,
          null,
          null,
          null,
          null,
          null,
          false);

  private record Heard(String podUid, WriterStatus status, Instant time) {}

  private Optional<Heard> last = Optional.empty();

  Backups look(TaskBuilder builder, Optional<TaskPod> writer, List<Pod> nodes, Instant now)
      throws InterruptedException {
    var effective = Effective.of(builder.cluster());
    var restore = nodes.stream().flatMap(node -> restore(node).stream()).findFirst();
    boolean restoring =
        restore.map(ContainerStatus::getState).map(ContainerState::getRunning).isPresent();
    var end = restore.filter(_ -> !restoring).flatMap(Troubles::lastEnd);
    var success = end.filter(ended -> ended.getExitCode() == 0);
    var failure =
        restore.isEmpty() || success.isPresent()
            ? Optional.<String>empty()
            : effective
                .fromBackup()
                .flatMap(from -> BackupTasks.missing(builder, from))
                .or(() -> end.map(ended -> failure(effective, ended)));
    var answer = writer.isPresent() ? ask(writer.get(), now) : Optional.<WriterStatus>empty();
    return new Backups(
        effective.backup().map(backup -> backup.target().location()),
        answer,
        restoring,
        success
            .filter(ended -> !foundNoBackup(ended))
            .flatMap(ended -> BackupJson.read(ended.getMessage(), WriterStatus.Point.class)),
        failure,
        podsWithoutBackup(nodes),
        effective
            .fromBackup()
            .map(from -> leftover(builder.cluster(), from))
            .orElse(Leftover.HARMLESS),
        answer
            .flatMap(_ -> last)
            .map(heard -> Duration.between(heard.time(), now))
            .orElse(Duration.ZERO));
  }

  static Optional<ContainerStatus> restore(Pod node) {
    return Stream.ofNullable(node.getStatus())
        .filter(_ -> !node.isMarkedForDeletion())
        .flatMap(status -> status.getInitContainerStatuses().stream())
        .filter(container -> container.getName().equals(Names.RESTORE))
        .findFirst();
  }

  private static String failure(Effective effective, ContainerStateTerminated end) {
    return MemoryNeeds.isOutOfMemory(end) && effective.spec().taskResources() != null
        ? "the restore runs out of memory: raise spec.taskResources.limits.memory"
        : Troubles.lastWords(end);
  }

  /** Only an optional restore succeeds with this reason. */
  private static boolean foundNoBackup(ContainerStateTerminated end) {
    return end.getExitCode() == 0 && BackupJson.hasReason(end.getMessage(), "NoBackup");
  }

  private static Set<String> podsWithoutBackup(List<Pod> nodes) {
    return nodes.stream()
        .filter(
            node ->
                restore(node)
                    .map(ContainerStatus::getState)
                    .map(ContainerState::getTerminated)
                    .filter(BackupObserver::foundNoBackup)
                    .isPresent())
        .map(node -> node.getMetadata().getUid())
        .collect(Collectors.toSet());
  }

  private static Leftover leftover(KvCluster cluster, FromBackup from) {
    boolean restored = cluster.getStatus() != null && cluster.getStatus().restored() != null;
    if (from.pinned()) {
      return restored ? Leftover.PINNED : Leftover.NOT_RESTORED;
    }
    if (Effective.of(cluster).restoresOwnBackups()) {
      return Leftover.PROVISION;
    }
    return restored || from.mayStartEmpty() ? Leftover.HARMLESS : Leftover.NOT_RESTORED;
  }

  private Optional<WriterStatus> ask(TaskPod writer, Instant now) throws InterruptedException {
    var address = writer.pod().map(Pod::getStatus).map(PodStatus::getPodIP);
    if (address.isEmpty() || writer.state() != TaskRun.State.RUNNING) {
      return Optional.empty();
    }
    var uid = writer.pod().orElseThrow().getMetadata().getUid();
    last =
        WriterClient.status(new AdminAddress(address.get(), Names.HTTP_PORT))
            .flatMap(json -> BackupJson.read(json, WriterStatus.class))
            .map(status -> new Heard(uid, status, now))
            .or(
                () ->
                    last.filter(
                        heard ->
                            heard.podUid().equals(uid)
                                && heard.time().plus(PATIENCE).isAfter(now)));
    return last.isEmpty() && writer.hasRunLong(now) ? Optional.of(SILENT) : last.map(Heard::status);
  }
}
