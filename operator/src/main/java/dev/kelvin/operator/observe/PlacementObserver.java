package dev.kelvin.operator.observe;

import dev.kelvin.operator.children.Names;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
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
    for (var pod : pods) {
      Ordinals.of(cluster, pod.getMetadata().getName())
          .filter(_ -> pod.getSpec().getNodeName() != null)
          .ifPresent(ordinal -> nodes.put(ordinal, pod.getSpec().getNodeName()));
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
        trusted
            ? outages(cluster, new Outages(known, pods, pod -> volumeAffinity(pod, claims)))
            : Map.of());
  }

  private static Map<Integer, Outage> outages(String cluster, Outages outages) {
    var found = new HashMap<Integer, Outage>();
    for (var pod : outages.pods()) {
      Ordinals.of(cluster, pod.getMetadata().getName())
          .ifPresent(ordinal -> outages.of(pod).ifPresent(outage -> found.put(ordinal, outage)));
    }
    return found;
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
            client.nodes(), node -> fresh.put(node.getMetadata().getName(), Host.of(node)));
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
