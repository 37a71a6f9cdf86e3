package dev.kelvin.e2e;

import static dev.kelvin.e2e.ThreeMembersIT.CLUSTER;
import static dev.kelvin.e2e.ThreeMembersIT.SCENARIO;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A drain asks before it takes a pod: the budget keeps a quorum. */
abstract class EvictionChecks {

  @Test
  void aSecondEvictionIsRefusedUntilTheFirstPodIsReplaced() {
    var before = CLUSTER.status();
    var checker = Checker.start(SCENARIO, "demo");

    var first = before.leader();
    var second = first.equals("demo-2") ? "demo-1" : "demo-2";
    var pods = CLUSTER.pods();
    awaitAllowed(1);
    var said = evict(first);
    assertEquals(0, said.exit(), said.output());
    said = evict(second);
    assertTrue(said.output().contains("would violate the pod's disruption budget"), said.output());
    assertEquals(pods.get(second), CLUSTER.readyPod(second));

    CLUSTER.awaitOtherPod(first, pods.get(first));
    CLUSTER.awaitSettled(3);
    awaitAllowed(1);
    said = evict(second);
    assertEquals(0, said.exit(), said.output());
    CLUSTER.awaitOtherPod(second, pods.get(second));
    CLUSTER.awaitSettled(3);
    assertEquals(before.members(), CLUSTER.status().members());
    assertEquals(before.clusterId(), CLUSTER.status().clusterId());
    System.out.println("two pods evicted, one after the other: " + checker.finish());
  }

  private static void awaitAllowed(int pods) {
    Await.until(
        pods + " pods may be evicted",
        Duration.ofMinutes(1),
        () -> SCENARIO.kubectl("get pdb/demo -o jsonpath={.status.disruptionsAllowed}"),
        allowed -> allowed.equals(Integer.toString(pods)));
  }

  /** As {@code kubectl drain} does, without trying again. */
  private static Shell.Said evict(String pod) {
    return SCENARIO.attempt(
        """
        create --raw /api/v1/namespaces/%s/pods/%s/eviction -f - <<'END'
        {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%2$s"}}
        END
        """
            .formatted(SCENARIO.namespace(), pod));
  }
}
