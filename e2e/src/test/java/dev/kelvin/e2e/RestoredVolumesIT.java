package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import dev.kelvin.e2e.WatchingWriter.Write;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.grpc.StatusException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Volumes go back in time under a client that writes and watches. Nobody gives a command. */
@NullMarked
class RestoredVolumesIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final List<String> PODS = List.of("demo-0", "demo-1", "demo-2");

  private final Cluster cluster = new Cluster(SCENARIO, "demo");
  private final VolumeCopies volumes;
  private int skips;

  RestoredVolumesIT(@TempDir Path directory) {
    volumes = new VolumeCopies(SCENARIO, directory);
  }

  @Test
  void theClusterHealsAndTheWatchGetsItsEventsOrAnError() throws StatusException {
    assumeFalse(Kubernetes.given(), "the test has to reach a node port");
    Kubernetes.get().withOperator();
    create();
    volumes.start(PODS);
    cluster.awaitSettled(3);
    var members = cluster.status().members();
    try (var client = WatchingWriter.start(nodePort())) {
      awaitWrites(client);
      volumes.stop(PODS);
      PODS.forEach(pod -> volumes.copy(pod, "first"));
      volumes.start(PODS);
      assertHealed(client, "all pods restart");

      oneVolumeGoesBack(client);
      allGoBackToDifferentMoments(client);
      allGoBackInPlace(client);
      allAreRestoredWithoutTheStatus(client);
    }
    assertEquals(members, cluster.status().members());
    cluster.delete();
  }

  private void oneVolumeGoesBack(WatchingWriter client) throws StatusException {
    var follower = cluster.status().leader().equals("demo-1") ? "demo-0" : "demo-1";
    volumes.stop(List.of(follower));
    volumes.restore(follower, "first");
    volumes.start(List.of(follower));
    var writes = client.writes();
    var stored = assertHealed(client, "one volume goes back");
    writes.forEach(write -> assertEquals(write.revision(), stored.get(write.key())));
    assertEquals(0, client.compactions());
  }

  private void allGoBackToDifferentMoments(WatchingWriter client) throws StatusException {
    for (var pod : List.of("demo-1", "demo-2")) {
      volumes.stop(List.of(pod));
      volumes.copy(pod, "later");
      volumes.start(List.of(pod));
      cluster.awaitReadyPod(pod);
      awaitWrites(client);
    }
    awaitRecordedPosition();
    volumes.stop(PODS);
    volumes.restore("demo-0", "first");
    volumes.restore("demo-1", "later");
    volumes.restore("demo-2", "later");
    volumes.start(List.of("demo-0", "demo-1"));
    var waiting = cluster.awaitSaid("Degraded", "WaitingForMembers", "wait for demo-2");
    System.out.println("the newest copy is late: " + waiting.condition("Degraded").message());
    assertFalse(waiting.is("Available"));
    Await.until(
        "an event says that demo-0 abstains",
        PATIENCE,
        () -> cluster.events("MemberAbstains"),
        events -> events.stream().anyMatch(event -> event.startsWith("demo-0")));
    assertSkips(client, List.of("demo-2"), "all volumes go back to different moments");
    var revisions = client.writes().stream().map(Write::revision).toList();
    assertTrue(
        Comparators.isInStrictOrder(revisions, Comparator.naturalOrder()), revisions::toString);
  }

  private void allGoBackInPlace(WatchingWriter client) throws StatusException {
    volumes.stop(PODS);
    PODS.forEach(pod -> volumes.restore(pod, "first"));
    assertSkips(client, PODS, "all volumes go back to the same moment");
  }

  /** As Velero does it. */
  private void allAreRestoredWithoutTheStatus(WatchingWriter client) throws StatusException {
    var claims =
        Kubernetes.get().client().persistentVolumeClaims().inNamespace(SCENARIO.namespace());
    var saved = claims.list().getItems();
    cluster.delete();
    SCENARIO.kubectl("delete pvc --all");
    saved.forEach(claim -> claims.resource(restored(claim)).create());
    create();
    PODS.forEach(pod -> volumes.restore(pod, "first"));
    assertSkips(client, PODS, "the claims are restored without the status");
    for (var claim : claims.list().getItems()) {
      var meta = claim.getMetadata();
      assertEquals(meta.getUid(), meta.getAnnotations().get("kelvin.dev/claim-uid"));
    }
  }

  private static PersistentVolumeClaim restored(PersistentVolumeClaim saved) {
    var meta = saved.getMetadata();
    return new PersistentVolumeClaimBuilder()
        .withNewMetadata()
        .withName(meta.getName())
        .withLabels(meta.getLabels())
        .withAnnotations(
            Maps.filterKeys(meta.getAnnotations(), key -> key.startsWith("kelvin.dev/")))
        .endMetadata()
        .withNewSpecLike(saved.getSpec())
        .withVolumeName(null)
        .endSpec()
        .build();
  }

  private void create() {
    cluster.apply("{replicas: 3, storage: {size: 1Gi}, pod: %s}".formatted(VolumeCopies.podSpec()));
    volumes.awaitWaiting(PODS);
  }

  /** The address of a service that outlasts the KvCluster. */
  private static String nodePort() {
    SCENARIO.kubectl(
        """
        apply -f - <<'END'
        apiVersion: v1
        kind: Service
        metadata: {name: outside}
        spec: {type: NodePort, selector: {%s: demo}, ports: [{port: 2379}]}
        END
        """
            .formatted(Cluster.INSTANCE));
    return SCENARIO.kubectl(
            "get node -o jsonpath='{.items[0].status.addresses[?(@.type==\"InternalIP\")].address}'")
        + SCENARIO.kubectl("get service outside -o jsonpath=':{.spec.ports[0].nodePort}'");
  }

  /** Waits for further writes, and returns the last one. */
  private static Write awaitWrites(WatchingWriter client) {
    int before = client.writes().size();
    return Await.until("writes", PATIENCE, client::writes, writes -> writes.size() > before + 10)
        .getLast();
  }

  /** Waits until the status has a position that is newer than all copies. */
  private void awaitRecordedPosition() {
    var before = cluster.field("logPosition");
    Await.until(
        "a new log position",
        PATIENCE,
        () -> cluster.field("logPosition"),
        position -> !position.equals(before));
  }

  /** Starts these pods, which makes the cluster serve again. */
  private void assertSkips(WatchingWriter client, List<String> pods, String what)
      throws StatusException {
    int earlier = client.writes().size();
    long highest = client.writes().stream().mapToLong(Write::revision).max().orElseThrow();
    volumes.start(pods);
    skips++;
    Await.until(
        "an event says that revisions are skipped",
        PATIENCE,
        () -> cluster.events("RevisionsSkipped"),
        events -> events.size() >= skips);
    assertTrue(awaitWrites(client).revision() > highest, "revisions are used twice");
    assertHealed(client, what);
    assertTrue(client.compactions() >= skips, "the watch got no error");
    System.out.printf(
        "%s: %d writes came before the skip%n",
        what,
        client.writes().stream()
            .skip(earlier)
            .filter(write -> write.revision() <= highest)
            .count());
  }

  /** Returns what the cluster stores. Its members and the client's cache agree on that. */
  private Map<String, Long> assertHealed(WatchingWriter client, String what)
      throws StatusException {
    PODS.forEach(cluster::awaitReadyPod);
    cluster.awaitSettled(3);
    var last = awaitWrites(client);
    var cached =
        Await.until(
            "the watch gets " + last,
            PATIENCE,
            client::cached,
            cache -> cache.containsKey(last.key()));
    var stored = client.stored(last.revision());
    assertEquals(stored, Maps.filterValues(cached, revision -> revision <= last.revision()), what);
    var hashes = PODS.stream().map(pod -> hash(pod, last.revision())).distinct().toList();
    assertEquals(1, hashes.size(), what + ": " + hashes);
    var events = cluster.events("RevisionsSkipped");
    assertEquals(skips, events.size(), what + ": " + events);
    System.out.printf("%s: healed at revision %d%n", what, last.revision());
    return stored;
  }

  private String hash(String pod, long revision) {
    return cluster.etcdctlAt(pod, "endpoint hashkv --rev " + revision).split(", ", 3)[1];
  }
}
