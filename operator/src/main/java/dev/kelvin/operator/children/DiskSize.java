package dev.kelvin.operator.children;

import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.Storage;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Tells the nodes the size of their storage, which its file system need not show. The size of an
 * emptyDir is in the pod's template. That of volume claims is in a ConfigMap, because it changes
 * without new pods.
 */
@NullMarked
public final class DiskSize {
  private static final long MIB = 1 << 20;
  private static final String VOLUME = "kelvin-disk-size";
  private static final String PATH = "/etc/kelvin-disk-size";

  /** Versions without this option ignore the variable. */
  private static final String VARIABLE = "OPTIONAL_KELVIN_DISK_SIZE";

  /** The key of the size that a node plans with at its start. */
  private static final String SIZE = "size";

  /** The key of the size beyond which it refuses writes. */
  private static final String LIMIT = "limit";

  private static final String NO_LIMIT = "auto";

  private DiskSize() {}

  /** Whether the ConfigMap has the nodes keep to the size. */
  public static boolean isLimit(ConfigMap map) {
    return !NO_LIMIT.equals(map.getData().getOrDefault(LIMIT, NO_LIMIT));
  }

  /** A volume can be larger than its claim has asked for. */
  static ConfigMap configMap(KvCluster cluster, boolean limited, ObjectMeta meta) {
    long capacityBytes =
        Optional.ofNullable(cluster.getStatus())
            .map(status -> status.storageCapacity())
            .map(capacity -> bytes(new Quantity(capacity)))
            .orElse(0L);
    var size = text(Math.max(Effective.of(cluster).storageBytes(), capacityBytes));
    return new ConfigMapBuilder()
        .withMetadata(meta)
        .addToData(SIZE, size)
        .addToData(LIMIT, limited ? size : NO_LIMIT)
        .build();
  }

  static List<EnvVar> variables(Names names, Effective effective) {
    if (effective.ephemeral()) {
      return List.of(new EnvVar(VARIABLE, text(ephemeralBytes(effective)), null));
    }
    return List.of(
        new EnvVarBuilder()
            .withName(VARIABLE)
            .withNewValueFrom()
            .withNewConfigMapKeyRef(SIZE, names.diskSize(), null)
            .endValueFrom()
            .build(),
        new EnvVar(VARIABLE + "_FILE", PATH + "/" + LIMIT, null));
  }

  private static long ephemeralBytes(Effective effective) {
    return effective.storage().ephemeral() == Storage.Ephemeral.Disk
        ? onDiskBytes(effective)
        : inMemoryBytes(effective);
  }

  /** A cluster that began without the default resources can have more data already. */
  private static long inMemoryBytes(Effective effective) {
    return MemoryBudget.limitBytes(effective)
        .filter(limit -> limit > 0 && effective.hasDefaultResources())
        .map(limit -> MemoryBudget.dataBytes(effective, limit))
        .orElseGet(effective::storageBytes);
  }

  /**
   * The kubelet also evicts a pod that exceeds its limit for ephemeral storage. That limit includes
   * the container's log.
   */
  private static long onDiskBytes(Effective effective) {
    long size = effective.storageBytes();
    return Optional.ofNullable(effective.spec().resources())
        .map(resources -> resources.getLimits())
        .map(limits -> limits.get("ephemeral-storage"))
        .map(DiskSize::bytes)
        .map(limit -> Math.min(size, limit - Math.min(limit / 4, 128 * MIB)))
        .orElse(size);
  }

  static Volume volume(Names names) {
    return new VolumeBuilder()
        .withName(VOLUME)
        .withNewConfigMap()
        .withName(names.diskSize())
        .endConfigMap()
        .build();
  }

  static VolumeMount mount() {
    return new VolumeMountBuilder().withName(VOLUME).withMountPath(PATH).withReadOnly(true).build();
  }

  private static long bytes(Quantity quantity) {
    return Quantity.getAmountInBytes(quantity).longValue();
  }

  /** A node takes no size below 1 MiB. */
  private static String text(long bytes) {
    return Math.max(1, bytes / MIB) + "MiB";
  }
}
