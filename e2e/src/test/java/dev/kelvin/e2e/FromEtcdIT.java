package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Clusters that begin with the data of a real etcd, which has TLS and users. */
@Order(2)
class FromEtcdIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();

  private static final Cluster COPY = new Cluster(SCENARIO, "copy");
  private static final Cluster LIVE = new Cluster(SCENARIO, "live");
  private static final String APP = "app:secret";
  private static final String PATIENTLY = "--dial-timeout 30s --command-timeout 30s ";
  private static final String LOGIN = PATIENTLY + "--user ";
  private static final String SMALL = "replicas: 1, resources: {requests: {cpu: 100m}}";

  @TempDir static Path dir;
  private static Etcdctl etcd;

  @BeforeAll
  static void startEtcdAndBothClusters() {
    Kubernetes.get().withOperator();
    var server = new ServerPod(SCENARIO, "etcd", 2479);
    // etcd borrows the certificates of this cluster, so they have another CA than those of the live
    // one.
    COPY.applyWithDefaults(
        "{%s, tls: {extraNames: [%s]}, bootstrap: {fromSnapshot: {claimName: etcd, path: etcd.db}}}"
            .formatted(SMALL, server.address()));
    var url = "https://%s:2479".formatted(server.address());
    LIVE.applyWithDefaults(
        "{%s, bootstrap: {fromEtcd: {endpoints: ['%s'], tlsSecretName: copy-client-tls, userSecretName: etcd}}}"
            .formatted(SMALL, url));
    server.start(
        "--data-dir /tmp/etcd --listen-client-urls http://127.0.0.1:2379,https://0.0.0.0:2479 --client-cert-auth"
            + " --cert-file /secret/tls.crt --key-file /secret/tls.key --trusted-ca-file /secret/ca.crt --advertise-client-urls "
            + url,
        "copy-node-tls");
    etcd = Etcdctl.to(SCENARIO, "pod/etcd");
    var file = dir.resolve("etcd.db");
    List.of(
            "put app/k first",
            "put app/k second",
            "role add app",
            "role grant-permission app --prefix readwrite app/",
            "user add " + APP,
            "user grant-role app app",
            "user add root:old",
            "user grant-role root root",
            "auth enable",
            "--user root:old snapshot save " + file)
        .forEach(command -> etcd.run(PATIENTLY + command));
    SCENARIO.kubectl("cp %s etcd:/data/etcd.db".formatted(file));
  }

  @AfterAll
  static void disconnect() {
    if (etcd != null) {
      etcd.close();
    }
  }

  @Test
  void aSnapshotOfEtcdFoundsACluster() {
    COPY.awaitSettled(1);
    assertSays("second", COPY.kelvin(APP, "get app/k"));
    assertSays("first", COPY.kelvin(APP, "get app/k --rev 2"));
    assertTrue(COPY.status().condition("AtRisk").message().contains("another user app"));
  }

  @Test
  void aClusterFollowsEtcdUntilACutoverSucceeds() {
    LIVE.awaitSaid("Degraded", "MigrationFails", "no Secret etcd");
    assertEquals("Failing", LIVE.field("migration.phase"));
    SCENARIO.secret("etcd", "{username: root, password: old}");
    LIVE.awaitSaid("Ready", "Migrating", "follows etcd");
    LIVE.awaitField("migration.lagRevisions", "0");

    etcd.run(LOGIN + "root:old user passwd root --interactive=false <<< new");
    edit("\"cutover\": 1");
    LIVE.awaitSaid("Stalled", "CutoverFailed", "password");
    SCENARIO.kubectl("delete job live-cutover");
    SCENARIO.secret("etcd", "{username: root, password: new}");
    SCENARIO.kubectl(
        "wait --timeout=5m --for=jsonpath={.metadata.generation}=2 deployment/live-follow");
    etcd.run(LOGIN + APP + " put app/k third");
    assertEquals("", SCENARIO.kubectl("get jobs -o name"), "the cutover is not repeated");

    edit("\"cutover\": 2");
    LIVE.awaitField("migration.phase", "Done");
    assertEquals(0, LIVE.kelvin("root:" + LIVE.rootPassword(), "get app/k").exit());
    LIVE.awaitSettled(1);
    assertEquals("Done", LIVE.field("migration.phase"));
    assertSays("corrupt", etcd.attempt(LOGIN + APP + " put app/k late"));
    assertEquals(0, LIVE.kelvin(APP, "put app/k fourth").exit());
    assertSays("third", LIVE.kelvin(APP, "get app/k --rev 4"));
    Await.until(
        "the follower is deleted",
        Duration.ofMinutes(2),
        () -> SCENARIO.kubectl("get deployments -o name"),
        String::isEmpty);
    assertRefused("cannot be abandoned", () -> edit("\"abandon\": true"));
  }

  @Test
  void aNewClusterCannotAskForTheCutoverOrLeaveTheKeysOpen() {
    var cluster = new Cluster(SCENARIO, "refused");
    var spec = "{bootstrap: {fromEtcd: {endpoints: ['http://127.0.0.1:2379'], %s}}}";
    assertRefused(
        "create the KvCluster without it", () -> cluster.apply(spec.formatted("cutover: 1")));
    assertRefused("needs tls", () -> cluster.apply(spec.formatted("tlsSecretName: etcd")));
    assertRefused("needs auth", () -> cluster.apply(spec.formatted("userSecretName: etcd")));
  }

  private static void edit(String field) {
    LIVE.patch("{\"bootstrap\": {\"fromEtcd\": {%s}}}".formatted(field));
  }

  private static void assertSays(String text, Shell.Said said) {
    assertTrue(said.output().contains(text), said::output);
  }

  private static void assertRefused(String why, Executable change) {
    var message = assertThrows(AssertionError.class, change).getMessage();
    assertTrue(message.contains(why), message);
  }
}
