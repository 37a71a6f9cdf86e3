package dev.kelvin.operator.children;

import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.MemberMemory.Shortage;
import dev.kelvin.operator.crd.MemberMemory.Size;
import dev.kelvin.operator.crd.Storage;
import dev.kelvin.operator.facts.Slip;
import dev.kelvin.sizing.MemoryShares;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The CPU and memory of members whose spec names none. Their memory is the default, what they have
 * had, or what their data need, whichever is most. A cluster that began without these defaults has
 * no limit, and stays without them. The template of the pods records which it is.
 */
@NullMarked
public final class MemberResources {
  private static final String ANNOTATION = "kelvin.dev/default-resources";

  /** Annotation of a volume claim: the request and the limit of its member's memory. */
  private static final String MEMORY = "kelvin.dev/memory";

  private static final Pattern MEMORY_VALUE =
      Pattern.compile("([0-9]{1,9})Mi/(?:([0-9]{1,9})Mi|unlimited)");
  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;
  private static final long LIMIT_BYTES = GIB;

  /** With a higher limit, the heap is no larger. */
  public static final long LARGEST_USEFUL_BYTES = 8 * GIB;

  private MemberResources() {}

  /**
   * Whether a cluster gets the defaults. Volumes that do not say how much memory they had can be
   * those of a cluster without a limit.
   *
   * @param set null if the cluster has none
   */
  public static boolean areDefaulted(
      KvCluster cluster,
      @Nullable StatefulSet set,
      List<Pod> pods,
      List<PersistentVolumeClaim> claims) {
    if (set != null) {
      return isMarked(set.getSpec().getTemplate().getMetadata());
    }
    if (!pods.isEmpty()) {
      return pods.stream().map(Pod::getMetadata).anyMatch(MemberResources::isMarked);
    }
    return cluster.getStatus() == null
        || cluster.getStatus().founding() == null
        || recorded(cluster, claims).isPresent();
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
      var memory = defaultMemory(effective);
      resources.addToRequests("memory", mebibytes(memory.requestBytes()));
      if (memory.limitBytes() != Size.UNLIMITED) {
        resources.addToLimits("memory", mebibytes(memory.limitBytes()));
      }
    }
    return resources.build();
  }

  private static Size defaultMemory(Effective effective) {
    // Data in memory count against the limit, of which MemoryBudget gives them half at most.
    long dataBytes = bytesInMemory(effective);
    var present = effective.memory().present().orElse(new Size(0, 0));
    long neededBytes =
        effective
            .memory()
            .shortage()
            // New pods would cost ephemeral members their data.
            .filter(_ -> !effective.ephemeral() && present.limitBytes() != Size.UNLIMITED)
            .map(shortage -> Math.min(shortage.limitBytes(), LARGEST_USEFUL_BYTES))
            .orElse(LIMIT_BYTES);
    return new Size(
        Math.max(present.requestBytes(), neededBytes / 2),
        Math.max(present.limitBytes(), dataBytes + Math.max(neededBytes, dataBytes)));
  }

  private static long bytesInMemory(Effective effective) {
    return effective.storage().ephemeral() == Storage.Ephemeral.Memory
        ? effective.storageBytes()
        : 0;
  }

  /** The limit that leaves so much to a member's process. */
  public static long limitBytes(Effective effective, long processBytes) {
    return processBytes + Math.min(processBytes, bytesInMemory(effective));
  }

  /** Says what is done about a shortage, or what has to be done. */
  public static Optional<Slip> slip(Effective effective) {
    return effective
        .memory()
        .shortage()
        .map(found -> new Slip("MemoryTooSmall", found.sign() + ": " + remedy(effective, found)));
  }

  private static String remedy(Effective effective, Shortage shortage) {
    long gibibytes = Math.ceilDiv(shortage.limitBytes(), GIB);
    var raise = "set spec.resources.limits.memory to at least %dGi".formatted(gibibytes);
    if (shortage.limitBytes() > limitBytes(effective, LARGEST_USEFUL_BYTES)) {
      long dataBytes = MemoryBudget.dataBytes(effective, shortage.limitBytes());
      long heapBytes = new MemoryShares(shortage.limitBytes() - dataBytes).heapBytes();
      return raise + ", and JDK_JAVA_OPTIONS in spec.pod.env to -Xmx%dm".formatted(heapBytes / MIB);
    }
    return MemoryBudget.limitBytes(effective)
        .filter(limit -> limit >= shortage.limitBytes())
        .map(limit -> "the next pods get a limit of " + mebibytes(limit))
        .orElse(raise);
  }

  /** The memory of the member in a pod. Without a request, Kubernetes requests the limit. */
  public static Optional<Size> memory(@Nullable PodSpec pod) {
    return Stream.ofNullable(pod)
        .flatMap(spec -> spec.getContainers().stream())
        .filter(container -> Names.CONTAINER.equals(container.getName()))
        .map(c -> Objects.requireNonNullElseGet(c.getResources(), ResourceRequirements::new))
        .map(
            resources -> {
              var limit = memoryBytes(resources.getLimits());
              return new Size(
                  memoryBytes(resources.getRequests()).or(() -> limit).orElse(0L),
                  limit.orElse(Size.UNLIMITED));
            })
        .findFirst();
  }

  public static Optional<Size> memory(StatefulSet set) {
    return Optional.ofNullable(set.getSpec())
        .map(StatefulSetSpec::getTemplate)
        .map(PodTemplateSpec::getSpec)
        .flatMap(MemberResources::memory);
  }

  static Optional<Long> memoryBytes(@Nullable Map<String, Quantity> quantities) {
    return Optional.ofNullable(quantities)
        .map(all -> all.get("memory"))
        .map(memory -> memory.getNumericalAmount().longValue());
  }

  /** What lets volume claims tell the next KvCluster the memory of this StatefulSet's members. */
  public static Map<String, String> claimAnnotations(StatefulSet set) {
    return memory(set).map(size -> Map.of(MEMORY, text(size))).orElse(Map.of());
  }

  private static String text(Size size) {
    return mebibytes(size.requestBytes())
        + "/"
        + (size.limitBytes() == Size.UNLIMITED ? "unlimited" : mebibytes(size.limitBytes()));
  }

  /** Reads the {@link #claimAnnotations}, unless the claims go with a deleted KvCluster. */
  public static Optional<Size> recorded(KvCluster cluster, List<PersistentVolumeClaim> claims) {
    return claims.stream()
        .filter(claim -> !claim.isMarkedForDeletion() && Children.isOf(cluster, claim))
        .flatMap(claim -> Stream.ofNullable(claim.getMetadata().getAnnotations().get(MEMORY)))
        .map(MEMORY_VALUE::matcher)
        .filter(Matcher::matches)
        .map(
            value ->
                new Size(
                    Long.parseLong(value.group(1)) * MIB,
                    value.group(2) == null ? Size.UNLIMITED : Long.parseLong(value.group(2)) * MIB))
        .findFirst();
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
