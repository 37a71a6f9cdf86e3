package dev.kelvin.operator.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kelvin.operator.FakeApiServer;
import dev.kelvin.operator.FakeApiServer.Asked;
import dev.kelvin.operator.act.Actor;
import dev.kelvin.operator.act.BackupRequests;
import dev.kelvin.operator.act.Objects;
import dev.kelvin.operator.act.Upkeep;
import dev.kelvin.operator.admin.AdminClient;
import dev.kelvin.operator.app.Rounds.Course;
import dev.kelvin.operator.children.Access;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.observe.Observer;
import dev.kelvin.operator.report.Reporter;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.AbstractList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoundsTest {
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
  private static final String CLUSTER = "/apis/kelvin.dev/v1alpha1/namespaces/shop/kvclusters/demo";
  private static final String SET = "/apis/apps/v1/namespaces/shop/statefulsets/demo";
  private static final String EVENTS = "/apis/events.k8s.io/v1/namespaces/shop/events";

  private FakeApiServer api;
  private AdminClient admin;
  private Rounds rounds;
  private final SimpleMeterRegistry metrics = new SimpleMeterRegistry();
  private final Upgrades upgrades = new Upgrades(true, Duration.ofMinutes(1), NOON);
  private final Course course = new Course();
  private Instant now = NOON;

  @BeforeEach
  void start() throws IOException {
    api = new FakeApiServer();
    admin = new AdminClient(Duration.ofMillis(100), Duration.ofMillis(100));
    var children = new Children("kelvin", "1.2.3", "kelvin-system");
    var reporter = new Reporter(api.client(), "operator-0");
    var clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
    rounds =
        new Rounds(
            new Observer(api.client(), admin, clock),
            children,
            upgrades,
            new Upkeep(api.client(), children),
            new BackupRequests(api.client()),
            new Actor(new Objects(api.client(), children), admin, reporter),
            reporter,
            new Faults("", Path.of("none"), p -> {}),
            metrics,
            clock);
  }

  @AfterEach
  void stop() {
    admin.close();
    api.close();
  }

  /**
   * A cluster with its record. It is open by default, so that its first step is the StatefulSet.
   */
  private void cluster(String rest) {
    unrecorded(rest);
    var held = (ObjectNode) Serialization.unmarshal(api.held(CLUSTER), JsonNode.class);
    for (var field : List.of("tls", "auth")) {
      held.withObject("/spec").putIfAbsent(field, held.objectNode().put("enabled", false));
    }
    var effective = Effective.of(Serialization.unmarshal(held.toString(), KvCluster.class));
    held.withObject("/status")
        .put("access", effective.access().text())
        .putPOJO("kept", effective.kept());
    api.put(CLUSTER, held.toString());
  }

  private void unrecorded(String rest) {
    api.put(
        CLUSTER,
        """
        apiVersion: kelvin.dev/v1alpha1
        kind: KvCluster
        metadata:
          {name: demo, namespace: shop, uid: u-1, generation: 4, resourceVersion: "12",
          creationTimestamp: "2026-01-01T00:00:00Z"%s
        """
            .formatted(rest));
  }

  private void statefulSet(String owner, int replicas, String image, String annotations) {
    api.put(
        SET,
        """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata:
          name: demo
          namespace: shop
          uid: s-1
          annotations: %s
          ownerReferences: [{uid: %s, name: demo, kind: KvCluster, apiVersion: kelvin.dev/v1alpha1}]
        spec: {replicas: %d, template: {spec: {containers: [{name: kelvin, image: "%s"}]}}}
        """
            .formatted(annotations, owner, replicas, image));
  }

  private List<Asked> writes(String prefix) {
    return api.writes.stream().filter(w -> w.toString().startsWith(prefix)).toList();
  }

  @Test
  void aNewClusterGetsItsChildrenThenItsStatusAndAnEvent() {
    cluster("}");
    var next = rounds.run("shop", "demo", List.of(), course);
    assertTrue(next.orElseThrow().compareTo(Duration.ofSeconds(1)) < 0);
    assertEquals(1, writes("PATCH " + SET).size());
    var status = writes("PUT " + CLUSTER + "/status");
    assertEquals(1, status.size(), api.writes::toString);
    assertEquals(status.getFirst(), api.writes.getLast());
    assertEquals("12", status.getFirst().body().at("/metadata/resourceVersion").asText());
    assertEquals("Found", status.getFirst().body().at("/status/operation/kind").asText());
    var event = writes("POST " + EVENTS).getFirst().body();
    assertEquals("ChildrenApplied", event.at("/reason").asText());
    assertEquals("u-1", event.at("/regarding/uid").asText());
    assertEquals("2026-01-01T12:00:00.000000Z", event.at("/eventTime").asText());
  }

  @Test
  void aNewClusterIsOnRecordAsClosedBeforeAnythingElseIsWritten() {
    unrecorded("}");
    rounds.run("shop", "demo", List.of(), course);

    assertEquals(
        Access.OF_NEW_CLUSTER,
        Access.parse(api.writes.getFirst().body().at("/status/access").asText()));
    assertEquals(List.of(), writes("PATCH " + SET), "the certificates come first");
  }

  @Test
  void usersThatLeftTheSpecBeforeTheFirstRecordAreNotDeleted() {
    statefulSet("u-1", 3, "kelvin:1.2.3", "{}");
    unrecorded("}\nstatus: {auth: {users: [shop]}}");
    rounds.run("shop", "demo", List.of(), course);

    var status = api.writes.getFirst().body().at("/status");
    assertTrue(Access.parse(status.at("/access").asText()).auth().enabled());
    assertEquals("{}", status.at("/auth").toString());
  }

  @Test
  void aRoundThatIsCutShortByTheOperatorsStopIsNoFailure() {
    cluster("}");
    Thread.currentThread().interrupt();
    rounds.run("shop", "demo", List.of(), course);
    assertTrue(Thread.interrupted());
    assertEquals(List.of(), writes("PUT " + CLUSTER + "/status"));
    assertEquals(0, metrics.counter("kelvin.operator.errors").count());
  }

  @Test
  void aClusterThatIsCreatedAgainDoesNotGetTheImageOfItsPredecessor() {
    statefulSet("u-0", 3, "other:1", "{}");
    cluster("}");
    rounds.run("shop", "demo", List.of(), course);
    assertEquals(List.of(), writes("PATCH " + SET), "Kubernetes is about to delete it");
    api.remove(SET);
    rounds.run("shop", "demo", List.of(), course);
    var applied = writes("PATCH " + SET).getFirst().body();
    assertEquals("kelvin:1.2.3", applied.at("/spec/template/spec/containers/0/image").asText());
  }

  @ParameterizedTest
  @CsvSource({"1, true, kelvin:1.0.0", "3, true, kelvin:1.2.3", "1, false, kelvin:1.2.3"})
  void anEphemeralClusterIsUpgradedOnlyIfItsDataSurvive(
      int replicas, boolean founded, String image) {
    statefulSet("u-1", 1, "kelvin:1.0.0", "{}");
    var status = founded ? "status: {founding: {clusterId: '07', incarnation: '08'}}" : "";
    cluster(
        "}\nspec: {replicas: %d, storage: {ephemeral: Memory}}\n%s".formatted(replicas, status));
    now = now.plusSeconds(60);
    rounds.run("shop", "demo", List.of(), course);
    var applied = writes("PATCH " + SET).getFirst().body();
    assertEquals(image, applied.at("/spec/template/spec/containers/0/image").asText());
  }

  @Test
  void theCaOfADeletedClusterIsNobodysMistake() {
    cluster("}\nspec: {tls: {}}");
    var secrets = "/api/v1/namespaces/shop/secrets";
    api.put(
        secrets + "/demo-ca-tls",
        """
        apiVersion: v1
        kind: Secret
        metadata:
          name: demo-ca-tls
          namespace: shop
          ownerReferences: [{uid: u-0, name: demo, kind: KvCluster, apiVersion: kelvin.dev/v1alpha1}]
        """);
    api.refuse("POST " + secrets, 409);
    var next = rounds.run("shop", "demo", List.of(), course);
    assertEquals(Optional.of(Duration.ofMillis(500)), next, "Kubernetes is about to delete it");
    assertEquals(List.of(), writes("PUT " + CLUSTER + "/status"));
  }

  @Test
  void aClusterThatNeedsCertManagerSaysSo() {
    cluster("}\nspec: {tls: {issuerRef: {name: ours}}}");
    rounds.run("shop", "demo", List.of(), course);
    var stalled = condition("Stalled");
    assertEquals("True", stalled.at("/status").asText());
    assertTrue(stalled.at("/message").asText().startsWith("cert-manager is not installed"));
  }

  @Test
  void aStepThatIsRepeatedIsOneEvent() {
    cluster("}");
    rounds.run("shop", "demo", List.of(), course);
    rounds.run("shop", "demo", List.of(), course);
    assertEquals(1, writes("POST " + EVENTS).size());
  }

  @Test
  void aStepForAnObjectThatWasReplacedMeanwhileIsNoFailure() {
    cluster("}");
    api.refuse("PATCH " + SET, 422, "is invalid: metadata.uid: Invalid value: field is immutable");
    rounds.run("shop", "demo", List.of(), course);
    assertEquals(1, writes("PATCH " + SET).size());
    assertEquals(List.of(), writes("POST " + EVENTS));
    assertEquals(0, metrics.counter("kelvin.operator.errors").count());
  }

  @Test
  void aConflictingStatusUpdateIsRetriedSoon() {
    cluster("}");
    api.refuse("PUT " + CLUSTER + "/status", 409);
    assertEquals(
        Optional.of(Duration.ofMillis(500)), rounds.run("shop", "demo", List.of(), course));
    assertEquals(1, writes("PUT " + CLUSTER + "/status").size());
  }

  private JsonNode condition(String type) {
    for (var condition :
        writes("PUT " + CLUSTER + "/status").getLast().body().at("/status/conditions")) {
      if (condition.at("/type").asText().equals(type)) {
        return condition;
      }
    }
    throw new AssertionError("no condition " + type);
  }

  @Test
  void anErrorOfTheApiServerIsQuotedAndBlocksNothingElse() {
    cluster("}");
    var patch = "PATCH " + SET;
    api.refuse(patch, 422);
    rounds.run("shop", "demo", List.of(), course);
    rounds.run("shop", "demo", List.of(), course);
    assertEquals(1, writes(patch).size(), "it is not tried again at once");
    assertTrue(condition("Degraded").at("/message").asText().contains("says the test"));
    assertEquals("False", condition("Stalled").at("/status").asText(), "once may be a hiccup");
    assertEquals("Refused", condition("Degraded").at("/reason").asText());
    assertEquals("False", condition("Ready").at("/status").asText());
    assertEquals(1, writes("POST " + EVENTS).size());
    assertEquals("Warning", writes("POST " + EVENTS).getFirst().body().at("/type").asText());

    for (int i = 0; i < 3; i++) {
      now = now.plusSeconds(10);
      rounds.run("shop", "demo", List.of(), course);
    }
    assertEquals(4, writes(patch).size());
    assertEquals("True", condition("Stalled").at("/status").asText());

    cluster(", labels: {a: b}}\nspec: {resources: {limits: {memory: 1Gi}}}");
    api.put(CLUSTER, api.held(CLUSTER).replace("\"generation\":4", "\"generation\":5"));
    rounds.run("shop", "demo", List.of(), course);
    assertEquals(5, writes(patch).size(), "another spec is tried at once");
  }

  /** In a rolling update, the disruption budget allows the next eviction a moment late. */
  @Test
  void aStepThatComesTooEarlyIsReportedOnlyIfThisLasts() {
    cluster("}");
    api.refuse("PATCH " + SET, 429);
    for (int i = 0; i < 20; i++) {
      assertEquals(
          Optional.of(Duration.ofSeconds(1)), rounds.run("shop", "demo", List.of(), course));
    }
    assertEquals(List.of(), writes("POST " + EVENTS));
    rounds.run("shop", "demo", List.of(), course);
    rounds.run("shop", "demo", List.of(), course);
    assertEquals("Refused", condition("Degraded").at("/reason").asText());
    assertEquals("Warning", writes("POST " + EVENTS).getFirst().body().at("/type").asText());
  }

  @Test
  void aMarkThatIsRefusedIsReportedInTheStatus() {
    cluster("}\nstatus: {founding: {clusterId: \"07\", incarnation: \"08\"}}");
    var claims = "/api/v1/namespaces/shop/persistentvolumeclaims";
    api.put(
        claims,
        """
        items:
        - metadata: {name: data-demo-0, namespace: shop, uid: c-0, creationTimestamp: "2026-01-01T00:00:00Z"}
          spec: {resources: {requests: {storage: 1Gi}}}
        """);
    api.refuse("PATCH " + SET, 422);
    api.refuse("PATCH " + claims + "/data-demo-0", 403);
    for (int i = 0; i < 3; i++) {
      rounds.run("shop", "demo", List.of(), course);
    }
    assertEquals(2, writes("PATCH " + claims).size(), "it is tried again at once");
    var degraded = condition("Degraded").at("/message").asText();
    assertTrue(degraded.contains("marks 1 volume claims as those of cluster"), degraded);
  }

  @Test
  void anApiServerThatRefusesToRecordIsAskedMoreAndMoreSeldom() {
    cluster("}");
    api.refuse("PUT " + CLUSTER + "/status", 500);
    assertEquals(Optional.of(Duration.ofSeconds(1)), rounds.run("shop", "demo", List.of(), course));
    assertEquals(Optional.of(Duration.ofSeconds(2)), rounds.run("shop", "demo", List.of(), course));
    assertTrue(Rounds.pause(1000).compareTo(Duration.ofSeconds(30)) == 0);
  }

  @Test
  void aSpecThatCannotBeReadConcernsOnlyItselfAndItsStatusSaysSo() {
    cluster(
        "}\nspec: {resources: {limits: {memory: \"\"}}}\nstatus: {founding: {clusterId: \"07\", incarnation: \"08\"}}");
    rounds.run("shop", "demo", List.of(), course);
    assertEquals(
        List.of("PUT " + CLUSTER + "/status"), api.writes.stream().map(Asked::toString).toList());
    assertEquals("SpecUnreadable", condition("Degraded").at("/reason").asText());
    assertEquals("True", condition("Stalled").at("/status").asText());
    assertEquals("Unknown", condition("Available").at("/status").asText());
    var written = api.writes.getFirst().body();
    assertEquals(
        "07", written.at("/status/founding/clusterId").asText(), "what is on record stays");
  }

  private double measured(String condition) {
    return metrics.get("kelvin.cluster.condition").tag("type", condition).gauge().value();
  }

  @Test
  void aClusterWhoseSpecCannotBeReadIsNotMeasuredAsUnavailable() {
    cluster("}\nspec: {resources: {limits: {memory: \"\"}}}");
    rounds.run("shop", "demo", List.of(), course);
    assertEquals(1, measured("Degraded"));
    assertEquals(Double.NaN, measured("Available"));
  }

  private boolean mayUpgradeAnotherCluster() {
    return upgrades.ask("shop/other", "1.2.3", null, now).isEmpty();
  }

  @Test
  void noOtherClusterWaitsForARollingUpdateThatIsPausedOrStuck() {
    api.put(
        SET,
        """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata:
          name: demo
          namespace: shop
          uid: s-1
          generation: 2
          ownerReferences: [{uid: u-1, name: demo, kind: KvCluster, apiVersion: kelvin.dev/v1alpha1}]
        spec: {replicas: 3, template: {spec: {containers: [{name: kelvin, image: "kelvin:1.2.3"}]}}}
        status: {observedGeneration: 2, updateRevision: r1}
        """);
    var rollout =
        """

        status:
          operation:
            kind: Rollout
            target: revision r1
            members: 3
            progress: 0 of 3 pods new, 0 voters
            startedAt: "2026-01-01T11:50:00Z"
            deadline: "2026-01-01T12:00:00Z"
        """;
    cluster("}\nspec: {paused: true}" + rollout);
    rounds.run("shop", "demo", List.of(), course);
    now = NOON.plusSeconds(20);
    assertTrue(mayUpgradeAnotherCluster(), "it is paused");
    upgrades.done("shop/other", now);

    cluster("}" + rollout);
    now = NOON.plus(Duration.ofMinutes(1));
    rounds.run("shop", "demo", List.of(), course);
    assertFalse(mayUpgradeAnotherCluster(), "it goes on");
    for (int minutes : new int[] {12, 14}) {
      now = NOON.plus(Duration.ofMinutes(minutes));
      rounds.run("shop", "demo", List.of(), course);
    }
    assertTrue(mayUpgradeAnotherCluster(), "it made no progress for ten minutes");
  }

  @Test
  void aRecordThatCannotBeReadKeepsEverythingFromBeingDecidedAndTheStatusSaysSo() {
    cluster("}\nstatus: {founding: {clusterId: what, incarnation: is this}}");
    rounds.run("shop", "demo", List.of(), course);
    assertEquals(List.of(), writes("PATCH /apis/apps"));
    assertEquals("RecordUnreadable", condition("Degraded").at("/reason").asText());
    assertEquals("True", condition("Stalled").at("/status").asText());
    var written = writes("PUT").getFirst().body();
    assertEquals("what", written.at("/status/founding/clusterId").asText(), "it stays for people");
    var event = writes("POST " + EVENTS).getFirst().body();
    assertEquals("RecordUnreadable", event.at("/reason").asText());
  }

  /** The SDK would never run another round of this cluster. */
  @Test
  void anErrorIsLoggedAndTheClusterIsLookedAfterAgain() {
    cluster("}");
    var broken =
        new AbstractList<HasMetadata>() {
          @Override
          public HasMetadata get(int index) {
            throw new StackOverflowError("says the test");
          }

          @Override
          public int size() {
            return 1;
          }
        };
    assertEquals(Optional.of(Duration.ofSeconds(1)), rounds.run("shop", "demo", broken, course));
    rounds.run("shop", "demo", List.of(), course);
    assertEquals(1, writes("PATCH " + SET).size());
  }

  @Test
  void aClusterThatIsGoneOrGoingIsLeftAlone() {
    assertEquals(Optional.empty(), rounds.run("shop", "demo", List.of(), course));
    cluster(", deletionTimestamp: \"2026-01-01T11:00:00Z\"}");
    assertEquals(Optional.empty(), rounds.run("shop", "demo", List.of(), course));
    assertEquals(List.of(), api.writes);
  }

  @Test
  void aClusterThatWasAvailableAndHasNoPodsHasAnEvent() {
    cluster(
        "}\nstatus: {founding: {clusterId: '07', incarnation: '01'}, conditions: [{type: Available, status: 'True', reason: QuorumServes, message: '', lastTransitionTime: '2026-01-01T11:00:00Z'}]}");
    rounds.run("shop", "demo", List.of(), course);
    assertEquals("Unavailable", writes("POST " + EVENTS).getLast().body().at("/reason").asText());
  }

  @Test
  void aBackupWithoutItsAgentIsMeasured() {
    cluster(
        "}\nspec: {backup: {target: {claimName: b}}}\nstatus: {backup: {healthy: true, target: claim b, restorableTo: {revision: 5, time: '2026-01-01T11:59:00Z'}}}");
    rounds.run("shop", "demo", List.of(), course);
    assertEquals(1, writes("PATCH " + SET).size());
    assertEquals(0, metrics.get("kelvin.cluster.backup.healthy").gauge().value());
    assertEquals(60, metrics.get("kelvin.cluster.backup.lag.seconds").gauge().value());
  }
}
