package dev.kelvin.operator.observe;

import dev.kelvin.operator.children.Names;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds out why a pod does not run, from the messages of the scheduler and the kubelet. For
 * example, an image cannot be pulled, or no Kubernetes node has room.
 */
final class Troubles {
  /** Every pod has these reasons for a moment when it starts. */
  private static final Set<String> ORDINARY = Set.of("ContainerCreating", "PodInitializing");

  private static final int LONGEST = 300;

  private Troubles() {}

  /**
   * @return one line; empty if there is nothing to report
   */
  static String of(PodStatus status) {
    return container(status).or(() -> unscheduled(status)).orElse("");
  }

  private static Optional<String> container(PodStatus status) {
    return Stream.concat(
            status.getInitContainerStatuses().stream(), status.getContainerStatuses().stream())

        // The failure of a restore has a reason of its own.
        .filter(c -> !Names.RESTORE.equals(c.getName()) || lastEnd(c).isEmpty())
        .flatMap(c -> waiting(c).stream())
        .findFirst();
  }

  private static Optional<String> waiting(ContainerStatus container) {
    var last = Optional.ofNullable(container.getLastState()).map(ContainerState::getTerminated);
    return Optional.ofNullable(container.getState())
        .map(ContainerState::getWaiting)
        .filter(w -> w.getReason() != null && !ORDINARY.contains(w.getReason()))
        .map(w -> line(w.getReason(), last.map(Troubles::lastWords).orElse(w.getMessage())));
  }

  /**
   * The reason, the exit code and the last message of a container that ended. If the container
   * wrote no message, the kubelet provides the end of its log.
   */
  static String lastWords(ContainerStateTerminated end) {
    var failure = BackupJson.failure(end.getMessage());
    if (failure.isPresent()) {
      return failure.get();
    }
    var said =
        Objects.requireNonNullElse(end.getMessage(), "")
            .lines()
            .filter(l -> !l.isBlank() && !Character.isWhitespace(l.charAt(0)))
            .reduce((_, last) -> last)
            .orElse("");
    return "%s, exit code %d%s"
        .formatted(end.getReason(), end.getExitCode(), said.isEmpty() ? "" : ": " + said);
  }

  /** How a container has ended, now or before its last start. */
  static Optional<ContainerStateTerminated> lastEnd(ContainerStatus container) {
    return Stream.of(container.getState(), container.getLastState())
        .filter(Objects::nonNull)
        .map(ContainerState::getTerminated)
        .filter(Objects::nonNull)
        .findFirst();
  }

  private static Optional<String> unscheduled(PodStatus status) {
    return status.getConditions().stream()
        .filter(c -> c.getType().equals("PodScheduled") && c.getStatus().equals("False"))
        .filter(c -> Objects.equals(c.getReason(), "Unschedulable"))
        .findFirst()
        .map(c -> line(c.getReason(), c.getMessage()));
  }

  private static String line(String reason, String message) {
    var said =
        message == null || message.isBlank()
            ? reason
            : reason + ": " + message.strip().replaceAll("\\s+", " ");
    return said.length() > LONGEST ? said.substring(0, LONGEST) + "…" : said;
  }
}
