package dev.kelvin.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.FakeApiServer;
import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Placement.Outage;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The Kubernetes nodes a and b have a pod each, and c is unreachable. */
class OutagesTest {
  private static final String NODES = "/api/v1/nodes";
  private static final String VOLUME = "/api/v1/persistentvolumes/pv";
  private static final Instant CREATED = Instant.parse("2026-01-01T10:00:00Z");
  private static final Instant FAILED = Instant.parse("2026-01-01T11:00:00Z");
  private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
  private static final String OWN = "topologyKey: host, labelSelector: {matchLabels: {app: demo}}";

  private FakeApiServer api;
  private PlacementObserver observer;

  @BeforeEach
  void start() throws IOException {
    api = new FakeApiServer();
    observer = new PlacementObserver(api.client());
    nodes(node("a", "True"), node("b", "True"), node("c", "Unknown"));
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private static String node(String name, String ready) {
    return "{kind: Node, apiVersion: v1, metadata: {name: %1$s, labels: {host: %1$s}}, spec: {taints: [%4$s]}, status: {conditions: [{type: Ready, status: '%2$s', lastTransitionTime: '%3$s'}]}}"
        .formatted(
            name,
            ready,
            FAILED,
            ready.equals("True") ? "" : "{key: unreachable, effect: NoSchedule}");
  }

  private void nodes(String... nodes) {
    api.put(
        NODES, "{kind: NodeList, apiVersion: v1, items: [%s]}".formatted(String.join(",", nodes)));
  }

  private void volumeOn(String hosts) {
    api.put(
        VOLUME,
        "{kind: PersistentVolume, apiVersion: v1, metadata: {name: pv}, spec: {nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: host, operator: In, values: [%s]}]}]}}}}"
            .formatted(hosts));
  }

  private Map<Integer, Outage> outages(String third, String rules, Instant now) {
    return look(third, rules, now).outages();
  }

  private Placement look(String third, String rules, Instant now) {
    var hosts = List.of("a", "b", third);
    var pods =
        IntStream.range(0, 3)
            .mapToObj(
                i ->
                    "---\n{kind: Pod, apiVersion: v1, metadata: {name: demo-%d, labels: {app: demo}, creationTimestamp: '%s'}, spec: {nodeName: %s, %s}}"
                        .formatted(i, CREATED, hosts.get(i), rules))
            .map(yaml -> Serialization.unmarshal(yaml, Pod.class))
            .toList();
    var claim =
        Serialization.unmarshal(
            "---\n{kind: PersistentVolumeClaim, apiVersion: v1, metadata: {name: data-demo-2}, spec: {volumeName: pv}}",
            PersistentVolumeClaim.class);
    return observer.look("demo", pods, List.of(claim), now);
  }

  @Test
  void theTimeInMaintenanceDoesNotCount() {
    var cordoned = node("c", "Unknown").replace("spec: {", "spec: {unschedulable: true, ");
    nodes(node("a", "True"), node("b", "True"), cordoned);
    assertEquals(Map.of(2, new Outage(FAILED, true)), outages("c", "", NOW));
    volumeOn("c");
    assertEquals(Map.of(2, new Outage(FAILED, true)), outages("null", "", NOW));
    nodes(node("a", "True"), node("b", "True"), node("c", "Unknown"));
    var uncordoned = NOW.plusSeconds(30);
    assertEquals(Map.of(2, new Outage(uncordoned, false)), outages("c", "", uncordoned));
    assertEquals(Map.of(2, new Outage(uncordoned, false)), outages("c", "", NOW.plusSeconds(60)));
  }

  @Test
  void anUnscheduledPodNeedsTheOnlyKubernetesNodeOfItsVolume() {
    volumeOn("c");
    assertEquals("c", look("null", "", NOW).nodes().ofPods().get(2));
    assertEquals(Set.of("c"), look("null", "", NOW).closedNodes());
    volumeOn("b, c");
    assertEquals(Set.of(0, 1), look("null", "", NOW).nodes().ofPods().keySet());
  }

  @Test
  void podsAreExclusiveIfTheyMustAvoidEachOther() {
    var apart =
        "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{%s}]}}";
    assertFalse(look("c", "", NOW).exclusive());
    assertTrue(look("c", apart.formatted(OWN), NOW).exclusive());
    assertFalse(look("c", apart.formatted(OWN.replace("demo", "other")), NOW).exclusive());
  }

  @Test
  void aKubernetesNodeThatReportsOrIsNotListedHasNoOutage() {
    nodes(node("a", "True"), node("b", "True"), node("c", "False"));
    assertEquals(Map.of(), outages("c", "", NOW));
    assertEquals(Map.of(), outages("new", "", NOW));
  }

  @Test
  void anUnscheduledPodHasTheOutageOfItsVolume() {
    volumeOn("c");
    assertEquals(Map.of(2, new Outage(FAILED, false)), outages("null", "", NOW));
    volumeOn("deleted");
    assertEquals(Map.of(2, new Outage(CREATED, false)), outages("null", "", NOW));
    volumeOn("b, c");
    assertEquals(Map.of(), outages("null", "", NOW));
  }

  @Test
  void withoutTheRightsNothingIsKnown() {
    volumeOn("deleted");
    api.refuse("GET " + NODES, 403);
    assertEquals(Map.of(), outages("null", "", NOW));
    api.refuse("GET " + VOLUME, 403);
    assertEquals(Map.of(), outages("null", "", NOW.plusSeconds(30)));
  }

  @Test
  void aListThatCannotBeRenewedTellsNoOutage() {
    assertEquals(Map.of(2, new Outage(FAILED, false)), outages("c", "", NOW));
    api.refuse("GET " + NODES, 403);
    assertEquals(Map.of(), outages("c", "", NOW.plusSeconds(60)));
  }
}
