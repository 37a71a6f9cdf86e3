package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** People change a cluster, or carry its volumes away, without telling the operator. */
class OutsideChangesIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();
  @RegisterExtension static final Scenario OTHER = new Scenario(Kubernetes::get, "-other");

  @BeforeAll
  static void operator() {
    Kubernetes.get().withOperator();
  }

  @Test
  void theStatusTellsWhatAClientHasChanged() {
    var cluster = new Cluster(SCENARIO, "open");
    cluster.apply("{replicas: 3, storage: {size: 1Gi}}");
    cluster.awaitSettled(3);
    assertEquals("Open", cluster.field("security"));

    var members = cluster.status().members();
    var follower = cluster.status().leader().equals("open-1") ? "open-2" : "open-1";
    cluster.etcdctl(
        "member update %s --peer-urls http://127.0.0.1:1".formatted(members.get(follower)));
    cluster.await(
        "the address is named",
        s -> s.condition("Progressing").message().contains("is listed at 127.0.0.1:1"));
    SCENARIO.kubectl("delete pod --wait=false " + follower);
    cluster.awaitSettled(3);
    assertEquals(members, cluster.status().members());

    var learner =
        cluster
            .etcdctl("member add guest --learner --peer-urls http://127.0.0.1:2")
            .strip()
            .split(" +", 3)[1];
    cluster.awaitSaid("AtRisk", "OutsideMembers", learner);
    cluster.etcdctl("member remove " + learner);
    cluster.awaitSaid("AtRisk", "NoRisk", "");

    cluster.etcdctl("user add root:secret");
    cluster.etcdctl("user grant-role root root");
    cluster.etcdctl("auth enable");
    var locked = cluster.awaitSaid("AtRisk", "AuthEnabledOutsideSpec", "open-root");
    assertFalse(locked.is("Degraded"), locked::toString);
    assertEquals("Auth", cluster.field("security"));
    cluster.etcdctl("--user root:secret auth disable");
    cluster.awaitField("security", "Open");

    SCENARIO.kubectl(
        "set image statefulset/open kelvin="
            + Kubernetes.REPOSITORY
            + "/node:"
            + Kubernetes.OTHER_VERSION);
    cluster.awaitSaid("AtRisk", "ImageEdited", Kubernetes.OTHER_VERSION);
    cluster.delete();
  }

  @Test
  void volumesComeUpUnderAnotherNameInAnotherNamespace() {
    var spec = "{replicas: 3, storage: {size: 1Gi}}";
    var old = new Cluster(SCENARIO, "old");
    old.applyWithDefaults(spec);
    old.awaitSettled(3);
    var before = old.status();
    var password = old.rootPassword();
    assertEquals("OK\n", old.kelvin("root:" + password, "put k kept").output());
    old.delete();

    for (int ordinal = 0; ordinal < 3; ordinal++) {
      rebind("data-old-" + ordinal, "data-new-" + ordinal);
    }
    OTHER.secret("new-root", "{password: '%s'}".formatted(password));
    var renamed = new Cluster(OTHER, "new");
    renamed.applyWithDefaults(spec);
    renamed.awaitField("readyReplicas", "3");
    renamed.awaitSettled(3);

    var after = renamed.status();
    assertEquals(before.clusterId(), after.clusterId());
    before
        .members()
        .forEach((pod, id) -> assertEquals(id, after.members().get(pod.replace("old", "new"))));
    assertEquals("k\nkept\n", renamed.kelvin("app:" + renamed.password("app"), "get k").output());
    renamed.delete();
  }

  /** As docs/kubernetes.md says. */
  private static void rebind(String claim, String newClaim) {
    var volume =
        SCENARIO.kubectl("get pvc %s --output jsonpath={.spec.volumeName}".formatted(claim));
    SCENARIO.kubectl(
        "patch pv %s -p '{\"spec\": {\"persistentVolumeReclaimPolicy\": \"Retain\"}}'"
            .formatted(volume));
    SCENARIO.kubectl("delete pvc " + claim);
    SCENARIO.kubectl("patch pv %s -p '{\"spec\": {\"claimRef\": null}}'".formatted(volume));
    OTHER.kubectl(
        """
        apply -f - <<'END'
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: %s}
        spec: {volumeName: %s, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        END
        """
            .formatted(newClaim, volume));
  }
}
