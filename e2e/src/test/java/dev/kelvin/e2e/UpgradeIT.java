package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** The operator of the last release, with its clusters, is upgraded to this build. */
@Isolated("replaces the operator")
class UpgradeIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();

  static final String RELEASE_COMMIT = "903562b5";

  /** What that release calls itself. */
  static final String RELEASE_TAG = "0.6.0-SNAPSHOT";

  /**
   * Without its Job, Helm does not wait for one cluster after the other. Without a share of the
   * CPU, members starve while other pods start.
   */
  private static final String COMMON =
      "waitJob.enabled=false,storage.size=1Gi,pod.terminationGracePeriodSeconds=10,resources.requests.cpu=100m";

  private static final String BACKUP = "backup.target.claimName=backups,backup.testSchedule=never";

  private final Shell shell = Kubernetes.get().shell();
  private final Cluster demo = new Cluster(SCENARIO, "demo");

  private final Cluster pinned = new Cluster(SCENARIO, "pinned");

  @Test
  void aClusterGetsTheNewImageUnderLoadUnlessItNamesAVersion() {
    assumeFalse(Kubernetes.given(), "copies the images of the last release into K3s");
    var released = installRelease(RELEASE_COMMIT, RELEASE_TAG) + "/charts/kelvin-cluster";
    SCENARIO.claim("backups");
    helm("demo", released, BACKUP + ",tls.enabled=true,auth.enabled=true");
    helm(
        "pinned",
        released,
        "replicas=1,tls.enabled=false,auth.enabled=false,version=" + RELEASE_TAG);

    demo.awaitSettled(3);
    pinned.awaitSettled(1);
    assertEquals(RELEASE_TAG, demo.field("version"));
    var before = demo.status();
    var pods = demo.pods();
    var pinnedPods = pinned.pods();
    var root = "root:" + demo.rootPassword();
    var checker = Checker.startWithTls(SCENARIO, "demo", root);

    Kubernetes.get().withOperator();

    demo.awaitField("version", Project.version());
    demo.awaitSettled(3);
    forgottenValuesOpenNothing();
    System.out.println("upgraded from the last release: " + checker.finish());
    demo.pods().forEach((name, uid) -> assertNotEquals(pods.get(name), uid, name));
    assertEquals(before.members(), demo.status().members());
    assertEquals(before.clusterId(), demo.status().clusterId());
    pinned.awaitSettled(1);
    assertEquals(pinnedPods, pinned.pods());
    assertEquals(RELEASE_TAG, pinned.field("version"));
    anOpenClusterStaysOpenAndSaysSo();
    theBackupGoesOnWithoutAGap(root);
    assertEquals(
        "1Gi",
        SCENARIO.kubectl(
            "get pod demo-0 --output jsonpath={.spec.containers[0].resources.limits.memory}"));
  }

  private void helm(String release, String chart, String values) {
    shell.run(
        "helm upgrade --install %s '%s' --namespace %s --set %s,%s"
            .formatted(release, chart, SCENARIO.namespace(), COMMON, values));
  }

  private void forgottenValuesOpenNothing() {
    var pods = demo.pods();
    helm("demo", "charts/kelvin-cluster", BACKUP);
    demo.awaitSettled(3);
    assertEquals("", SCENARIO.kubectl("get kv demo --output jsonpath={.spec.tls}{.spec.auth}"));
    assertEquals("TLS+Auth", demo.field("security"));
    assertEquals(pods, demo.pods());
    assertEquals("[app, kelvin-operator, root]", demo.field("auth.users"));
  }

  private void anOpenClusterStaysOpenAndSaysSo() {
    assertEquals("OK\n", pinned.etcdctl("put k v"));
    helm("pinned", "charts/kelvin-cluster", "replicas=1");
    // Otherwise it would wait for a minute after the upgrade of the other cluster.
    SCENARIO.kubectl("annotate kv/pinned kelvin.dev/upgrade=" + Project.version());
    pinned.awaitField("version", Project.version());
    pinned.awaitSettled(1);
    assertEquals("k\nv\n", pinned.etcdctl("get k"));
    assertEquals("OpenByOmission", pinned.status().condition("AtRisk").reason());
  }

  /** Returns the checkout of the release. */
  static String installRelease(String commit, String tag) {
    var shell = Kubernetes.get().shell();
    var checkout =
        shell.run("scripts/released %s images".formatted(commit)).lines().toList().getLast();
    Kubernetes.importImages("kelvin/node:%1$s kelvin/operator:%1$s".formatted(tag));
    Kubernetes.get().withoutOperator();
    shell.run(
        "helm install %s '%s/charts/kelvin-operator' --namespace %s --create-namespace --wait"
            .formatted(Kubernetes.RELEASE, checkout, Kubernetes.OPERATOR_NAMESPACE));
    return checkout;
  }

  private void theBackupGoesOnWithoutAGap(String root) {
    var put = demo.kelvin(root, "put last write -w json").output();
    long revision = Long.parseLong(put.replaceAll("(?s).*\"revision\":(\\d+).*", "$1"));
    Await.until(
        "the last write is backed up",
        Duration.ofMinutes(5),
        () -> demo.field("backup.restorableTo.revision"),
        reached -> !reached.isEmpty() && Long.parseLong(reached) >= revision);
    assertEquals("1", demo.field("backup.restorableFrom.revision"));
    var verified =
        SCENARIO.kubectl(
            "exec deployment/demo-backup -- kelvin backup verify file:///var/lib/kelvin-backup");
    assertTrue(verified.contains("The test restore succeeded"), verified);
  }
}
