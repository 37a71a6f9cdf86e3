package dev.kelvin.e2e;

import static dev.kelvin.e2e.OneMemberIT.CLUSTER;
import static dev.kelvin.e2e.OneMemberIT.SCENARIO;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What cannot be is refused by the API server, in words, and the cluster serves on as it was. */
abstract class InvalidSpecChecks {
  private static Map<String, String> pods;
  private static Checker checker;

  @BeforeAll
  static void startChecker() {
    pods = CLUSTER.pods();
    checker = Checker.start(SCENARIO, "demo");
  }

  @AfterAll
  static void nothingHappened() {
    CLUSTER.awaitSettled(1);
    assertEquals(pods, CLUSTER.pods());
    System.out.println("refused specs: " + checker.finish());
  }

  private static Shell.Said attempt(String name, String spec) {
    return SCENARIO.attempt(
        """
        apply --dry-run=server -f - <<'END'
        {"apiVersion": "kelvin.dev/v1alpha1", "kind": "KvCluster", "metadata": {"name": "%s"}, "spec": %s}
        END
        """
            .formatted(name, spec));
  }

  private static String refused(String spec) {
    var said = attempt("demo", spec);
    assertNotEquals(0, said.exit(), "accepted: " + spec);
    return said.output();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"replicas\": 2}| replicas must be 1, 3, 5 or 7",
        "{\"replicas\": 9}| replicas must be 1, 3, 5 or 7",
        "{\"version\": \"1\", \"image\": \"a:1\"}| set version or image, not both",
        "{\"replica\": 3}| unknown field \"spec.replica\"",
        "{\"storage\": {\"ephemeral\": \"Memory\", \"storageClassName\": \"a\"}}| leave it away with storage.ephemeral",
        "{\"replaceUnreachableAfter\": \"10\"}| spec.replaceUnreachableAfter",
        "{\"storage\": {\"size\": \"much\"}}| spec.storage.size",
        "{\"recovery\": {\"name\": \"r\", \"survivor\": \"other-0\"}}| recovery.survivor must be a pod of this cluster",
        "{\"node\": {\"electionTimeout\": \"soon\"}}| spec.node.electionTimeout",
        "{\"bootstrap\": {\"fromSnapshot\": {\"claimName\": \"a\"}}}| spec.bootstrap.fromSnapshot.path",
        "{\"bootstrap\": {\"fromSnapshot\": {\"claimName\": \"a\", \"path\": \"../b\"}}}| fromSnapshot.path is relative to the volume",
        "{\"bootstrap\": {\"fromSnapshot\": {\"claimName\": \"a\", \"path\": \"b\", \"bumpRevision\": 5}}}| fromSnapshot.bumpRevision and markCompacted go together",
        "{\"auth\": {\"users\": [{\"name\": \"root\", \"passwordSecret\": {\"name\": \"a\"}}]}}| the users root and kelvin-operator are there already",
        "{\"auth\": {\"roles\": [{\"name\": \"r\", \"permissions\": [{\"access\": \"read\", \"key\": \"b\", \"rangeEnd\": \"a\"}]}]}}| each permission has a key or a prefix",
        "{\"resources\": {\"limits\": {\"memory\": \"\"}}}| a quantity is a number with a unit, such as 500m, 512Mi or 2Gi",
        "{\"resources\": {\"limits\": {\"memory\": \"1GB\"}}}| spec.resources.limits[memory]",
        "{\"resources\": {\"limits\": {\"memory\": -1}}}| a quantity is a number with a unit",
        "{\"resources\": {\"limits\": {\"memory\": \"1Gi\"}, \"requests\": {\"memory\": \"2Gi\"}}}| resources.requests must not be above resources.limits",
        "{\"pod\": {\"env\": [{\"value\": \"x\"}]}}| spec.pod.env[0].name: Required value",
        "{\"pod\": {\"env\": [{\"name\": \"A\", \"value\": \"1\"}, {\"name\": \"A\", \"value\": \"2\"}]}}| an environment variable can be given once",
        "{\"pod\": {\"labels\": {\"team\": \"a b\"}}}| spec.pod.labels.team",
        "{\"pod\": {\"topologySpreadConstraints\": [{\"maxSkew\": 3000000000, \"topologyKey\": \"zone\", \"whenUnsatisfiable\": \"ScheduleAnyway\"}]}}| spec.pod.topologySpreadConstraints[0].maxSkew",
        "{\"pod\": {\"containers\": [{\"name\": \"kelvin\", \"image\": \"a:1\"}]}}| the container kelvin is the node itself",
        "{\"pod\": {\"containers\": [{\"name\": \"a\", \"image\": \"a:1\", \"resources\": {\"limits\": {\"cpu\": \"much\"}}}]}}| a quantity is a number with a unit",
        "{\"pod\": {\"volumes\": [{\"name\": \"data\", \"emptyDir\": {}}]}}| the volumes data, tmp and snapshot are the operator",
        "{\"pod\": {\"volumeMounts\": [{\"name\": \"a\", \"mountPath\": \"/tmp\"}]}}| choose another mountPath",
        "{\"tls\": {}, \"pod\": {\"volumes\": [{\"name\": \"kelvin-tls\", \"emptyDir\": {}}]}}| with tls, the volume kelvin-tls is the operator",
        "{\"tls\": {}, \"pod\": {\"volumeMounts\": [{\"name\": \"a\", \"mountPath\": \"/etc/kelvin-tls\"}]}}| with tls, /etc/kelvin-tls is mounted already",
        "{\"auth\": {\"users\": [{\"name\": \"Ann\"}]}}| a user without passwordSecret gets the Secret",
        "{\"auth\": {\"users\": [{\"name\": \"ca-tls\"}]}}| a user without passwordSecret gets the Secret",
        "{\"tls\": {\"clientCertificates\": \"None\"}, \"auth\": {\"enabled\": false}}| None needs auth",
        "{\"tls\": {\"extraNames\": [\"db.example.org:2379\"]}}| spec.tls.extraNames[0]",
        "{\"inheritedMetadata\": {\"labels\": {\"kelvin.dev/role\": \"leader\"}}}| what begins with kelvin.dev/ is how the operator marks its objects",
        "{\"services\": {\"client\": {\"loadBalancerClass\": \"a\"}}}| loadBalancerClass and loadBalancerSourceRanges are for services of type LoadBalancer",
        "{\"services\": {\"leader\": {\"externalTrafficPolicy\": \"Local\"}}}| externalTrafficPolicy is for services of type NodePort or LoadBalancer",
        "{\"network\": {\"from\": [{}]}}| each entry of network.from has an ipBlock",
        "{\"version\": \"1.0 \"}| spec.version",
        "{\"hibernate\": true, \"storage\": {\"ephemeral\": \"Disk\"}}| hibernate needs volumes",
        "{\"backup\": {\"target\": {\"claimName\": \"b\"}, \"schedule\": \"0 0 3 * * *\"}}| backup.schedule has the five fields of cron",
        "{\"backup\": {\"target\": {\"claimName\": \"b\"}, \"testSchedule\": \"daily\"}}| backup.testSchedule has the five fields of cron",
        "{\"backup\": {\"target\": {\"claimName\": \"b\"}, \"retention\": \"0d\"}}| backup.retention is a time above zero",
        "{\"bootstrap\": {\"fromBackup\": {\"target\": {\"claimName\": \"b\"}, \"at\": \"2027-13-45T99:00Z\"}}}| fromBackup.at is a time that exists",
        "{\"resources\": {\"limits\": {\"memory\": \"512m\"}}}| resources.limits.memory is too small",
        "{\"pod\": {\"serviceAccountName\": \"My Account\"}}| spec.pod.serviceAccountName",
      })
  void invalidSpecsAreRefusedWithAReason(String spec, String reason) {
    var said = refused(spec);
    assertTrue(said.contains(reason), said);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"node\": {\"quotaBackendBytes\": \"8Gi\", \"autoCompactionRetention\": \"1d\"}}",
        "{\"backup\": {\"target\": {\"claimName\": \"b\"}, \"schedule\": \"*/5 1-3 * * MON\", \"testSchedule\": \"@weekly\", \"retention\": \"0h30m\"}}",
        "{\"resources\": {\"limits\": {\"memory\": 1073741824, \"cpu\": \"1.5\"}, \"requests\": {\"memory\": \"1e9\", \"cpu\": 1}}}",
        "{\"resources\": {\"limits\": {\"memory\": \"1Gi\"}, \"requests\": {\"cpu\": \"250m\"}}}",
        "{\"pod\": {\"affinity\": {}, \"env\": [{\"name\": \"A\"}], \"labels\": {\"empty\": \"\"}}}",
        "{\"pod\": {\"volumes\": [{\"name\": \"ca\", \"secret\": {\"secretName\": \"ca\"}}], \"volumeMounts\": [{\"name\": \"ca\", \"mountPath\": \"/ca\"}], \"containers\": [{\"name\": \"a\", \"image\": \"a:1\", \"args\": [\"b\"]}]}}",
        "{\"services\": {\"client\": {\"type\": \"LoadBalancer\", \"loadBalancerSourceRanges\": [\"10.0.0.0/8\", \"fd00::/8\"], \"externalTrafficPolicy\": \"Local\"}}}",
        "{\"network\": {\"from\": []}, \"inheritedMetadata\": {\"labels\": {\"team\": \"a\"}}}",
        "{\"tls\": {\"extraNames\": [\"*.example.org\", \"db\", \"10.0.0.1\", \"::1\"]}}",
        "{\"pod\": {\"volumes\": [{\"name\": \"kelvin-tls\", \"emptyDir\": {}}]}}",
      })
  void validSpecsAreAccepted(String spec) {
    var said = attempt("demo", spec);
    assertEquals(0, said.exit(), said.output());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "my.store",
        "1store",
        "a-name-of-fifty-three-characters-that-no-pod-can-bear",
      })
  void aNameThatNoPodOrServiceCanBearIsRefused(String name) {
    var said = attempt(name, "{}");
    assertNotEquals(0, said.exit(), "accepted: " + name);
    assertTrue(
        said.output().contains("the name of a KvCluster begins with a letter"), said.output());
  }

  @Test
  void aClusterWithoutASpecHasTheDefaults() {
    var made =
        SCENARIO.kubectl(
            """
            create --dry-run=server --output jsonpath='{.spec.replicas} {.spec.storage.whenDeleted}' -f - <<'END'
            {"apiVersion": "kelvin.dev/v1alpha1", "kind": "KvCluster", "metadata": {"name": "bare"}}
            END
            """);
    assertEquals("3 Retain", made);
  }

  @Test
  void changesOfImmutableFieldsAreRefused() {
    var shrunk = refused("{\"storage\": {\"size\": \"2Mi\"}}");
    assertTrue(shrunk.contains("storage.size cannot shrink below 128Mi"), shrunk);
    var moved = refused("{\"storage\": {\"size\": \"2Gi\", \"ephemeral\": \"Disk\"}}");
    assertTrue(moved.contains("storage.ephemeral cannot be changed"), moved);
    var scaled = SCENARIO.attempt("scale kv/demo --replicas 4");
    assertNotEquals(0, scaled.exit());
    assertTrue(scaled.output().contains("replicas must be 1, 3, 5 or 7"), scaled.output());
  }

  @Test
  void kubectlExplainAndGetShowDescriptionsAndColumns() {
    var spec = SCENARIO.kubectl("explain kvcluster.spec");
    assertTrue(spec.contains("The desired state of the cluster."), spec);
    assertFalse(spec.contains("<no description>"), spec);
    var explained = SCENARIO.kubectl("explain kvcluster.spec.storage");
    assertTrue(explained.contains("whenDeleted"), explained);
    var columns = SCENARIO.kubectl("get kv").lines().findFirst().orElse("");
    assertEquals(
        "NAME READY DESIRED AVAILABLE DEGRADED HIBERNATED ROLE LAG LEADER VERSION SECURITY OPERATION AGE",
        columns.strip().replaceAll(" +", " "));
    assertEquals("Open", CLUSTER.field("security"));
  }
}
