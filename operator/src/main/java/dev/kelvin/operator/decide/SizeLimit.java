package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.NodeStatus;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Decides when the size of volume claims becomes a limit for the nodes. Some volumes enforce no
 * size, so a cluster of an earlier release, or a restored one, can be beyond it. A limit would stop
 * its writes. It gets one as soon as its data fit, and keeps it from then on.
 */
@NullMarked
public final class SizeLimit {
  private SizeLimit() {}

  /** Whether the cluster begins empty, or all its members would take writes within the size. */
  public static boolean fits(Facts facts) {
    if (facts.claims().isEmpty()) {
      return facts.wanted().founding().isEmpty() && facts.recorded().founding().isEmpty();
    }
    long size = sizeBytes(facts);
    return !facts.pods().isEmpty()
        && facts.pods().stream()
            .allMatch(
                pod ->
                    pod.node()
                        .filter(node -> node.state() == NodeStatus.State.VOTER)
                        .map(NodeStatus::disk)
                        .filter(disk -> disk.sizeBytes() > 0)
                        .filter(
                            disk ->
                                disk.sizeBytes() <= size
                                    || (disk.neededBytes() > 0 && disk.neededBytes() <= size))
                        .isPresent());
  }

  static Optional<Trouble> risk(View view) {
    long size = sizeBytes(view.facts());
    List<NodeStatus.Disk> beyond =
        view.facts().pods().stream()
            .flatMap(pod -> pod.node().stream())
            .map(NodeStatus::disk)
            .filter(disk -> disk.sizeBytes() > size && disk.neededBytes() > size)
            .toList();
    if (view.wanted().ephemeral() || beyond.isEmpty()) {
      return Optional.empty();
    }
    long needed = beyond.stream().mapToLong(NodeStatus.Disk::neededBytes).max().orElseThrow();
    // A rounded number does not change the status with every write.
    long enoughMib = 4 * Long.highestOneBit(Math.max(1, needed >> 20));
    return Optional.of(
        new Trouble(
            "SizeExceeded",
            "the data have outgrown the size of their volumes, so only the file system limits them, which others may share: raise storage.size, for example to %dMi, or delete keys and compact"
                .formatted(enoughMib)));
  }

  private static long sizeBytes(Facts facts) {
    return Math.max(
        facts.wanted().volumeBytes(),
        facts.claims().stream().mapToLong(Claim::capacity).max().orElse(0));
  }
}
