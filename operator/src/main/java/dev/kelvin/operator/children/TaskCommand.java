package dev.kelvin.operator.children;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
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
  private static final long MIB = 1 << 20;
  private static final long LIMIT_BYTES = 768 * MIB;

  private final ContainerBuilder container = new ContainerBuilder().withCommand("kelvin");
  private final List<Volume> volumes = new ArrayList<>();
  private final Map<String, Set<String>> secrets = new TreeMap<>();
  private boolean root;
  private long limitBytes = LIMIT_BYTES;

  TaskCommand(String... words) {
    Stream.of(words).forEach(this::argument);
    emptyDirectory("kelvin-work", "/tmp");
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
        "/etc/" + name,
        null);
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

  /** Makes all keys of a Secret variables, unless no Secret is named. */
  TaskCommand variables(@Nullable String secret, String... needed) {
    if (secret != null) {
      keysOf(secret).addAll(List.of(needed));
      container.addNewEnvFrom().withNewSecretRef(secret, false).endEnvFrom();
    }
    return this;
  }

  /** Has the command log in as root, the only user whose password a standby has of its own. */
  TaskCommand asRoot() {
    root = true;
    return this;
  }

  boolean isRoot() {
    return root;
  }

  /** Raises the default limit of memory. */
  TaskCommand memory(long bytes) {
    limitBytes = Math.max(limitBytes, bytes);
    return this;
  }

  /** Lets the command go on for some time after its pod was told to stop. */
  TaskCommand stopAfter(int seconds) {
    container
        .withNewLifecycle()
        .withNewPreStop()
        .withNewExec()
        .withCommand("sleep", Integer.toString(seconds))
        .endExec()
        .endPreStop()
        .endLifecycle();
    return this;
  }

  TaskCommand emptyDirectory(String name, String path) {
    mount(new VolumeBuilder().withName(name).withNewEmptyDir().endEmptyDir().build(), path, null);
    return this;
  }

  /** Mounts the directory of a claim that has the name of the volume. */
  TaskCommand claim(String name, String claim, String path) {
    mount(
        new VolumeBuilder().withName(name).withNewPersistentVolumeClaim(claim, false).build(),
        path,
        name);
    return this;
  }

  private void mount(Volume volume, String path, @Nullable String subPath) {
    volumes.add(volume);
    container
        .addNewVolumeMount()
        .withName(volume.getName())
        .withMountPath(path)
        .withSubPath(subPath)
        .endVolumeMount();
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
    var resources = Objects.requireNonNullElseGet(effective.spec().taskResources(), this::defaults);
    // A restore, a test restore and the copy for a standby hold all leases in the heap.
    var heap =
        MemberResources.memoryBytes(resources.getLimits())
            .filter(limit -> limit > LIMIT_BYTES)
            .map(limit -> new EnvVar("KELVIN_JAVA_OPTS", "-Xmx" + limit / 2 / MIB + "m", null));
    return new ContainerBuilder(container.build())
        .addAllToEnv(heap.stream().toList())
        .withName(name)
        .withImage(image)
        .withResources(resources)
        .withSecurityContext(Workload.containerSecurity(effective))
        .withTerminationMessagePolicy("FallbackToLogsOnError")
        .build();
  }

  private ResourceRequirements defaults() {
    return new ResourceRequirementsBuilder()
        .addToRequests("cpu", new Quantity("50m"))
        .addToRequests("memory", new Quantity("192Mi"))
        .addToLimits("memory", new Quantity(limitBytes / MIB + "Mi"))
        .build();
  }
}
