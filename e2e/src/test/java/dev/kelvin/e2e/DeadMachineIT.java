package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Members with local volumes on three Kubernetes nodes and later four, which fail for longer than
 * the spec waits. One cluster lives through all of it, in this order.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag(Kubernetes.BEFORE_SHARED)
class DeadMachineIT {
  @RegisterExtension
  @Order(1)
  static final ThreeNodes NODES = new ThreeNodes();

  @RegisterExtension
  @Order(2)
  static final Scenario SCENARIO = new Scenario(NODES::kubernetes);

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String LOCAL = "local";
  private static final String OTHER = "other-local";
  private static final String AGENTS = "--selector kubernetes.io/hostname!=" + ThreeNodes.SERVER;
  private static final Duration LIMIT = Duration.ofSeconds(15);

  private static Cluster cluster;

  @BeforeAll
  static void aClusterWithOneMemberOnEachNode() {
    NODES.addStorageClass(LOCAL, true);
    NODES.addStorageClass(OTHER, true);
    SCENARIO.kubectl("cordon " + AGENTS);
    NODES.kubernetes().withOperator();
    SCENARIO.kubectl("uncordon " + AGENTS);
    cluster = new Cluster(SCENARIO, "demo");
    cluster.apply(
        "{replicas: 3, replaceUnreachableAfter: %ds, storage: {size: 1Gi, storageClassName: %s}}"
            .formatted(LIMIT.toSeconds(), LOCAL));
    cluster.awaitSettled(3);
  }

  /** On the node that stays. */
  private static Checker checker() {
    SCENARIO.kubectl("cordon " + AGENTS);
    var checker = Checker.start(SCENARIO, "demo");
    SCENARIO.kubectl("uncordon " + AGENTS);
    return checker;
  }

  private static String podOn(String node) {
    return cluster.nodes().entrySet().stream()
        .filter(pod -> pod.getValue().equals(node))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow();
  }

  /** A node with a member, which can be killed. */
  private static String usedAgent() {
    return cluster.nodes().values().stream()
        .filter(node -> !node.equals(ThreeNodes.SERVER))
        .findFirst()
        .orElseThrow();
  }

  private static String claims() {
    return SCENARIO.kubectl("get pvc --output jsonpath='{.items[*].metadata.uid}'");
  }

  private static void assertSpread() {
    assertEquals(3, Set.copyOf(cluster.nodes().values()).size(), cluster.nodes()::toString);
  }

  /** Waits until the spare has taken the place of a member, and the others are still there. */
  private static void awaitSpare(Cluster.Status before, String pod) {
    var kept = new HashMap<>(before.members());
    kept.remove(pod);
    var after =
        cluster.await(
            "the spare stands in for " + pod,
            s -> s.readyReplicas() == 3 && !s.members().containsKey(pod));
    assertEquals(before.clusterId(), after.clusterId());
    assertTrue(after.members().entrySet().containsAll(kept.entrySet()), after::toString);
    cluster.awaitSaid("Degraded", "NodeUnreachable", "needs a Kubernetes node without a member");
  }

  @Test
  @Order(1)
  void aMemberOnACordonedNodeReturnsWithItsData() throws InterruptedException {
    assertSpread();
    var node = usedAgent();
    var members = cluster.status().members();
    var claims = claims();
    var checker = checker();
    SCENARIO.kubectl("drain %s --ignore-daemonsets --delete-emptydir-data".formatted(node));
    NODES.kill(node);
    cluster.awaitSaid("Degraded", "NodeUnreachable", "it is cordoned");
    Thread.sleep(LIMIT.multipliedBy(2));
    cluster.awaitSaid("Degraded", "NodeUnreachable", "it is cordoned");
    NODES.startAgain(node);
    NODES.awaitReady(node);
    SCENARIO.kubectl("uncordon " + node);
    cluster.awaitSettled(3);
    assertEquals(members, cluster.status().members());
    assertEquals(claims, claims());
    System.out.println("maintenance: " + checker.finish());
  }

  @Test
  @Order(2)
  void anOperatorThatIsCutOffDoesNotSayThatTheQuorumIsLost() {
    cluster.moveLeader(podOn(usedAgent()));
    var operator =
        SCENARIO.kubectl(
            "get pod --namespace %s --output jsonpath={.items[0].status.podIP}"
                .formatted(Kubernetes.OPERATOR_NAMESPACE));
    var rule = "FORWARD -s %s -p tcp --dport 2380 -j DROP".formatted(operator);
    var members = cluster.status().members();
    int outages = cluster.events("Unavailable").size();
    var checker = checker();
    NODES.exec(ThreeNodes.SERVER, "iptables --wait -t mangle -I " + rule);
    try {
      var status = cluster.awaitSaid("Available", "MembersUnreachable", "seems to serve");
      assertEquals("Unknown", status.condition("Available").status());
      assertEquals(members, status.members());
    } finally {
      NODES.exec(ThreeNodes.SERVER, "iptables --wait -t mangle -D " + rule);
    }
    cluster.awaitSettled(3);
    assertEquals(outages, cluster.events("Unavailable").size());
    System.out.println("operator cut off: " + checker.finish());
  }

  @Test
  @Order(3)
  void aMemberStaysWhileEveryOtherNodeHasOne() {
    var node = usedAgent();
    var members = cluster.status().members();
    NODES.cutOff(node);
    try {
      cluster.awaitSaid("Degraded", "NodeUnreachable", "needs a Kubernetes node without a member");
    } finally {
      NODES.reconnect(node);
    }
    NODES.awaitReady(node);
    cluster.awaitSettled(3);
    assertEquals(members, cluster.status().members());
  }

  @Test
  @Order(4)
  void aMoveWaitsForAFourthNodeAndEndsSpread() {
    var members = cluster.status().members();
    var checker = checker();
    var fewestVoters = cluster.watchVoters();
    cluster.patch("{\"storage\": {\"storageClassName\": \"%s\"}}".formatted(OTHER));
    assertEquals(members, cluster.awaitSaid("Stalled", "NoFreeNode", "add one").members());
    NODES.addFourth();
    cluster.awaitSettled(3);
    assertEquals(3, fewestVoters.getAsInt());
    assertEquals(
        String.join(" ", OTHER, OTHER, OTHER),
        SCENARIO.kubectl("get pvc --output jsonpath='{.items[*].spec.storageClassName}'"));
    assertSpread();
    System.out.println("moved to other local volumes: " + checker.finish());
  }

  @Test
  @Order(5)
  void aKilledNodeNeedsNoCommandAndHarmsNothingWhenItReturns() {
    var node = usedAgent();
    var pod = podOn(node);
    var before = cluster.status();
    var checker = checker();
    cluster.moveLeader(pod);
    NODES.kill(node);
    awaitSpare(before, pod);

    NODES.startAgain(node);
    NODES.awaitReady(node);
    cluster.awaitSettled(3);
    assertNotEquals(before.members().get(pod), cluster.status().members().get(pod));
    assertSpread();
    System.out.println("node with a local volume killed: " + checker.finishAfterOutage());
  }

  @Test
  @Order(6)
  void aMemberThatStillRunsIsReplacedAfterItsNodeObjectWasDeleted() {
    var node = usedAgent();
    var pod = podOn(node);
    var before = cluster.status();
    var uid = cluster.pods().get(pod);
    var checker = checker();
    cluster.patch("{\"replaceUnreachableAfter\": \"never\"}");
    NODES.cutOff(node);
    try {
      cluster.awaitSaid("Degraded", "NodeUnreachable", "is never");
      SCENARIO.kubectl("delete node " + node);
      Await.until(
          "Kubernetes replaces the pod",
          PATIENCE,
          () -> cluster.pods().get(pod),
          now -> now != null && !now.equals(uid));
      assertEquals(before.members(), cluster.status().members());
      cluster.patch("{\"replaceUnreachableAfter\": \"15s\"}");
      awaitSpare(before, pod);
    } finally {
      NODES.reconnect(node);
    }
    System.out.println("node cut off and deleted: " + checker.finishAfterOutage());
    assertFalse(cluster.status().members().containsValue(before.members().get(pod)));
  }
}
