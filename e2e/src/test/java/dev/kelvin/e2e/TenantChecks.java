package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** KvTenants in an application's namespace, for a cluster with TLS and users in another one. */
@NullMarked
final class TenantChecks {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final Scenario owner;
  private final Scenario application;
  private final String name;
  private final Cluster cluster;

  TenantChecks(Scenario owner, Scenario application, String name) {
    this.owner = owner;
    this.application = application;
    this.name = name;
    this.cluster = new Cluster(owner, name);
  }

  /**
   * @param root NAME:PASSWORD
   */
  void run(String root) {
    var took = Stopwatch.start();
    application.kubectl(manifest("orders", "prefix: /app/orders/, limits: {bytes: 8Gi, keys: 2}"));
    awaitReason("orders", "NamespaceNotAllowed");
    assertEquals("", application.kubectl("get secrets -o name"));

    cluster.patch(
        """
        {"tls": {"clientCertificates": "User"}, "tenantNamespaces": [{"name": "%s", "prefix": "/app/"}]}"""
            .formatted(application.namespace()));
    invalidSpecsAreRefused();
    application.kubectl(manifest("greedy", "prefix: /shop/"));
    application.kubectl(manifest("nested", "prefix: /app/orders/old/"));
    application.kubectl(
        manifest(
            "scratch",
            "prefix: /app/scratch/, whenDeleted: Delete, limits: {bytes: 0.5GiB, writeBytesPerSecond: 1000000}"));
    awaitReason("orders", "AsSpecified");
    var pod = new ClientPod(application, "orders-tenant");
    cluster.awaitSettled(1);
    awaitReason("greedy", "PrefixNotAllowed");
    awaitReason("nested", "PrefixTaken");
    awaitReason("scratch", "AsSpecified");
    assertEquals(
        "secret/orders-tenant\nsecret/scratch-tenant\n",
        application.kubectl("get secrets -o name"));

    aDeletedSecretIsReplacedAtOnce();
    aPodWorksWithTheSecretAlone(pod);
    assertEquals(0, cluster.kelvin(root, "put /app/scratch/1 v").exit());
    application.kubectl("delete kvtenant greedy nested scratch --timeout=3m");
    application.kubectl("wait kvtenant/orders --for=condition=AtRisk --timeout=3m");
    assertEquals("2", application.kubectl("get kvtenant orders -o jsonpath={.status.usage.keys}"));
    System.out.println(application.kubectl("get kvtenants"));

    application.kubectl("delete kvtenant orders --cascade=orphan --timeout=3m");
    assertRefused(pod.attempt("kelvin get ${PREFIX}1"), "authentication failed");
    assertRefused(
        pod.attempt(ClientPod.NO_PASSWORD + "kelvin get ${PREFIX}1"), "permission denied");
    assertEquals(
        "/app/orders/1\nv\n/app/orders/2\nv\n",
        cluster.kelvin(root, "get /app/ --prefix").output());
    System.out.println("tenants: " + took);
  }

  private void invalidSpecsAreRefused() {
    assertRefused(
        application.attempt(manifest("orders", "prefix: /app/")), "prefix cannot be changed");
    assertRefused(
        application.attempt(manifest("small", "prefix: /app/s/, limits: {bytes: 500m}")),
        "must be a size such as 8Gi");
    assertRefused(
        owner.attempt(
            "patch kv/%s --type merge -p '{\"spec\": {\"auth\": {\"enabled\": false}}}'"
                .formatted(name)),
        "tenantNamespaces needs auth");
  }

  /** The second deletion follows a round, so without a watch it would wait for over 10 s. */
  private void aDeletedSecretIsReplacedAtOnce() {
    for (int i = 0; i < 2; i++) {
      application.kubectl("delete secret scratch-tenant --wait=false");
      application.kubectl("wait secret/scratch-tenant --for=create --timeout=8s");
    }
  }

  private void aPodWorksWithTheSecretAlone(ClientPod pod) {
    pod.awaitReady();
    assertEquals("OK\n", pod.attempt("kelvin put ${PREFIX}1 v").output());
    // An API server has no password, so its certificate has to name the user.
    assertEquals("OK\n", pod.attempt(ClientPod.NO_PASSWORD + "kelvin put ${PREFIX}2 v").output());
    assertRefused(pod.attempt("kelvin put ${PREFIX}3 v"), "tenant");
    assertRefused(pod.attempt("kelvin get /shop/k"), "permission denied");
  }

  private String manifest(String tenant, String spec) {
    return """
        apply -f - <<'END'
        apiVersion: kelvin.dev/v1alpha1
        kind: KvTenant
        metadata: {name: %s}
        spec: {cluster: {name: %s, namespace: %s}, %s}
        END
        """
        .formatted(tenant, name, owner.namespace(), spec);
  }

  private void awaitReason(String tenant, String reason) {
    Await.until(
        "KvTenant %s says %s".formatted(tenant, reason),
        PATIENCE,
        () ->
            application.kubectl(
                "get kvtenant %s -o jsonpath='{.status.conditions[?(@.type==\"Ready\")]}'"
                    .formatted(tenant)),
        condition -> condition.contains('"' + reason + '"'));
  }

  private static void assertRefused(Shell.Said said, String why) {
    assertTrue(said.exit() != 0 && said.output().contains(why), said.output());
  }
}
