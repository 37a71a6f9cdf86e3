package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.e2e.Cluster.Status;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * What goes wrong around one cluster is told in its status within seconds, keeps nothing else from
 * being done, and is over when its cause is.
 */
@Order(3)
class TroublesIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();

  /** Ten seconds, on a machine that may be five times slower than others. */
  private static final Duration SECONDS = Duration.ofSeconds(50);

  private static final String SMALL = "{replicas: 1, storage: {size: 1Gi}%s}";

  @BeforeAll
  static void operator() {
    Kubernetes.get().withOperator();
  }

  private static Cluster cluster(String name, String more) {
    var cluster = new Cluster(SCENARIO, name);
    cluster.apply(SMALL.formatted(more));
    return cluster;
  }

  private static Status awaitDegraded(Cluster cluster, String reason, String words) {
    return Await.until(
        "Degraded says " + reason,
        SECONDS,
        cluster::status,
        s ->
            s.condition("Degraded").reason().equals(reason)
                && s.condition("Degraded").message().contains(words));
  }

  @Test
  void childrenThatAreDeletedComeBack() {
    var cluster = cluster("children", "");
    cluster.awaitSettled(1);
    var pods = cluster.pods();
    var address = "get service children-client -o jsonpath={.spec.clusterIP}";
    var before = SCENARIO.kubectl(address);
    SCENARIO.kubectl("delete service children-client children-peers children-leader");
    SCENARIO.kubectl(
        "delete serviceaccount,networkpolicy,pdb,statefulset -l app.kubernetes.io/instance=children");
    Await.until(
        "all are back",
        SECONDS,
        () ->
            SCENARIO.kubectl(
                "get service,serviceaccount,networkpolicy,statefulset -l app.kubernetes.io/instance=children -o name"),
        names -> names.lines().count() == 6);
    assertEquals(before, SCENARIO.kubectl(address), "clients remember it");
    cluster.awaitSettled(1);
    assertEquals(pods, cluster.pods());
  }

  @Test
  void objectsOfOtherOwnersAreNeitherChangedNorDeleted() {
    SCENARIO.kubectl(
        """
        apply -f - <<'END'
        apiVersion: v1
        kind: ServiceAccount
        metadata: {name: shop, labels: {app: shop}}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: shop-client, labels: {app: shop}}
        spec: {selector: {app: shop}, ports: [{port: 80}]}
        ---
        apiVersion: policy/v1
        kind: PodDisruptionBudget
        metadata: {name: shop, labels: {app: shop}}
        spec: {maxUnavailable: 1, selector: {matchLabels: {app: shop}}}
        END
        """);
    SCENARIO.kubectl("wait pdb/shop --for=jsonpath={.status.observedGeneration}=1 --timeout=1m");
    var own =
        "get serviceaccount/shop service/shop-client pdb/shop -o jsonpath='{.items[*].metadata}'";
    var before = SCENARIO.kubectl(own);
    var cluster = cluster("shop", "");
    var status = awaitDegraded(cluster, "NameTaken", "ServiceAccount shop");
    assertTrue(status.is("Stalled") && !status.is("Ready"), status::toString);
    assertTrue(status.condition("Degraded").message().contains("Service shop-client"));
    SCENARIO.kubectl("delete kv shop");
    assertEquals(before, SCENARIO.kubectl(own));
  }

  @Test
  void aRefusedSpecIsReportedAndALostPodIsStillReplaced() {
    var cluster = cluster("refused", "");
    cluster.awaitSettled(1);
    var pod = cluster.pods().get("refused-0");
    cluster.patch(
        "{\"pod\": {\"volumeMounts\": [{\"name\": \"nowhere\", \"mountPath\": \"/x\"}]}}");
    var status = awaitDegraded(cluster, "Refused", "nowhere");
    assertTrue(status.is("Available") && !status.is("Ready"), status::toString);
    assertEquals(pod, cluster.pods().get("refused-0"), "it serves on");
    SCENARIO.kubectl("delete pod refused-0 --wait=false");
    cluster.awaitOtherPod("refused-0", pod);
    cluster.await("is available again", s -> s.is("Available"));
    cluster.patch("{\"pod\": null}");
    cluster.awaitSettled(1);
  }

  @Test
  void podsForbiddenByAQuotaAreReported() {
    SCENARIO.kubectl(
        "create quota none --hard=count/persistentvolumeclaims=100,requests.storage=10Mi");
    try {
      awaitDegraded(cluster("quota", ""), "PodsNotCreated", "exceeded quota: none");
    } finally {
      SCENARIO.kubectl("delete quota none");
    }
    SCENARIO.kubectl("delete kv quota");
  }

  @Test
  void theStatusQuotesTheErrorOfANodeThatDoesNotStart() {
    var cluster = cluster("quoted", ", pod: {env: [{name: KELVIN_MAX_TXN_OPS, value: many}]}");
    var status =
        cluster.await(
            "its last words are told",
            s ->
                s.condition("Degraded").message().contains("KELVIN_MAX_TXN_OPS: must be a number"));
    assertEquals("PodsNotRunning", status.condition("Degraded").reason());
    Await.until("an event", SECONDS, () -> cluster.events("PodsNotRunning"), all -> !all.isEmpty());
    SCENARIO.kubectl("delete kv quoted");
  }

  @Test
  void volumesGoWithTheKvClusterAndNotWithItsStatefulSet() {
    var cluster = new Cluster(SCENARIO, "volumes");
    cluster.apply("{replicas: 1, storage: {size: 1Gi, whenDeleted: Delete}}");
    cluster.awaitSettled(1);
    cluster.etcdctl("put kept yes");
    var pod = cluster.pods().get("volumes-0");
    SCENARIO.kubectl("delete statefulset volumes");
    SCENARIO.kubectl("delete pod volumes-0 --wait=false");
    cluster.awaitOtherPod("volumes-0", pod);
    cluster.awaitSettled(1);
    assertEquals("kept\nyes\n", cluster.etcdctl("get kept"));
    SCENARIO.kubectl("delete kv volumes");
    // At once, while the pod and the volume of the first one are still going.
    cluster.apply("{replicas: 1, storage: {size: 1Gi, whenDeleted: Delete}}");
    cluster.awaitSettled(1);
    assertEquals("", cluster.etcdctl("get kept"));
    SCENARIO.kubectl("delete kv volumes");
  }

  @Test
  void aClusterThatWasLeftBehindIsTakenOverAsItIs() {
    var cluster = cluster("orphan", "");
    cluster.awaitSettled(1);
    cluster.etcdctl("put kept yes");
    var id = cluster.status().clusterId();
    var pods = cluster.pods();
    SCENARIO.kubectl("delete kv orphan --cascade=orphan");
    cluster.apply(SMALL.formatted(""));
    cluster.awaitSettled(1);
    assertEquals(id, cluster.status().clusterId());
    assertEquals(pods, cluster.pods());
    assertEquals("kept\nyes\n", cluster.etcdctl("get kept"));
    cluster.delete();
  }
}
