package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Members move to volumes of another class or size, while a client checks what it sees. */
class VolumeMoveIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();

  private static final String OTHER = "kelvin-e2e-other";

  @BeforeAll
  static void operatorAndClass() {
    StorageClasses.create(OTHER, false);
    Kubernetes.get().withOperator();
  }

  @AfterAll
  static void noClass() {
    StorageClasses.delete(OTHER);
  }

  /** The class and the requested size of each claim of the cluster, and of those of its tasks. */
  private static List<String> volumes(String cluster) {
    return SCENARIO
        .kubectl(
            "get pvc --selector %s=%s --output jsonpath='{range .items[*]}{.spec.storageClassName} {.spec.resources.requests.storage}{\"\\n\"}{end}'"
                .formatted(Cluster.INSTANCE, cluster))
        .lines()
        .toList();
  }

  private static void awaitVolumes(String cluster, List<String> expected) {
    Await.until(
        "the volumes are " + expected,
        Duration.ofMinutes(2),
        () -> volumes(cluster),
        expected::equals);
  }

  private static void storage(Cluster cluster, String field, String json) {
    cluster.patch("{\"storage\": {\"%s\": %s}}".formatted(field, json));
  }

  @Test
  void threeMembersMoveAfterASlipThatCostsNothing() {
    var cluster = new Cluster(SCENARIO, "three");
    cluster.apply("{replicas: 3, storage: {size: 1Gi}}");
    cluster.awaitSettled(3);
    var before = cluster.status();
    var pods = cluster.pods();
    var volumes = volumes("three");
    var checker = Checker.start(SCENARIO, "three");

    storage(cluster, "storageClassName", "\"misspelt\"");
    var stuck = cluster.awaitSaid("Ready", "MoveVolumes", "check storage.storageClassName");
    assertFalse(stuck.is("Degraded"), stuck::toString);
    storage(cluster, "storageClassName", "null");
    cluster.awaitSettled(3);
    awaitVolumes("three", volumes);
    assertEquals(before.members(), cluster.status().members());
    assertEquals(pods, cluster.pods());

    var fewestVoters = cluster.watchVoters();
    storage(cluster, "storageClassName", '"' + OTHER + '"');
    var moving =
        cluster.await(
            "one member has moved",
            s ->
                !s.members().values().containsAll(before.members().values())
                    && s.readyReplicas() == 4);
    Killer.kill(SCENARIO, moving.leader());
    cluster.awaitSettled(3);
    assertEquals(3, fewestVoters.getAsInt());
    awaitVolumes("three", Collections.nCopies(3, OTHER + " 1Gi"));
    var after = cluster.status();
    assertEquals(before.clusterId(), after.clusterId());
    assertTrue(Collections.disjoint(before.members().values(), after.members().values()));
    System.out.println("three members moved: " + checker.finish());
    cluster.delete();
  }

  @Test
  void aHelmUpgradeWithoutValuesAndAnOldManifestChangeNoVolume() {
    var helm =
        "helm upgrade --install forgot charts/kelvin-cluster --namespace " + SCENARIO.namespace();
    var shell = Kubernetes.get().shell();
    shell.run(
        "%s --set storage.size=20Gi,storage.storageClassName=%s,replaceUnreachableAfter=never,resources.requests.cpu=50m,tls.enabled=false,auth.enabled=false"
            .formatted(helm, OTHER),
        Duration.ofMinutes(10));
    var cluster = new Cluster(SCENARIO, "forgot");
    var members = cluster.status().members();
    var uids =
        "get pvc --selector %s=forgot --output jsonpath={.items[*].metadata.uid}"
            .formatted(Cluster.INSTANCE);
    var claims = SCENARIO.kubectl(uids);

    // Without values, Helm would reuse those of the last release.
    shell.run(helm + " --reset-values --timeout 10m", Duration.ofMinutes(10));
    cluster.awaitSettled(3);
    assertEquals("", SCENARIO.kubectl("get kv forgot --output jsonpath={.spec.storage.size}"));
    cluster.wipeStatus();
    cluster.awaitSettled(3);
    storage(cluster, "size", "\"10Gi\"");
    cluster.awaitSaid("AtRisk", "SizeKept", "keep their 20Gi");
    cluster.awaitSettled(3);
    assertEquals("never", cluster.field("kept.replaceUnreachableAfter"));
    assertEquals(Collections.nCopies(3, OTHER + " 20Gi"), volumes("forgot"));
    assertEquals(claims, SCENARIO.kubectl(uids));
    assertEquals(members, cluster.status().members());
    cluster.delete();
  }

  @Test
  void theOnlyMemberMovesToASmallerVolumeOfAnotherClass() {
    var cluster = new Cluster(SCENARIO, "one");
    cluster.applyWithDefaults("{replicas: 1, storage: {size: 1Gi, storageClassName: misspelt}}");
    cluster.awaitSaid("Degraded", "PodsNotRunning", "correct storage.storageClassName");
    storage(cluster, "storageClassName", "null");
    cluster.awaitSettled(1);
    var id = cluster.status().clusterId();
    var checker = Checker.startWithPassword(SCENARIO, "one");

    cluster.patch(
        "{\"storage\": {\"size\": \"512Mi\", \"allowShrink\": true, \"storageClassName\": \"%s\"}}"
            .formatted(OTHER));
    cluster.awaitSettled(1);
    awaitVolumes("one", List.of(OTHER + " 512Mi"));
    assertEquals(id, cluster.status().clusterId());
    System.out.println("one member moved: " + checker.finish());

    storage(cluster, "size", "\"256Mi\"");
    cluster.awaitSettled(1);
    awaitVolumes("one", List.of(OTHER + " 256Mi"));
    cluster.delete();
  }
}
