package dev.kelvin.operator.observe;

import static dev.kelvin.operator.observe.Observation.annotation;

import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.facts.TaskRun.State;
import dev.kelvin.operator.facts.WriterStatus;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Tells from a Deployment or Job and its pod how a task is doing.
 *
 * @param pod the newest one
 */
@NullMarked
public record TaskPod(HasMetadata owner, Optional<Pod> pod) {
  /**
   * How long a pod may take to start, and how long a container has to run until its last failure is
   * forgotten.
   */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** The exit code after SIGTERM. */
  private static final int TERMINATED = 143;

  /** Finds the pod among those of all tasks of the cluster. */
  public static TaskPod of(HasMetadata owner, List<Pod> pods) {
    return new TaskPod(
        owner,
        pods.stream()
            .filter(pod -> isOf(owner, pod))
            .max(Comparator.comparing(pod -> pod.getMetadata().getCreationTimestamp())));
  }

  public static boolean haveSameTemplate(HasMetadata one, HasMetadata other) {
    return annotation(one, Names.CHILDREN).equals(annotation(other, Names.CHILDREN));
  }

  private static boolean isOf(HasMetadata owner, Pod pod) {
    return owner instanceof Deployment
        ? !pod.isMarkedForDeletion() && haveSameTemplate(pod, owner)
        : pod.hasOwnerReferenceFor(owner);
  }

  /** The container counts before its Job, which an injected sidecar can keep from ending. */
  public State state() {
    var state = container().map(ContainerStatus::getState);
    if (state.map(ContainerState::getRunning).isPresent() && !isLost()) {
      return State.RUNNING;
    }
    if (!(owner instanceof Job job)) {
      return State.WAITING;
    }
    var exitCode =
        state.map(ContainerState::getTerminated).map(ContainerStateTerminated::getExitCode);
    if (exitCode.equals(Optional.of(0)) || holds(job, "Complete")) {
      return State.SUCCEEDED;
    }
    // A Job gets the condition Failed only when its pods have ended, which a lost one never does.
    return exitCode.isPresent() || holds(job, "Failed") || holds(job, "FailureTarget")
        ? State.FAILED
        : State.WAITING;
  }

  /** The containers of a pod on a dead Kubernetes node keep the last state that it reported. */
  private boolean isLost() {
    return pod.filter(one -> one.isMarkedForDeletion() && !Readiness.isPodReady(one)).isPresent();
  }

  private static boolean holds(Job job, String condition) {
    return job.getStatus() != null
        && job.getStatus().getConditions().stream()
            .anyMatch(c -> c.getType().equals(condition) && c.getStatus().equals("True"));
  }

  /** Why the task does not run, or has failed; empty if nothing is wrong. */
  public String trouble(Instant now) {
    var failure =
        container()
            .flatMap(Troubles::lastEnd)
            .filter(end -> end.getExitCode() != 0)
            .map(Troubles::lastWords);
    return switch (state()) {
      case SUCCEEDED -> "";
      case FAILED -> failure.orElse("its pod is gone");
      case RUNNING -> hasRunLong(now) || wasStopped() ? "" : failure.orElse("");
      case WAITING ->
          failure
              .or(() -> pod.map(Pod::getStatus).map(Troubles::of).filter(why -> !why.isEmpty()))
              .orElseGet(() -> delay(now));
    };
  }

  /** Whether somebody has ended its last run, which is no failure of the task. */
  private boolean wasStopped() {
    return container()
        .flatMap(Troubles::lastEnd)
        .filter(end -> end.getExitCode() == TERMINATED)
        .isPresent();
  }

  /** The snapshot that a Job has saved; empty if it has not, or if its pod is gone. */
  public Optional<WriterStatus.Snapshot> saved() {
    return container()
        .flatMap(Troubles::lastEnd)
        .filter(end -> end.getExitCode() == 0)
        .flatMap(end -> BackupJson.read(end.getMessage(), WriterStatus.Snapshot.class));
  }

  /** Whether the command has exited with 0, even if its Deployment has started it again. */
  boolean hasFinished() {
    return container().flatMap(Troubles::lastEnd).filter(end -> end.getExitCode() == 0).isPresent();
  }

  boolean hasRunLong(Instant now) {
    return container()
        .map(ContainerStatus::getState)
        .map(ContainerState::getRunning)
        .filter(running -> isLongAgo(running.getStartedAt(), now))
        .isPresent();
  }

  private String delay(Instant now) {
    if (pod.isEmpty() && owner instanceof Deployment deployment) {
      return Stream.ofNullable(deployment.getStatus())
          .flatMap(status -> status.getConditions().stream())
          .filter(condition -> condition.getType().equals("ReplicaFailure"))
          .map(DeploymentCondition::getMessage)
          .findFirst()
          .orElse("");
    }
    HasMetadata waiting = pod.isPresent() ? pod.get() : owner;
    var meta = waiting.getMetadata();
    return isLongAgo(meta.getCreationTimestamp(), now)
        ? "it does not start: see kubectl describe %s %s"
            .formatted(waiting.getSingular(), meta.getName())
        : "";
  }

  private static boolean isLongAgo(String time, Instant now) {
    return Instant.parse(time).plus(PATIENCE).isBefore(now);
  }

  private Optional<ContainerStatus> container() {
    return pod.map(Pod::getStatus).stream()
        .flatMap(status -> status.getContainerStatuses().stream())
        .filter(container -> container.getName().equals(Names.CONTAINER))
        .findFirst();
  }
}
