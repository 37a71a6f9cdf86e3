package dev.kelvin.kubectl;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A pod as it was read. */
@NullMarked
record Pod(Tree resource) {
  static final int CLIENT_PORT = 2379;
  static final int HTTP_PORT = 2381;

  /** The containers that the operator defines. All others are the user's. */
  static final Set<String> OWN_CONTAINERS = Set.of("kelvin", "kelvin-restore");

  String name() {
    return resource.name();
  }

  String uid() {
    return resource.text("metadata.uid");
  }

  /** Whether its node runs. */
  boolean runs() {
    return containerStatuses().stream()
        .anyMatch(status -> status.text("name").equals("kelvin") && status.has("state.running"));
  }

  boolean isReady() {
    return resource.condition("Ready").is("status") && !resource.has("metadata.deletionTimestamp");
  }

  boolean hasTls() {
    return !resource.at("metadata.annotations").field("kelvin.dev/tls").text().isEmpty();
  }

  List<Tree> containerStatuses() {
    return Stream.of("status.initContainerStatuses", "status.containerStatuses")
        .flatMap(path -> resource.list(path).stream())
        .toList();
  }

  long restarts() {
    return containerStatuses().stream().mapToLong(status -> status.number("restartCount")).sum();
  }

  /** One word, such as CrashLoopBackOff. */
  String state() {
    if (isReady()) {
      return "Ready";
    }
    if (resource.has("metadata.deletionTimestamp")) {
      return "Terminating";
    }
    return Stream.concat(
            containerStatuses().stream().map(status -> status.text("state.waiting.reason")),
            Stream.of(resource.condition("PodScheduled").text("reason")))
        .filter(reason -> !reason.isEmpty())
        .findFirst()
        .orElse("NotReady");
  }
}
