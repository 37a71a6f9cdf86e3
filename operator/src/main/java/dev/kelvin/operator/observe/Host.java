package dev.kelvin.operator.observe;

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

/**
 * What is kept of a Kubernetes node.
 *
 * @param open whether it is ready and not cordoned
 * @param unreachableSince empty while its kubelet reports
 */
@NullMarked
record Host(
    String name,
    Map<String, String> labels,
    List<Taint> taints,
    boolean open,
    Optional<Instant> unreachableSince) {
  static Host of(Node node) {
    var meta = node.getMetadata();
    // Most labels are the same on all nodes.
    var labels = new HashMap<String, String>();
    meta.getLabels().forEach((key, value) -> labels.put(key.intern(), value.intern()));
    return new Host(
        meta.getName(),
        Map.copyOf(labels),
        node.getSpec().getTaints(),
        Readiness.isNodeReady(node) && !Boolean.TRUE.equals(node.getSpec().getUnschedulable()),
        Stream.ofNullable(node.getStatus())
            .flatMap(status -> status.getConditions().stream())
            .filter(c -> c.getType().equals("Ready") && c.getStatus().equals("Unknown"))
            .flatMap(c -> Stream.ofNullable(c.getLastTransitionTime()))
            .map(Instant::parse)
            .findFirst());
  }

  Optional<String> label(String key) {
    return Optional.ofNullable(labels.get(key));
  }

  boolean accepts(PodSpec pod) {
    return open && Scheduling.allows(pod, name, labels, taints);
  }
}
