package dev.kelvin.operator.observe;

import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.MemberResources;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.MemberMemory;
import dev.kelvin.operator.crd.MemberMemory.Shortage;
import dev.kelvin.operator.crd.MemberMemory.Size;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.proto.standby.ClusterRole;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds out how much memory the members have, and whether their data need more. Of all data, only
 * leases stay in the heap. A member refuses new ones before they fill it, so more than that come
 * from a cluster with more memory: in volumes, in a snapshot, or from the primary of a standby.
 */
@NullMarked
final class MemoryNeeds {
  private static final long GIB = 1 << 30;

  /** That leaves about a quarter of their room free. */
  private static final long LEASES_PER_GIB = 400_000;

  /** How a member refuses a snapshot in etcd's format, and a standby's task any snapshot. */
  private static final Pattern NO_ROOM =
      Pattern.compile("has ([0-9]{1,10}) leases, and [a-z ]+ has room for");

  private MemoryNeeds() {}

  /**
   * Looks at the objects of a cluster, and at the statuses of its members.
   *
   * @param set null if the cluster has none
   * @param statuses by the UID of the pod
   */
  static MemberMemory of(
      KvCluster cluster,
      @Nullable StatefulSet set,
      List<Pod> pods,
      List<PersistentVolumeClaim> claims,
      Map<String, StatusResponse> statuses) {
    var effective = Effective.of(cluster);
    var own =
        pods.stream()
            .filter(pod -> !pod.isMarkedForDeletion() && stays(cluster, set, pod))
            .toList();
    return new MemberMemory(
        Optional.ofNullable(set)
            .flatMap(MemberResources::memory)
            .or(() -> own.stream().flatMap(pod -> memory(pod).stream()).findFirst())
            .or(() -> MemberResources.recorded(cluster, claims)),
        own.stream()
            .flatMap(
                pod ->
                    crashLoop(effective, pod)
                        .or(() -> tooManyLeases(effective, pod, statuses))
                        .stream())
            .max(Comparator.comparingLong(Shortage::limitBytes)));
  }

  /** The pods of a deleted KvCluster tell nothing about this one. */
  private static boolean stays(KvCluster cluster, @Nullable StatefulSet set, Pod pod) {
    return Children.isOf(cluster, pod) || (set != null && pod.hasOwnerReferenceFor(set));
  }

  private static Optional<Size> memory(Pod pod) {
    return MemberResources.memory(pod.getSpec());
  }

  private static Optional<Long> limitBytes(Pod pod) {
    return memory(pod).map(Size::limitBytes).filter(limit -> limit != Size.UNLIMITED);
  }

  /** A member that cannot even load its leases cannot tell their number. */
  private static Optional<Shortage> crashLoop(Effective effective, Pod pod) {
    long neededBytes =
        limitBytes(pod).map(limit -> 2 * limit).orElseGet(() -> largestBytes(effective));
    var member =
        Stream.ofNullable(pod.getStatus())
            .flatMap(status -> status.getContainerStatuses().stream())
            .filter(c -> Names.CONTAINER.equals(c.getName()))
            .filter(c -> Objects.requireNonNullElse(c.getRestartCount(), 0) > 1);
    // By default, a restore has the limit of its member.
    var restore = BackupObserver.restore(pod).filter(_ -> effective.spec().taskResources() == null);
    return Stream.concat(member, restore.stream())
        .filter(c -> !Boolean.TRUE.equals(c.getReady()))
        .flatMap(c -> Troubles.lastEnd(c).stream())
        .filter(MemoryNeeds::isOutOfMemory)
        .findFirst()
        .map(_ -> pod.getMetadata().getName() + " runs out of memory")
        .map(sign -> new Shortage(sign, neededBytes));
  }

  static boolean isOutOfMemory(ContainerStateTerminated end) {
    return "OOMKilled".equals(end.getReason())
        || Objects.requireNonNullElse(end.getMessage(), "").contains("OutOfMemoryError");
  }

  private static Optional<Shortage> tooManyLeases(
      Effective effective, Pod pod, Map<String, StatusResponse> statuses) {
    var name = pod.getMetadata().getName();
    long usefulBytes = Math.min(limitBytes(pod).orElse(0L), largestBytes(effective));
    return Optional.ofNullable(statuses.get(pod.getMetadata().getUid()))
        .filter(status -> status.getName().equals(name))
        .flatMap(status -> refusedLeases(status).or(() -> excessLeases(status)))
        .map(
            leases ->
                new Shortage(
                    String.format(Locale.ROOT, "%s lacks the memory for %,d leases", name, leases),
                    MemberResources.limitBytes(
                        effective, Math.ceilDiv(leases, LEASES_PER_GIB) * GIB)))
        // A standby's refusal stays in its status until its task tries again.
        .filter(shortage -> shortage.limitBytes() > usefulBytes);
  }

  private static long largestBytes(Effective effective) {
    return MemberResources.limitBytes(effective, MemberResources.LARGEST_USEFUL_BYTES);
  }

  private static Optional<Long> refusedLeases(StatusResponse status) {
    return Stream.of(status.getRestoreRefusal(), status.getStandby().getProgress().getMessage())
        .map(NO_ROOM::matcher)
        .filter(Matcher::find)
        .map(found -> Long.parseLong(found.group(1)))
        .findFirst();
  }

  /**
   * The grants that are on their way overfill the pool of a primary a little. That does not count,
   * or its clients could have the limit raised. A standby stops to follow at the first excess.
   */
  private static Optional<Long> excessLeases(StatusResponse status) {
    int percent = status.getStandby().getRole() == ClusterRole.STANDBY ? 100 : 102;
    return status.getVitals().getPoolsList().stream()
        .filter(pool -> pool.getName().equals("leases"))
        .filter(pool -> pool.getUsedBytes() * 100 > pool.getLimitBytes() * percent)
        .findFirst()
        .map(_ -> status.getVitals().getLeases());
  }
}
