package dev.kelvin.operator.observe;

import dev.kelvin.operator.children.Scheduling;
import dev.kelvin.operator.facts.Placement.Outage;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a pod is tied to an unreachable Kubernetes node, and whether another one would
 * take it. It knows neither free resources nor the pods of others.
 *
 * @param hosts all Kubernetes nodes, by name
 * @param pods those of one cluster
 * @param volumeAffinity the Kubernetes nodes that can mount a pod's volume; empty for all or
 *     unknown
 */
@NullMarked
record Outages(
    Map<String, Host> hosts, List<Pod> pods, Function<Pod, Optional<NodeSelector>> volumeAffinity) {
  Optional<Outage> of(Pod pod) {
    return since(pod)
        .map(
            since -> new Outage(since, hosts.values().stream().anyMatch(host -> takes(host, pod))));
  }

  /**
   * A Kubernetes node that is not in the list may be new. If it was deleted, Kubernetes soon
   * deletes its pod, and the next one shows whether the volume was tied to it.
   */
  private Optional<Instant> since(Pod pod) {
    if (pod.getSpec().getNodeName() != null) {
      return host(pod).flatMap(Host::unreachableSince);
    }
    return volumeAffinity
        .apply(pod)
        .map(
            selector ->
                hosts.values().stream()
                    .filter(host -> Scheduling.selects(selector, host.name(), host.labels()))
                    .map(Host::unreachableSince)
                    .toList())
        .filter(times -> times.stream().allMatch(Optional::isPresent))
        .map(
            times ->
                times.stream()
                    .flatMap(Optional::stream)
                    .max(Comparator.naturalOrder())
                    .orElseGet(() -> Instant.parse(pod.getMetadata().getCreationTimestamp())));
  }

  private Optional<Host> host(Pod pod) {
    return Optional.ofNullable(pod.getSpec().getNodeName()).map(hosts::get);
  }

  private boolean takes(Host host, Pod pod) {
    var rules = pod.getSpec();
    return host.accepts(rules)
        && Stream.ofNullable(rules.getAffinity())
            .map(Affinity::getPodAntiAffinity)
            .flatMap(Stream::ofNullable)
            .flatMap(apart -> apart.getRequiredDuringSchedulingIgnoredDuringExecution().stream())
            .allMatch(term -> isApart(host, pod, term))
        && rules.getTopologySpreadConstraints().stream()
            .filter(spread -> spread.getWhenUnsatisfiable().equals("DoNotSchedule"))
            .allMatch(spread -> isSpread(host, pod, spread));
  }

  private boolean isApart(Host host, Pod pod, PodAffinityTerm term) {
    var taken = domains(pod, term.getLabelSelector(), term.getTopologyKey());
    return host.label(term.getTopologyKey()).filter(taken::contains).isEmpty();
  }

  /** By default, the scheduler also counts a domain whose Kubernetes nodes are all unreachable. */
  private boolean isSpread(Host host, Pod pod, TopologySpreadConstraint spread) {
    var taken = domains(pod, spread.getLabelSelector(), spread.getTopologyKey());
    boolean honorsTaints = "Honor".equals(spread.getNodeTaintsPolicy());
    var counts =
        hosts.values().stream()
            .filter(
                other ->
                    honorsTaints
                        ? other.accepts(pod.getSpec())
                        : Scheduling.selects(pod.getSpec(), other.name(), other.labels()))
            .flatMap(other -> other.label(spread.getTopologyKey()).stream())
            .distinct()
            .map(domain -> Collections.frequency(taken, domain))
            .toList();
    boolean tooFew = spread.getMinDomains() != null && counts.size() < spread.getMinDomains();
    int least = tooFew ? 0 : counts.stream().min(Comparator.naturalOrder()).orElse(0);
    return host.label(spread.getTopologyKey())
        .filter(domain -> Collections.frequency(taken, domain) + 1 - least <= spread.getMaxSkew())
        .isPresent();
  }

  /** The domain of each other pod that a rule selects. */
  private List<String> domains(Pod pod, @Nullable LabelSelector selector, String key) {
    return pods.stream()
        .filter(other -> !other.equals(pod))
        .filter(other -> Scheduling.selects(selector, other.getMetadata().getLabels()))
        .flatMap(other -> host(other).flatMap(host -> host.label(key)).stream())
        .toList();
  }
}
