package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.HashSet;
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
 * Members with local volumes on three Kubernetes nodes, which fail for longer than the spec waits.
 * One cluster lives through all of it, in this order.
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
  private static final String AGENTS = String.join(" ", ThreeNodes.AGENTS);

  private static Cluster cluster;

  @BeforeAll
  static void aClusterWithOneMemberOnEachNode() {
    NODES.addStorageClass(LOCAL, true);
    SCENARIO.kubectl("cordon " + AGENTS);
    NODES.kubernetes().withOperator();
    SCENARIO.kubectl("uncordon " + AGENTS);
    cluster = new Cluster(SCENARIO, "demo");
    cluster.apply(
        "{replicas: 3, replaceUnreachableAfter: 15s, storage: {size: 1Gi, storageClassName: %s}, pod: {terminationGracePeriodSeconds: 10, affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app.kubernetes.io/name: kelvin}}}]}}}}"
            .formatted(ThreeNodes.STORAGE_CLASS));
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

  /** Returns the members after that of this pod was replaced on another node. */
  private static Map<String, String> awaitReplacement(
      Cluster.Status before, String pod, String node) {
    var old = before.members().get(pod);
    cluster.await(pod + " is another member", s -> !s.members().containsValue(old));
    cluster.awaitSettled(3);
    var after = cluster.status();
    assertEquals(before.clusterId(), after.clusterId());
    before
        .members()
        .forEach(
            (name, id) ->
                assertEquals(!name.equals(pod), id.equals(after.members().get(name)), name));
    assertFalse(cluster.nodes().containsValue(node), cluster.nodes()::toString);
    return after.members();
  }

  @Test
  @Order(1)
  void membersThatNeedANodeEachMoveToLocalVolumes() {
    var checker = checker();
    cluster.patch("{\"storage\": {\"storageClassName\": \"%s\"}}".formatted(LOCAL));
    cluster.awaitSettled(3);
    assertEquals(
        "local local local",
        SCENARIO.kubectl("get pvc --output jsonpath='{.items[*].spec.storageClassName}'"));
    assertEquals(Set.copyOf(ThreeNodes.NODES), new HashSet<>(cluster.nodes().values()));
    System.out.println("moved to local volumes: " + checker.finish());
  }

  @Test
  @Order(2)
  void aMemberStaysWhileNoOtherNodeCanTakeItsPod() {
    var node = ThreeNodes.AGENTS.getFirst();
    var members = cluster.status().members();
    NODES.cutOff(node);
    try {
      cluster.awaitSaid(
          "Degraded", "NodeUnreachable", "as soon as another Kubernetes node can take the pod");
    } finally {
      NODES.reconnect(node);
    }
    NODES.awaitReady(node);
    cluster.awaitSettled(3);
    assertEquals(members, cluster.status().members());
    cluster.patch("{\"pod\": {\"affinity\": null}}");
    cluster.awaitSettled(3);
  }

  @Test
  @Order(3)
  void aKilledNodeNeedsNoCommandAndHarmsNothingWhenItReturns() {
    var node = ThreeNodes.AGENTS.getFirst();
    var pod = podOn(node);
    var before = cluster.status();
    var checker = checker();
    cluster.moveLeader(pod);

    NODES.kill(node);
    var members = awaitReplacement(before, pod, node);
    var pods = cluster.pods();
    long term = cluster.term();

    NODES.startAgain(node);
    NODES.awaitReady(node);
    cluster.awaitSaid("AtRisk", "MajorityOnOneNode", "delete the pod");
    cluster.awaitSettled(3);
    assertEquals(members, cluster.status().members());
    assertEquals(pods, cluster.pods());
    assertEquals(term, cluster.term());
    System.out.println("node with a local volume killed: " + checker.finishAfterOutage());

    cluster.loseVolumes(pod);
    cluster.await("the advice was followed", s -> !s.members().containsValue(members.get(pod)));
    cluster.awaitSettled(3);
    assertEquals(node, cluster.nodes().get(pod));
  }

  @Test
  @Order(4)
  void aMemberThatStillRunsIsReplacedAfterItsNodeObjectWasDeleted() {
    var node = ThreeNodes.AGENTS.getLast();
    var pod = podOn(node);
    var before = cluster.status();
    var uid = cluster.pods().get(pod);
    var checker = checker();
    cluster.patch("{\"replaceUnreachableAfter\": \"never\"}");

    Map<String, String> members;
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
      members = awaitReplacement(before, pod, node);
    } finally {
      NODES.reconnect(node);
    }
    System.out.println("node cut off and deleted: " + checker.finishAfterOutage());
    cluster.awaitSettled(3);
    assertEquals(members, cluster.status().members());
  }
}
