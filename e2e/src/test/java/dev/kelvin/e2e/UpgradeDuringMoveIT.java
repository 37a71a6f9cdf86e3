package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** The operator of the last release is upgraded when it has just removed a member for a move. */
@Isolated("replaces the operator")
class UpgradeDuringMoveIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();

  private static final String OTHER = "kelvin-e2e-upgraded";

  @AfterAll
  static void noClass() {
    StorageClasses.delete(OTHER);
  }

  @Test
  void theMoveGoesOn() {
    assumeFalse(Kubernetes.given(), "copies the images of the last release into K3s");
    UpgradeIT.installRelease(UpgradeIT.RELEASE_COMMIT, UpgradeIT.RELEASE_TAG);
    StorageClasses.create(OTHER, false);
    var cluster = new Cluster(SCENARIO, "demo");
    cluster.apply("{replicas: 3, storage: {size: 1Gi}}");
    cluster.awaitSettled(3);
    var before = cluster.status();
    var checker = Checker.start(SCENARIO, "demo");

    cluster.patch("{\"storage\": {\"storageClassName\": \"%s\"}}".formatted(OTHER));
    cluster.await("a member is removed", status -> status.members().size() == 2);
    cluster.patch("{\"paused\": true}");
    Kubernetes.get().withOperator();
    assertEquals("MoveVolumes", cluster.field("operation.kind"));
    cluster.patch("{\"paused\": false}");
    cluster.awaitField("version", Project.version());
    cluster.awaitSettled(3);

    assertEquals(
        String.join(" ", OTHER, OTHER, OTHER),
        SCENARIO.kubectl("get pvc,job --output jsonpath='{.items[*].spec.storageClassName}'"));
    assertEquals(before.clusterId(), cluster.status().clusterId());
    System.out.println("moved through an upgrade: " + checker.finish());
  }
}
