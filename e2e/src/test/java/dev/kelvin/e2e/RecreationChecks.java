package dev.kelvin.e2e;

import static dev.kelvin.e2e.ThreeMembersIT.CLUSTER;
import static dev.kelvin.e2e.ThreeMembersIT.SCENARIO;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A KvCluster is deleted and created again over its volumes: it goes on as the same cluster. */
abstract class RecreationChecks {

  private static String id;

  @BeforeAll
  static void rememberId() {
    id = CLUSTER.status().clusterId();
  }

  @Test
  void aRecreatedClusterKeepsItsMembersAndData() {
    var members = CLUSTER.status().members();
    CLUSTER.etcdctl("put again yes");
    aClaimGetsItsProtectionFromPruningBack();
    CLUSTER.delete();
    assertEquals(3, CLUSTER.claims());
    created();
    assertEquals(members, CLUSTER.status().members());
  }

  @Test
  void aRecreatedClusterContinuesWithoutItsFirstVolume() {
    CLUSTER.etcdctl("put again yes");
    CLUSTER.delete();
    SCENARIO.kubectl("delete pvc data-demo-0");
    created();
  }

  private static void aClaimGetsItsProtectionFromPruningBack() {
    var pods = CLUSTER.pods();
    SCENARIO.kubectl("annotate pvc data-demo-0 argocd.argoproj.io/sync-options-");
    Await.until(
        "the claim is protected",
        Duration.ofMinutes(1),
        () -> SCENARIO.kubectl("get pvc data-demo-0 -o jsonpath={.metadata.annotations}"),
        annotations -> annotations.contains("Prune=false,Delete=false"));
    assertEquals(pods, CLUSTER.pods());
  }

  private static void created() {
    var took = Stopwatch.start();
    CLUSTER.apply(ThreeMembersIT.SPEC);
    CLUSTER.await("is available", status -> status.is("Available"));
    var checker = Checker.start(SCENARIO, "demo");
    CLUSTER.awaitSettled(3);
    System.out.println("created again, three members after " + took);
    assertEquals("again\nyes\n", CLUSTER.etcdctl("get again"));
    assertEquals(id, CLUSTER.status().clusterId());
    System.out.println("created again: " + checker.finish());
  }
}
