package dev.kelvin.e2e;

import static dev.kelvin.e2e.ClientPod.NO_CERTIFICATE;
import static dev.kelvin.e2e.ClientPod.NO_PASSWORD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A spec that says nothing closes a new cluster, and changes nothing in one that exists. */
@NullMarked
@Order(2)
class ClosedClusterIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();

  private static final String SMALL = "{replicas: 1, storage: {size: 1Gi}%s}";
  private static final String BACKUP =
      ", backup: {target: {claimName: backups}, testSchedule: never}";

  @BeforeAll
  static void operator() {
    Kubernetes.get().withOperator();
  }

  private static void assertRefused(Shell.Said said, String why) {
    assertTrue(said.exit() != 0 && said.output().contains(why), said.output());
  }

  @Test
  void aPodWithTheSecretIsServedAndItsNeighbourIsNot() {
    var cluster = new Cluster(SCENARIO, "demo");
    var pod = new ClientPod(SCENARIO, "demo-app");
    cluster.applyWithDefaults(SMALL.formatted(""));
    pod.awaitReady();
    cluster.await("it is available", status -> status.is("Available"));

    assertEquals("OK\n", pod.attempt(NO_CERTIFICATE + "kelvin put by password").output());
    assertEquals("OK\n", pod.attempt(NO_PASSWORD + "kelvin put by certificate").output());
    assertRefused(pod.attempt("kelvin user list"), "permission denied");
    var neighbour = NO_PASSWORD + NO_CERTIFICATE + "kelvin ";
    var member = cluster.status().members().get("demo-0");
    for (var command :
        List.of(
            "get by", "snapshot save /tmp/all.db", "member remove " + member, "user add me:mine")) {
      assertRefused(pod.attempt(neighbour + command), "user name is empty");
    }
    var peerPort =
        "https://demo-0.demo-peers.%s.svc.cluster.local.:2380".formatted(SCENARIO.namespace());
    assertRefused(pod.shell("kelvin admin status --node " + peerPort), "certificate");

    cluster.patch("{\"auth\": {\"users\": [{\"name\": \"web\", \"roles\": [\"kelvin-app\"]}]}}");
    cluster.awaitSettled(1);
    var web = "web:" + cluster.password("web");
    cluster.patch("{\"auth\": null}");
    cluster.awaitSettled(1);
    assertEquals("certificate\n", cluster.kelvin(web, "get by --print-value-only").output());
    cluster.awaitSaid("AtRisk", "AccessByOmission", "still admits the users web");
    cluster.patch("{\"auth\": {\"users\": []}}");
    cluster.awaitSettled(1);
    assertEquals("[app, kelvin-operator, root]", cluster.field("auth.users"));
    cluster.patch("{\"auth\": null}");
    cluster.awaitSettled(1);
    assertEquals("NoRisk", cluster.status().condition("AtRisk").reason());

    cluster.patch("{\"auth\": {\"enabled\": false}}");
    cluster.awaitSettled(1);
    assertEquals("OK\n", pod.attempt(NO_PASSWORD + "kelvin put by certificate").output());
    var stranger =
        pod.shell(
            neighbour
                + "get by --timeout 5s --endpoints ${KELVIN_ENDPOINTS%:*}.cluster.local.:2379");
    assertNotEquals(0, stranger.exit(), "without users, the certificate is needed");
    cluster.delete();
  }

  @Test
  void theMemoryOutlastsAnOmissionAndTheKvCluster() {
    var cluster = new Cluster(SCENARIO, "large");
    var limit = "get pod large-0 -o jsonpath={.spec.containers[0].resources.limits.memory}";
    cluster.apply(
        SMALL.formatted(
            ", resources: {requests: {cpu: 50m, memory: 512Mi}, limits: {memory: 3Gi}}"));
    cluster.awaitSettled(1);
    var pods = cluster.pods();

    cluster.apply(SMALL.formatted(""));
    cluster.awaitSettled(1);
    assertEquals(pods, cluster.pods());

    cluster.delete();
    cluster.apply(SMALL.formatted(""));
    cluster.awaitSettled(1);
    assertEquals("3Gi", SCENARIO.kubectl(limit));
    cluster.delete();
  }

  @Test
  void anOpenClusterStaysOpenWithItsVolumesAndIsRestoredAsAClosedOne() {
    var cluster = new Cluster(SCENARIO, "old");
    SCENARIO.claim("backups");
    cluster.apply(SMALL.formatted(BACKUP));
    cluster.awaitSettled(1);
    cluster.delete();

    cluster.applyWithDefaults(SMALL.formatted(BACKUP));
    cluster.awaitSettled(1);
    cluster.awaitSaid("AtRisk", "OpenByOmission", "old-app");
    assertEquals("OK\n", cluster.etcdctl("put k kept"));
    Await.until(
        "the write is backed up",
        Duration.ofMinutes(3),
        () -> cluster.field("backup.restorableTo.revision"),
        "2"::equals);
    cluster.delete();
    SCENARIO.kubectl("delete pvc data-old-0 --wait=false");

    cluster.applyWithDefaults(SMALL.formatted(BACKUP));
    cluster.awaitSettled(1);
    assertEquals("TLS+Auth", cluster.field("security"));
    var app = "app:" + cluster.password("app");
    assertEquals("k\nkept\n", cluster.kelvin(app, "get k").output());

    cluster.patch("{\"hibernate\": true}");
    cluster.await("it sleeps", status -> status.is("Hibernated") && status.is("Ready"));
    cluster.wipeStatus();
    cluster.patch("{\"hibernate\": false}");
    cluster.awaitSettled(1);
    assertEquals("k\nkept\n", cluster.kelvin(app, "get k").output());
    assertRefused(SCENARIO.attempt("exec old-0 -- kelvin get k"), "permission denied");
    cluster.delete();
  }
}
