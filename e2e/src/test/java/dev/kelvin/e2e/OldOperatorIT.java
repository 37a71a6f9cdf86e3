package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** The operator of the release before the last, with a cluster, is upgraded to this build. */
@Isolated("replaces the operator")
class OldOperatorIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario(Kubernetes::get);

  private final Cluster demo = new Cluster(SCENARIO, "demo");

  @Test
  void aClusterKeepsItsPodsUntilAHibernationUpgradesIt() {
    assumeFalse(Kubernetes.given(), "copies the images of a release into K3s");
    UpgradeIT.installRelease("39d6f011", "0.5.0-SNAPSHOT");
    demo.applyWithDefaults(
        "{replicas: 3, storage: {size: 1Gi}, resources: {requests: {cpu: 100m}}}");
    demo.awaitSettled(3);
    assertEquals("OK\n", demo.etcdctl("put k v"));
    var pods = demo.pods();

    Kubernetes.get().withOperator();
    demo.awaitSaid("Stalled", "MembersOutdated", "spec.hibernate");
    assertEquals(pods, demo.pods());

    demo.patch("{\"hibernate\": true}");
    SCENARIO.kubectl("wait --for=condition=Hibernated --timeout=3m kv/demo");
    demo.patch("{\"hibernate\": false}");
    demo.awaitSettled(3);
    assertEquals(Project.version(), demo.field("version"));
    assertEquals("k\nv\n", demo.etcdctl("get k"));
    // It does not get the defaults of new clusters.
    demo.awaitSaid("AtRisk", "OpenByOmission", "demo-app");
    assertEquals(
        "",
        SCENARIO.kubectl(
            "get pod demo-0 --output jsonpath={.spec.containers[0].resources.limits}"));
  }
}
