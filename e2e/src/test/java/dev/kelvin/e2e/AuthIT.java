package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A running cluster gets users, one of them another password, and then gives them up again. */
class AuthIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Cluster CLUSTER = new Cluster(SCENARIO, "demo");

  private static void refused(Etcdctl etcdctl, String command, String why) {
    var said = etcdctl.attempt(command);
    assertNotEquals(0, said.exit(), command);
    assertTrue(said.output().contains(why), said.output());
  }

  @Test
  void aDeclaredUserReadsOnePrefixAndNothingElse() {
    Kubernetes.get().withOperator();
    CLUSTER.apply("{replicas: 1, storage: {size: 1Gi}}");
    CLUSTER.awaitSettled(1);
    SCENARIO.kubectl("create secret generic reader --from-literal password=first");
    try (var etcdctl = Etcdctl.to(SCENARIO, "pod/demo-0")) {
      etcdctl.run("put /shop/price 5");
      etcdctl.run("put /bank/price 7");
      var took = Stopwatch.start();
      CLUSTER.patch(
          """
          {"auth": {"enabled": true,
            "roles": [
              {"name": "shop", "permissions": [{"access": "read", "prefix": "/shop/"}]}],
            "users": [
              {"name": "reader", "roles": ["shop"], "passwordSecret": {"name": "reader"}}]}}
          """);
      CLUSTER.awaitSettled(1);
      System.out.println("a running cluster gets users: " + took);

      refused(etcdctl, "get /shop/price", "etcdserver: user name is empty");
      var first = "--user reader:first ";
      assertEquals("/shop/price\n5\n", etcdctl.run(first + "get --prefix /shop/"));
      refused(etcdctl, first + "get /bank/price", "etcdserver: permission denied");
      refused(etcdctl, first + "put /shop/price 6", "etcdserver: permission denied");

      allowBesideThePrefix("read");
      allowBesideThePrefix("readwrite");
      etcdctl.run(first + "put /shop/ open");
      allowBesideThePrefix("read");
      refused(etcdctl, first + "put /shop/ closed", "etcdserver: permission denied");

      SCENARIO.kubectl("patch secret reader -p '{\"stringData\": {\"password\": \"second\"}}'");
      Await.until(
          "the operator notices the new password",
          PATIENCE,
          () -> CLUSTER.events("PasswordChanged"),
          events -> !events.isEmpty());
      etcdctl.run("--user reader:second get /shop/price");
      refused(etcdctl, first + "get /shop/price", "etcdserver: authentication failed");

      // Without its token, the operator gets no status from a closed node.
      SCENARIO.kubectl("delete secret demo-peer-token");
      allowBesideThePrefix("readwrite");
      etcdctl.run("--user reader:second put /shop/ open");

      var root = CLUSTER.rootPassword();
      etcdctl.run("--user root:%s put /bank/price 8".formatted(root));
      CLUSTER.patch("{\"auth\": null}");
      CLUSTER.awaitSettled(1);
      refused(etcdctl, "get /shop/price", "etcdserver: user name is empty");
      etcdctl.run("--user reader:second get /shop/price");

      CLUSTER.patch("{\"auth\": {\"enabled\": false}}");
      CLUSTER.awaitSettled(1);
      assertEquals("/bank/price\n8\n", etcdctl.run("get /bank/price"));
      assertTrue(etcdctl.run("user list").contains("reader"), "users stay");
    }
  }

  /** Gives the role a second permission that begins with the same key as its first one. */
  private static void allowBesideThePrefix(String access) {
    CLUSTER.patch(
        """
        {"auth": {"roles": [{"name": "shop", "permissions": [
          {"access": "read", "prefix": "/shop/"}, {"access": "%s", "key": "/shop/"}]}]}}
        """
            .formatted(access));
    CLUSTER.awaitSettled(1);
  }
}
