package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster with TLS and users comes back from a real S3 server after its namespace was deleted
 * under load.
 */
@Order(1)
class BackupIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();
  @RegisterExtension static final Scenario OUTSIDE = new Scenario(Kubernetes::get, "-outside");

  private static final Cluster DEMO = new Cluster(SCENARIO, "demo");
  private static final String APP = "shop:secret";
  private static final String TRUSTED = "get secret demo-client-tls -o jsonpath='{.data.ca\\.crt}'";
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  /** Beyond this lag, the operator calls a backup failed. */
  private static final int MAX_LOSS_SECONDS = 60;

  @TempDir Path dir;

  @Test
  void oneManifestAndTheSecretOfTheBucketBringTheClusterBack() throws IOException {
    Kubernetes.get().withOperator();
    var server = new ServerPod(OUTSIDE, "versitygw", 7070);
    var target =
        "{url: 's3://backups/demo', endpoint: 'http://%s:7070', region: us-east-1, secretName: bucket}"
            .formatted(server.address());
    var spec =
        "{replicas: %d, resources: {requests: {cpu: 100m}}, backup: {target: %s, schedule: '0 3 * * *', timeZone: Europe/Berlin, retention: 30d}}";
    credentials(SCENARIO, "wrong");
    credentials(OUTSIDE, "right-secret");
    // A cluster that is created with spec.backup would wait for its destination.
    DEMO.applyWithDefaults("{replicas: 3, resources: {requests: {cpu: 100m}}}");
    DEMO.awaitSettled(3);
    DEMO.applyWithDefaults(spec.formatted(3, target));
    server.start("--access test --secret right-secret --port :7070 --quiet posix /data", "bucket");
    mistakesAreNamed();

    assertEquals("TLS+Auth", DEMO.field("security"));
    var root = "root:" + DEMO.rootPassword();
    run(root, "user add " + APP);
    run(root, "user grant-role shop root");
    run(APP, "put price 10");
    aSnapshotIsTakenOnRequest();
    run(APP, "put price 20");
    // A restore by time goes by the leader's marks, which can be uploaded later than their writes.
    Await.until(
        "the leader has dated the price",
        PATIENCE,
        () -> run(APP, "history price --limit 1 -w json"),
        version -> version.contains("\"time\":"));
    run(APP, "put dated yes");
    var moment = awaitBackupOf(4);
    run(APP, "del price");
    DEMO.awaitField("backup.lastTest.restored", "true");
    var past = new Cluster(OUTSIDE, "past");
    var lost = DEMO.status().clusterId();
    var trusted = SCENARIO.kubectl(TRUSTED);
    var authority = dir.resolve("demo-ca.yaml");
    SCENARIO.kubectl("get secret demo-ca-tls -o yaml > " + authority);
    long lastWriteSeconds = deleteNamespaceUnderLoad();
    past.applyWithDefaults(
        "{replicas: 1, storage: {ephemeral: Disk}, resources: {requests: {cpu: 100m}}, bootstrap: {fromBackup: {target: %s, at: '%s'}}}"
            .formatted(target, moment));

    credentials(SCENARIO, "wrong");
    SCENARIO.kubectl("create -f " + authority);
    DEMO.applyWithDefaults(spec.formatted(1, target));
    DEMO.awaitSaid("Stalled", "RestoreFails", "WrongCredentials");
    credentials(SCENARIO, "right-secret");
    DEMO.awaitSettled(1);
    long lostSeconds = lastWriteSeconds - Long.parseLong(run(APP, "get clock --print-value-only"));
    System.out.printf(
        "restored revision %s, lost %d s of writes%n",
        DEMO.field("restored.revision"), lostSeconds);
    assertTrue(lostSeconds <= MAX_LOSS_SECONDS, lostSeconds + " s are lost");
    assertEquals("0", run("root:" + DEMO.rootPassword(), "get --prefix price --count-only"));
    long skipped = Long.parseLong(DEMO.field("restored.revision")) + 1;
    assertTrue(DEMO.kelvin(APP, "get clock --rev " + skipped).output().contains("compacted"));
    awaitBackupOf(1_000_000_001);

    assertEquals("NoRisk", DEMO.status().condition("AtRisk").reason());
    assertEquals(trusted, SCENARIO.kubectl(TRUSTED));

    var empty = new Cluster(OUTSIDE, "empty");
    var small = "{replicas: 1, storage: {ephemeral: Disk}, resources: {requests: {cpu: 100m}}%s}";
    empty.apply(small.formatted(""));
    empty.awaitSettled(1);
    empty.apply(small.formatted(", backup: {target: %s, testSchedule: never}".formatted(target)));
    past.awaitSettled(1);
    assertEquals(
        "20",
        past.kelvin("app:" + past.password("app"), "get price --print-value-only")
            .output()
            .strip());
    empty.awaitSaid("AtRisk", "EarlierBackups", "timeline " + lost);
    Await.until(
        "an event tells of them",
        PATIENCE,
        () -> empty.events("EarlierBackups"),
        events -> !events.isEmpty());
  }

  private static void credentials(Scenario scenario, String secret) {
    scenario.secret(
        "bucket",
        "{AWS_ACCESS_KEY_ID: test, AWS_SECRET_ACCESS_KEY: %s, AWS_EC2_METADATA_DISABLED: 'true'}"
            .formatted(secret));
  }

  private static void mistakesAreNamed() {
    OUTSIDE.kubectl("exec versitygw -- mkdir /data/backups");
    DEMO.awaitSaid("Degraded", "BackupFails", "WrongCredentials");
    OUTSIDE.kubectl("exec versitygw -- rmdir /data/backups");
    credentials(SCENARIO, "right-secret");
    DEMO.awaitSaid("Degraded", "BackupFails", "BucketMissing");
    DEMO.patch("{\"hibernate\": true}");
    DEMO.awaitSaid("Stalled", "LastBackupFails", "BucketMissing");
    DEMO.patch("{\"hibernate\": false}");
    OUTSIDE.kubectl("exec versitygw -- mkdir /data/backups");
    DEMO.awaitSettled(3);

    var writer = "get deployment demo-backup -o jsonpath={.metadata.generation}";
    var generation = SCENARIO.kubectl(writer);
    DEMO.patch("{\"backup\": {\"timeZone\": \"Europe/Berln\"}}");
    DEMO.awaitSaid("Degraded", "BackupFails", "spec.backup.timeZone is \"Europe/Berln\"");
    DEMO.patch("{\"backup\": {\"timeZone\": \"Europe/Berlin\"}}");
    DEMO.awaitSettled(3);
    assertEquals(generation, SCENARIO.kubectl(writer), "the writer was replaced");
  }

  private static void aSnapshotIsTakenOnRequest() {
    SCENARIO.kubectl(
        """
        apply -f - <<'END'
        apiVersion: kelvin.dev/v1alpha1
        kind: KvBackup
        metadata: {name: now}
        spec: {clusterName: demo}
        END
        """);
    Await.until(
        "the first snapshot and this one are shown",
        PATIENCE,
        () -> SCENARIO.kubectl("get kvbackups"),
        table ->
            table.matches(
                "(?s).*demo-\\S+ +demo +Completed +\\S+ +1 .*now +demo +Completed +\\S+ +2 .*"));
  }

  /** Returns the time of the last write that was acknowledged, which is also its value. */
  private long deleteNamespaceUnderLoad() throws IOException {
    var log = dir.resolve("acknowledged");
    var loop =
        "while now=$(date +%s); do kelvin put clock $now --user "
            + APP
            + " >/dev/null 2>&1 && echo $now; done";
    try (var _ =
        Kubernetes.get()
            .shell()
            .start(
                "kubectl -n %s exec demo-0 -- sh -c '%s' > %s"
                    .formatted(SCENARIO.namespace(), loop, log))) {
      awaitBackupOf(10);
      SCENARIO.renewNamespace();
    }
    return Long.parseLong(Files.readAllLines(log).getLast());
  }

  /** Returns the end of the window. */
  private static String awaitBackupOf(long revision) {
    Await.until(
        "revision %d is backed up".formatted(revision),
        PATIENCE,
        () -> DEMO.field("backup.restorableTo.revision"),
        reached -> !reached.isEmpty() && Long.parseLong(reached) >= revision);
    return DEMO.field("backup.restorableTo.time");
  }

  private static String run(String user, String command) {
    var said = DEMO.kelvin(user, command);
    assertEquals(0, said.exit(), said::output);
    return said.output().strip();
  }
}
