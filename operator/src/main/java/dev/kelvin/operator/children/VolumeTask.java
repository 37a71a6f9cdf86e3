package dev.kelvin.operator.children;

import dev.kelvin.operator.facts.Task;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Builds the Job that writes to a new volume of the class and size in the spec. Kubernetes deletes
 * the volume's claim with the Job's pod.
 */
@NullMarked
public final class VolumeTask {
  private static final String PATH = "/var/lib/kelvin";

  private VolumeTask() {}

  public static TaskObject of(TaskBuilder builder) {
    var effective = Effective.of(builder.cluster());
    var inherited = effective.inheritedMetadata();
    var volume =
        new VolumeBuilder()
            .withName(Names.VOLUME)
            .withNewEphemeral()
            .withNewVolumeClaimTemplate()
            .withNewMetadata()
            .withAnnotations(inherited.annotations())
            .withLabels(inherited.labels())
            .addToLabels(builder.labels(Task.VOLUME.word()))
            .endMetadata()
            .withSpec(Workload.claimSpec(effective, effective.storageBytes()))
            .endVolumeClaimTemplate()
            .endEphemeral()
            .build();
    var container =
        new ContainerBuilder(
                new TaskCommand().container(Names.CONTAINER, builder.image(), effective))
            .withCommand("sh", "-c")
            .withArgs("echo trial > %1$s/trial && rm %1$s/trial".formatted(PATH))
            .withVolumeMounts(List.of())
            .addNewVolumeMount()
            .withName(Names.VOLUME)
            .withMountPath(PATH)
            .endVolumeMount()
            .build();
    var template =
        builder.template(Task.VOLUME.word(), container, List.of(volume), "OnFailure", "");
    return new TaskObject(
        builder.job(builder.names().task(Task.VOLUME), template), Optional.empty());
  }
}
