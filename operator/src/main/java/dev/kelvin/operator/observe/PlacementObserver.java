package dev.kelvin.operator.observe;

import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.children.Scheduling;
import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Placement.Domains;
import dev.kelvin.operator.facts.Placement.Outage;
import dev.kelvin.operator.report.Words;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the Kubernetes nodes and zones of a cluster's pods, and those that they could go to. All
 * clusters share one list of the Kubernetes nodes. Without the right to read it, only the nodes of
 * the pods are known. Thread-safe.
 */
@NullMarked
final class PlacementObserver {
  private static final Logger LOG = Logger.getLogger("dev.kelvin.operator");
  private static final String ZONE = "topology.kubernetes.io/zone";
  private static final Duration LIFE = Duration.ofSeconds(20);

  /** A long list is read less often. */
  private static final Duration LIFE_PER_NODE = Duration.ofMillis(200);

  private final KubernetesClient client;
  private final ReentrantLock reading = new ReentrantLock();
  private volatile Map<String, Host> hosts = Map.of();
  private Instant expiry = Instant.MIN;

  /** After this time, the list is too old to tell an outage, because no later one could be read. */
  private volatile Instant trustedUntil = Instant.MIN;

  PlacementObserver(KubernetesClient client) {
    this.client = client;
  }

  Placement look(String cluster, List<Pod> pods, List<PersistentVolumeClaim> claims, Instant now) {
    if (pods.size() < 2) {
      return Placement.UNKNOWN;
    }
    refresh(now);
    boolean trusted = now.isBefore(trustedUntil);
    var known = hosts;
    var nodes = new HashMap<Integer, String>();
    var outages = new HashMap<Integer, Outage>();
    for (var pod : pods) {
      var ordinal = Ordinals.of(cluster, pod.getMetadata().getName());
      if (ordinal.isEmpty()) {
        continue;
      }
      var possible = possibleHosts(pod, claims, known);
      Optional.ofNullable(pod.getSpec().getNodeName())
          .or(() -> possible.filter(all -> all.size() == 1).map(all -> all.getFirst().name()))
          .ifPresent(node -> nodes.put(ordinal.get(), node));
      possible
          .filter(all -> trusted && all.stream().allMatch(h -> h.unreachableSince().isPresent()))
          .ifPresent(all -> outages.put(ordinal.get(), outage(pod, all)));
    }
    var zones = new HashMap<Integer, String>();
    nodes.forEach(
        (ordinal, node) ->
            Optional.ofNullable(known.get(node))
                .flatMap(host -> host.label(ZONE))
                .ifPresent(zone -> zones.put(ordinal, zone)));
    // A pod also has the rules that admission has added to those of the spec.
    var rules = pods.getLast().getSpec();
    var usable = known.values().stream().filter(host -> host.accepts(rules)).toList();
    return new Placement(
        new Domains(nodes, usable.stream().map(Host::name).collect(Collectors.toSet())),
        new Domains(
            zones,
            usable.stream().flatMap(host -> host.label(ZONE).stream()).collect(Collectors.toSet())),
        known.values().stream()
            .filter(host -> !host.open() && Scheduling.selects(rules, host.name(), host.labels()))
            .map(Host::name)
            .collect(Collectors.toSet()),
        isExclusive(pods.getLast()),
        outages);
  }

  /** Every topology has whole Kubernetes nodes as its smallest domains. */
  private static boolean isExclusive(Pod pod) {
    return Stream.ofNullable(pod.getSpec().getAffinity())
        .flatMap(affinity -> Stream.ofNullable(affinity.getPodAntiAffinity()))
        .flatMap(apart -> apart.getRequiredDuringSchedulingIgnoredDuringExecution().stream())
        .anyMatch(
            term -> Scheduling.selects(term.getLabelSelector(), pod.getMetadata().getLabels()));
  }

  /**
   * The Kubernetes nodes to which a pod or its volume is tied. One that is not in the list may be
   * new. If it was deleted, Kubernetes soon deletes its pod, and the next one shows whether the
   * volume was tied to it.
   */
  private Optional<List<Host>> possibleHosts(
      Pod pod, List<PersistentVolumeClaim> claims, Map<String, Host> known) {
    if (pod.getSpec().getNodeName() != null) {
      return Optional.ofNullable(known.get(pod.getSpec().getNodeName())).map(List::of);
    }
    return volumeAffinity(pod, claims)
        .map(
            selector ->
                known.values().stream()
                    .filter(host -> Scheduling.selects(selector, host.name(), host.labels()))
                    .toList());
  }

  private static Outage outage(Pod pod, List<Host> unreachable) {
    return new Outage(
        unreachable.stream()
            .flatMap(host -> host.unreachableSince().stream())
            .max(Comparator.naturalOrder())
            .orElseGet(() -> Instant.parse(pod.getMetadata().getCreationTimestamp())),
        unreachable.stream().anyMatch(Host::cordoned));
  }

  private Optional<NodeSelector> volumeAffinity(Pod pod, List<PersistentVolumeClaim> claims) {
    var name = Names.VOLUME + "-" + pod.getMetadata().getName();
    try {
      return claims.stream()
          .filter(claim -> claim.getMetadata().getName().equals(name))
          .findFirst()
          .map(claim -> claim.getSpec().getVolumeName())
          .map(volume -> client.persistentVolumes().withName(volume).get())
          .map(volume -> volume.getSpec().getNodeAffinity())
          .map(VolumeNodeAffinity::getRequired);
    } catch (KubernetesClientException e) {
      LOG.debugf("the volume of %s cannot be read: %s", name, Words.of(e));
      return Optional.empty();
    }
  }

  /** No round waits for the reading of another, or fails because of the list. */
  private void refresh(Instant now) {
    if (!reading.tryLock()) {
      return;
    }
    try {
      if (now.isAfter(expiry)) {
        expiry = now.plus(LIFE).plus(LIFE_PER_NODE.multipliedBy(hosts.size()));
        var fresh = new HashMap<String, Host>();
        Pages.forEach(
            client.nodes(),
            node ->
                fresh.put(
                    node.getMetadata().getName(),
                    Host.of(node, hosts.get(node.getMetadata().getName()), now)));
        hosts = fresh;
        trustedUntil = expiry.plus(LIFE);
      }
    } catch (KubernetesClientException e) {
      LOG.debugf("the Kubernetes nodes cannot be listed: %s", Words.of(e));
    } finally {
      reading.unlock();
    }
  }
}
