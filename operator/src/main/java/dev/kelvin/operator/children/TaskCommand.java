package dev.kelvin.operator.children;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects a command of {@code kelvin}, and the Secrets and volumes that its container needs. */
@NullMarked
final class TaskCommand {
  private static final ResourceRequirements RESOURCES =
      new ResourceRequirementsBuilder()
          .addToRequests("cpu", new Quantity("50m"))
          .addToRequests("memory", new Quantity("192Mi"))
          .addToLimits("memory", new Quantity("768Mi"))
          .build();

  private final ContainerBuilder container = new ContainerBuilder().withCommand("kelvin");
  private final List<Volume> volumes = new ArrayList<>();
  private final Map<String, Set<String>> secrets = new TreeMap<>();

  TaskCommand(String... words) {
    Stream.of(words).forEach(this::argument);
    mount(
        new VolumeBuilder().withName("kelvin-work").withNewEmptyDir().endEmptyDir().build(),
        "/tmp");
    option("work-dir", "/tmp");
  }

  /** Kubernetes would replace {@code $(NAME)} by a variable, which can be a password. */
  private void argument(String text) {
    container.addToArgs(text.replace("$", "$$"));
  }

  /** Adds an option, unless it has no value. */
  TaskCommand option(String name, @Nullable Object value) {
    if (value != null) {
      argument("--" + name + "=" + value);
    }
    return this;
  }

  /** Adds an option whose value is a file from a Secret, unless no Secret is named. */
  TaskCommand file(String option, @Nullable String secret, String key) {
    if (secret == null) {
      return this;
    }
    keysOf(secret).add(key);
    var name = "kelvin-" + option;
    mount(
        new VolumeBuilder()
            .withName(name)
            .withNewSecret()
            .withSecretName(secret)
            .addNewItem(key, null, key)
            .endSecret()
            .build(),
        "/etc/" + name);
    return option(option, "/etc/" + name + "/" + key);
  }

  /** Adds a variable from a Secret, unless no Secret is named. */
  TaskCommand variable(String name, @Nullable String secret, String key) {
    if (secret != null) {
      keysOf(secret).add(key);
      container
          .addNewEnv()
          .withName(name)
          .withNewValueFrom()
          .withNewSecretKeyRef(key, secret, false)
          .endValueFrom()
          .endEnv();
    }
    return this;
  }

  void mount(Volume volume, String path) {
    volumes.add(volume);
    container.addNewVolumeMount().withName(volume.getName()).withMountPath(path).endVolumeMount();
  }

  private Set<String> keysOf(String secret) {
    return secrets.computeIfAbsent(secret, _ -> new TreeSet<>());
  }

  /** The keys that the command needs, by the name of their Secret. */
  Map<String, Set<String>> secrets() {
    return secrets;
  }

  List<Volume> volumes() {
    return volumes;
  }

  Container container(String name, String image, Effective effective) {
    return container
        .withName(name)
        .withImage(image)
        .withResources(Objects.requireNonNullElse(effective.spec().taskResources(), RESOURCES))
        .withSecurityContext(Workload.containerSecurity(effective))
        .withTerminationMessagePolicy("FallbackToLogsOnError")
        .build();
  }
}
