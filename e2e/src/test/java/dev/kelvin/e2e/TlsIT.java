package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An open cluster is closed as its status advises, gets another CA on the way, and is opened. */
@Order(4)
class TlsIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Cluster CLUSTER = new Cluster(SCENARIO, "demo");

  @BeforeAll
  static void threeMembersWithoutTls() {
    Kubernetes.get().withOperator();
    // A short time to stop, because each pod is replaced four times.
    CLUSTER.apply("{replicas: 3, storage: {size: 1Gi}}");
    CLUSTER.awaitSettled(3);
    CLUSTER.patch("{\"tls\": null, \"auth\": null}");
    CLUSTER.awaitSaid("AtRisk", "OpenByOmission", "spec.tls.optional to true");
  }

  private static void change(String spec) {
    CLUSTER.patch(spec);
    CLUSTER.awaitSettled(3);
  }

  /** A file of a Secret; empty if there is none. */
  private static String file(String secret, String name) {
    return SCENARIO.kubectl(
        "get secret %s --ignore-not-found --output go-template='{{index .data \"%s\" | base64decode}}'"
            .formatted(secret, name));
  }

  @Test
  void noRequestFails() {
    var plain = Checker.start(SCENARIO, "demo");
    var took = Stopwatch.start();
    change("{\"tls\": {\"enabled\": true, \"optional\": true}}");
    assertEquals("Open", CLUSTER.field("security"));
    System.out.printf("TLS beside none: %s; %s%n", took, plain.finish());

    SCENARIO.kubectl("delete secret demo-ca-tls");
    Await.until(
        "applications trust both CAs",
        PATIENCE,
        () -> file("demo-app", "ca.crt"),
        text -> text.split("BEGIN").length == 3);
    var secured = Checker.startWithPassword(SCENARIO, "demo");
    var old = file("demo-node-tls", "tls.crt");
    SCENARIO.kubectl("delete secret demo-client-tls");
    Await.until(
        "nodes have certificates of the new CA",
        PATIENCE,
        () -> file("demo-node-tls", "tls.crt"),
        text -> !text.equals(old));
    took = Stopwatch.start();
    change("{\"tls\": {\"optional\": false}, \"auth\": {\"enabled\": true}}");
    System.out.printf("another CA, then TLS and users: %s; %s%n", took, secured.finish());

    // The command line in a pod has the certificate of its node.
    assertEquals(
        "OK\n", CLUSTER.kelvin("app:" + CLUSTER.password("app"), "put greeting hello").output());
    var refused =
        SCENARIO.attempt(
            "exec demo-0 -- kelvin get greeting --endpoints http://127.0.0.1:2379 --timeout 1s");
    assertNotEquals(0, refused.exit(), refused.output());
    var metrics = SCENARIO.kubectl("exec demo-0 -- wget -q -O - http://127.0.0.1:2381/metrics");
    assertTrue(metrics.contains("kelvin_certificate_expiration_timestamp_seconds"), metrics);
    assertEquals("TLS+Auth", CLUSTER.field("security"));
    assertEquals("NoRisk", CLUSTER.status().condition("AtRisk").reason());
    assertTrue(SCENARIO.kubectl("get kv demo -o wide").contains("CERTIFICATES-EXPIRE"));

    change("{\"tls\": {\"enabled\": false}, \"auth\": {\"enabled\": false}}");
    assertEquals("greeting\nhello\n", SCENARIO.kubectl("exec demo-0 -- kelvin get greeting"));
  }
}
