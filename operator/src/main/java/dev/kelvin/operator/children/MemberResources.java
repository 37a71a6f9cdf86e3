package dev.kelvin.operator.children;

import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.Storage;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The CPU and memory of members whose spec names none. A cluster that began without these defaults
 * may need more, and so stays without them. The template of the pods records which it is.
 */
@NullMarked
public final class MemberResources {
  private static final String ANNOTATION = "kelvin.dev/default-resources";
  private static final long MIB = 1 << 20;
  private static final long LIMIT_BYTES = 1024 * MIB;

  private MemberResources() {}

  /**
   * Whether a cluster gets the defaults.
   *
   * @param set null if the cluster has none
   */
  public static boolean areDefaulted(KvCluster cluster, @Nullable StatefulSet set, List<Pod> pods) {
    if (set != null) {
      return isMarked(set.getSpec().getTemplate().getMetadata());
    }
    return pods.isEmpty()
        ? cluster.getStatus() == null || cluster.getStatus().founding() == null
        : pods.stream().map(Pod::getMetadata).anyMatch(MemberResources::isMarked);
  }

  private static boolean isMarked(@Nullable ObjectMeta pod) {
    return pod != null && pod.getAnnotations().containsKey(ANNOTATION);
  }

  static Map<String, String> annotations(Effective effective) {
    return effective.hasDefaultResources() ? Map.of(ANNOTATION, "true") : Map.of();
  }

  static @Nullable ResourceRequirements of(Effective effective) {
    var given = effective.spec().resources();
    if (!effective.hasDefaultResources()) {
      return given;
    }
    var resources =
        new ResourceRequirementsBuilder(
            Objects.requireNonNullElseGet(given, ResourceRequirements::new));
    if (!names(given, "cpu")) {
      resources.addToRequests("cpu", new Quantity("200m"));
    }
    if (!names(given, "memory")) {
      // Data in memory count against the limit, of which MemoryBudget gives them half at most.
      long dataBytes =
          effective.storage().ephemeral() == Storage.Ephemeral.Memory
              ? effective.storageBytes()
              : 0;
      resources
          .addToRequests("memory", mebibytes(LIMIT_BYTES / 2))
          .addToLimits("memory", mebibytes(dataBytes + Math.max(LIMIT_BYTES, dataBytes)));
    }
    return resources.build();
  }

  private static boolean names(@Nullable ResourceRequirements given, String resource) {
    return given != null
        && (has(given.getRequests(), resource) || has(given.getLimits(), resource));
  }

  private static boolean has(@Nullable Map<String, Quantity> quantities, String resource) {
    return quantities != null && quantities.containsKey(resource);
  }

  private static Quantity mebibytes(long bytes) {
    return new Quantity(bytes / MIB + "Mi");
  }
}
