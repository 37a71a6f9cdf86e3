package dev.kelvin.operator.observe;

import com.google.common.collect.Comparators;
import dev.kelvin.operator.children.Scheduling;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What is kept of a Kubernetes node.
 *
 * @param open whether it is ready and not cordoned
 * @param unreachableSince empty while its kubelet reports; time in maintenance does not count
 */
@NullMarked
record Host(
    String name,
    Map<String, String> labels,
    List<Taint> taints,
    boolean open,
    boolean cordoned,
    Optional<Instant> unreachableSince) {
  /** The earlier state of the same node tells whether its maintenance has just ended. */
  static Host of(Node node, @Nullable Host before, Instant now) {
    var meta = node.getMetadata();
    // Most labels are the same on all nodes.
    var labels = new HashMap<String, String>();
    meta.getLabels().forEach((key, value) -> labels.put(key.intern(), value.intern()));
    boolean cordoned = Boolean.TRUE.equals(node.getSpec().getUnschedulable());
    var earliest =
        Optional.ofNullable(before)
            .flatMap(host -> host.cordoned && !cordoned ? Optional.of(now) : host.unreachableSince)
            .orElse(Instant.MIN);
    return new Host(
        meta.getName(),
        Map.copyOf(labels),
        node.getSpec().getTaints(),
        Readiness.isNodeReady(node) && !cordoned,
        cordoned,
        Stream.ofNullable(node.getStatus())
            .flatMap(status -> status.getConditions().stream())
            .filter(c -> c.getType().equals("Ready") && c.getStatus().equals("Unknown"))
            .flatMap(c -> Stream.ofNullable(c.getLastTransitionTime()))
            .map(since -> Comparators.max(Instant.parse(since), earliest))
            .findFirst());
  }

  Optional<String> label(String key) {
    return Optional.ofNullable(labels.get(key));
  }

  boolean accepts(PodSpec pod) {
    return open && Scheduling.allows(pod, name, labels, taints);
  }
}
