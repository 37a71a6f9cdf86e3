package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** New clusters with users: closed from the first moment, and still in the operator's care. */
@Order(2)
class LockedClusterIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();
  @RegisterExtension static final Scenario APPLICATION = new Scenario(Kubernetes::get, "-app");

  @BeforeAll
  static void operator() {
    Kubernetes.get().withOperator();
  }

  private static void assertRefused(String command, String why) {
    var said = SCENARIO.attempt(command);
    assertTrue(said.exit() != 0 && said.output().contains(why), said.output());
  }

  @Test
  void wrongUsersOpenNothingAndTheOnlyCopyMovesOffAVolumeThatIsBeingDeleted() {
    var cluster = new Cluster(SCENARIO, "late");
    SCENARIO.kubectl("create secret generic p --from-literal password=x");
    cluster.apply(
        """
        {replicas: 1, auth: {users: [\
        {name: shop, passwordSecret: {name: not-yet}}, {name: typo, roles: [shopp], passwordSecret: {name: p}}]}}""");
    cluster.awaitReadyPod("late-0");
    assertRefused("exec late-0 -- kelvin put k anonymous", "user name is empty");
    cluster.awaitSaid("Degraded", "PasswordMissing", "not-yet");
    var root = " --user root:" + cluster.rootPassword();
    SCENARIO.kubectl("exec late-0 -- kelvin put k kept" + root);

    var pods = cluster.pods();
    SCENARIO.kubectl("delete pvc data-late-0 --wait=false");
    cluster.patch("{\"auth\": {\"users\": []}, \"node\": {\"logJson\": true}}");
    cluster.awaitSaid("Degraded", "DataWouldBeLost", "set replicas: 3");
    assertEquals(pods, cluster.pods());
    cluster.patch("{\"replicas\": 3}");
    cluster.awaitSettled(3);
    assertEquals("k\nkept\n", SCENARIO.kubectl("exec late-0 -- kelvin get k" + root));
    cluster.delete();
  }

  @Test
  void theExampleForProductionStartsEmptyAndKeepsItsCaAndDataWhenItIsAppliedAgain() {
    var cluster = new Cluster(SCENARIO, "production");
    SCENARIO.claim("backups");
    var apply =
        "apply -f <(sed 's/replicas: 3/replicas: 1\\n  tls: {clientCertificates: None}/; s/target: .*/target: {claimName: backups}/' deploy/production.yaml)";
    SCENARIO.kubectl(apply);
    cluster.awaitSettled(1);
    assertTrue(cluster.events("Founded").getFirst().contains("the target has no backup"));
    var client = "exec production-0 -- env -u KELVIN_CERT -u KELVIN_KEY kelvin ";
    SCENARIO.kubectl(client + "put /shop/k v --user shop:" + cluster.password("shop"));
    assertRefused(client + "get /shop/k", "user name is empty");
    var metricsPort = "exec production-0 -- wget -q -O - http://127.0.0.1:2382";
    assertTrue(SCENARIO.kubectl(metricsPort + "/metrics").contains("etcd_server_has_leader 1"));
    assertRefused(metricsPort + "/v1/kv/k", "HTTP/1.1 40");
    var httpPort = "exec production-0 -- wget -q -O - http://127.0.0.1:2381/metrics";
    assertFalse(SCENARIO.kubectl(httpPort).contains("owner="));
    var token =
        SCENARIO.kubectl(
            "get secret production-metrics-token -o go-template='{{base64decode .data.token}}'");
    assertTrue(
        SCENARIO
            .kubectl(httpPort + " --header 'Authorization: Bearer %s'".formatted(token))
            .contains("owner="));

    // As an earlier release has left it.
    var uid = SCENARIO.kubectl("get kv production -o jsonpath={.metadata.uid}");
    SCENARIO.kubectl(
        """
        patch secret production-ca-tls -p '{"metadata": {"ownerReferences": [
        {"apiVersion": "kelvin.dev/v1alpha1", "kind": "KvCluster", "name": "production", "uid": "%s"}]}}'"""
            .formatted(uid));
    Await.until(
        "the CA has no owner",
        Duration.ofMinutes(2),
        () ->
            SCENARIO.kubectl(
                "get secret production-ca-tls -o jsonpath={.metadata.ownerReferences}"),
        String::isEmpty);
    var trusted = "get secret production-client-tls -o jsonpath='{.data.ca\\.crt}'";
    var before = SCENARIO.kubectl(trusted);
    cluster.delete();
    SCENARIO.kubectl("delete secret production-root production-kelvin-operator");
    SCENARIO.kubectl("create secret generic production-root --from-literal password=new");
    SCENARIO.kubectl(apply);
    cluster.awaitSaid("Degraded", "LoginRefused", "reset-root");
    assertEquals(before, SCENARIO.kubectl(trusted));
    SCENARIO.kubectl(
        "exec -i production-0 -- kelvin admin reset-root /dev/stdin --data-dir /var/lib/kelvin <<< new");
    cluster.awaitSettled(1);
    assertEquals("/shop/k\nv\n", SCENARIO.kubectl(client + "get /shop/k --user root:new"));
    assertEquals("NoRisk", cluster.status().condition("AtRisk").reason());

    new TenantChecks(SCENARIO, APPLICATION, "production").run("root:new");
  }
}
