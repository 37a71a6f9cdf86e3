package dev.kelvin.operator.act;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.FakeApiServer;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Extension;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Refusal;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UpkeepTest {
  private static final Children CHILDREN = new Children("kelvin", "1.2.3", "kelvin-system");
  private static final String SERVICES = "/api/v1/namespaces/shop/services/";
  private static final String ACCOUNT = "/api/v1/namespaces/shop/serviceaccounts/demo";

  private final Upkeep.Memory memory = new Upkeep.Memory();
  private Instant now = Instant.parse("2026-01-01T12:00:00Z");
  private FakeApiServer api;
  private Upkeep upkeep;

  @BeforeEach
  void start() throws IOException {
    api = new FakeApiServer();
    upkeep = new Upkeep(api.client(), CHILDREN);
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private static KvCluster cluster(String spec) {
    return Serialization.unmarshal(
        """
        apiVersion: kelvin.dev/v1alpha1
        kind: KvCluster
        metadata: {name: demo, namespace: shop, uid: u-1, generation: 4}
        spec: %s
        """
            .formatted(spec),
        KvCluster.class);
  }

  /** All children as a watch has them once they were applied. */
  private static List<HasMetadata> applied(String spec) {
    var children = new ArrayList<>(CHILDREN.others(cluster(spec), 2, Set.of(), false));
    CHILDREN.diskSize(cluster(spec), false).ifPresent(children::addFirst);
    children.forEach(c -> c.getMetadata().setResourceVersion("null"));
    return children;
  }

  private List<String> look(String spec, List<HasMetadata> watched) {
    now = now.plusSeconds(10);
    api.writes.clear();
    return upkeep.look(cluster(spec), watched, 2, Set.of(), memory, () -> now);
  }

  private List<String> writes() {
    return api.writes.stream().map(FakeApiServer.Asked::toString).sorted().toList();
  }

  @Test
  void missingChildrenAreCreatedAndCurrentOnesAreNotTouched() {
    assertEquals(List.of(), look("{}", List.of()));
    assertEquals(
        7, writes().size(), "services, service account, policy, budget, size: " + writes());
    for (var write : api.writes) {
      assertTrue(write.query().contains("fieldManager=" + Objects.BUILDER), write::query);
    }
    look("{}", applied("{}"));
    assertEquals(List.of(), writes());
  }

  @Test
  void aLimitOfTheSizeOutlastsTheOperatorAndFollowsTheSpec() {
    look("{storage: {size: 1Gi}}", List.of());
    assertEquals("{\"size\":\"1024MiB\",\"limit\":\"auto\"}", writtenSize());
    var watched = applied("{}");
    watched.set(0, CHILDREN.diskSize(cluster("{storage: {size: 1Gi}}"), true).orElseThrow());
    look("{storage: {size: 2Gi}}", watched);
    assertEquals("{\"size\":\"2048MiB\",\"limit\":\"2048MiB\"}", writtenSize());
    look("{storage: {size: 2Gi}}", List.of());
    assertEquals("{\"size\":\"2048MiB\",\"limit\":\"2048MiB\"}", writtenSize());
  }

  @Test
  void theMetricsTokenOfAClusterWithUsersStaysTheSame() {
    assertEquals(writtenToken(), writtenToken());
    assertTrue(writtenToken().length() >= 20);
  }

  /** The server keeps nothing, so the Secret is written each time. */
  private String writtenToken() {
    look("{auth: {}}", List.of());
    return api.writes.stream()
        .filter(write -> write.toString().endsWith("/secrets/demo-metrics-token"))
        .map(write -> write.body().at("/stringData/token").asText())
        .findFirst()
        .orElseThrow();
  }

  private String writtenSize() {
    return api.writes.stream()
        .filter(write -> write.toString().endsWith("/configmaps/demo-disk-size"))
        .map(write -> write.body().get("data").toString())
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aChildThatWasDeletedComesBackAndThatIsTold() {
    look("{}", List.of());
    var watched = applied("{}");
    watched.removeIf(c -> c.getMetadata().getName().equals("demo-client"));
    assertEquals(List.of("Service demo-client"), look("{}", watched));
    assertEquals(List.of("PATCH " + SERVICES + "demo-client"), writes());
  }

  @Test
  void aRecreatedServiceKeepsItsAddressAndPorts() {
    var spec = "{services: {client: {type: NodePort}}}";
    look(spec, List.of());
    var watched = applied(spec);
    var client =
        watched.stream()
            .filter(c -> c.getMetadata().getName().equals("demo-client"))
            .map(Service.class::cast)
            .findFirst()
            .orElseThrow();
    client.getSpec().setClusterIP("10.0.0.9");
    client.getSpec().getPorts().getFirst().setNodePort(30379);
    look(spec, watched);
    watched.remove(client);
    look(spec, watched);
    var restored = api.writes.getFirst().body();
    assertEquals("10.0.0.9", restored.at("/spec/clusterIP").asText());
    assertEquals(30379, restored.at("/spec/ports/0/nodePort").asInt());
  }

  @Test
  void aChildThatSomebodyChangedIsAppliedAgain() {
    look("{}", List.of());
    var watched = applied("{}");
    watched.getLast().getMetadata().setResourceVersion("77");
    look("{}", watched);
    assertEquals(
        List.of("PATCH /apis/policy/v1/namespaces/shop/poddisruptionbudgets/demo"), writes());
  }

  @Test
  void aForeignObjectIsNotChangedAndBlocksNothingElse() {
    api.put(
        ACCOUNT,
        "{apiVersion: v1, kind: ServiceAccount, metadata: {name: demo, namespace: shop, labels: {app: demo}}}");
    look("{}", List.of());
    assertEquals(6, writes().size());
    assertTrue(writes().stream().noneMatch(w -> w.contains(ACCOUNT)), () -> writes().toString());
    var taken = memory.refusals().getFirst();
    assertEquals(Refusal.Reason.PODS_NAME_TAKEN, taken.reason());
    assertTrue(taken.message().startsWith("ServiceAccount demo is there already"), taken::message);

    api.remove(ACCOUNT);
    look("{}", applied("{}").stream().filter(c -> !(c instanceof ServiceAccount)).toList());
    assertEquals(List.of("PATCH " + ACCOUNT), writes());
    assertEquals(List.of(), memory.refusals());
  }

  @Test
  void anOrphanedChildIsAdoptedByItsLabels() {
    api.put(
        ACCOUNT,
        """
        {apiVersion: v1, kind: ServiceAccount, metadata: {name: demo, namespace: shop, labels: {
          app.kubernetes.io/name: kelvin, app.kubernetes.io/instance: demo, app.kubernetes.io/managed-by: kelvin-operator}}}
        """);
    look("{}", List.of());
    var adopted =
        api.writes.stream().filter(w -> w.path().equals(ACCOUNT)).findFirst().orElseThrow();
    assertEquals("u-1", adopted.body().at("/metadata/ownerReferences/0/uid").asText());
  }

  @Test
  void aRefusedChildIsReportedAndTheOthersAreApplied() {
    api.refuse("PATCH " + SERVICES + "demo-client", 403);
    look("{}", List.of());
    assertEquals(7, writes().size());
    var refusal = memory.refusals().getFirst();
    assertEquals("Service demo-client: says the test", refusal.message());
    assertEquals(Refusal.Reason.REFUSED, refusal.reason());
  }

  @Test
  void aWriteThatHangsDoesNotKeepTheOthersFromBeingWritten() {
    look("{}", List.of());
    api.refuse("PATCH " + SERVICES + "demo-client", 500);
    var changed = cluster("{inheritedMetadata: {labels: {team: a}}}");
    Set<String> written = new HashSet<>();
    for (int i = 0; i < 12; i++) {
      now = now.plusSeconds(60);
      api.writes.clear();
      InstantSource slow = () -> now.plusSeconds(11L * api.writes.size());
      upkeep.look(changed, applied("{}"), 2, Set.of(), memory, slow);
      written.addAll(writes());
    }
    assertEquals(7, written.size(), written::toString);
  }

  @Test
  void whatASlowApiServerLeavesNoTimeForIsStillToBeWritten() {
    InstantSource slow = () -> now.plusSeconds(6L * api.writes.size());
    upkeep.look(cluster("{}"), List.of(), 2, Set.of(), memory, slow);
    assertEquals(2, writes().size());
    assertEquals(5, memory.unwritten().size(), () -> memory.unwritten().toString());
    look("{}", applied("{}"));
    assertEquals(5, writes().size());
    assertEquals(List.of(), memory.unwritten());
  }

  @Test
  void anObjectOfADeletedKvClusterIsReplacedWhenItIsGone() {
    api.put(
        ACCOUNT,
        """
        {apiVersion: v1, kind: ServiceAccount, metadata: {name: demo, namespace: shop,
          ownerReferences: [{uid: u-0, name: demo, kind: KvCluster, apiVersion: kelvin.dev/v1alpha1}]}}
        """);
    look("{}", List.of());
    assertEquals(List.of("ServiceAccount demo"), memory.unwritten());
    assertEquals(List.of(), memory.refusals());
    api.remove(ACCOUNT);
    look("{}", applied("{}"));
    assertEquals(List.of("PATCH " + ACCOUNT), writes());
    assertEquals(List.of(), memory.unwritten());
  }

  @Test
  void aRefusalIsForgottenWhenItsChangeIsReverted() {
    look("{}", List.of());
    api.refuse("PATCH " + ACCOUNT, 403);
    look("{inheritedMetadata: {labels: {team: a}}}", applied("{}"));
    assertEquals(1, memory.refusals().size());
    look("{}", applied("{}"));
    assertEquals(List.of(), memory.refusals());
  }

  @Test
  void disabledChildrenAreDeletedIfTheClusterOwnsThem() {
    var leader = SERVICES + "demo-leader";
    look("{}", List.of());
    var without = "{services: {leader: {enabled: false}}}";
    api.put(leader, Serialization.asYaml(child("demo-leader", "u-1")));
    look(without, applied("{}"));
    assertEquals(List.of("DELETE " + leader), writes());

    api.put(leader, Serialization.asYaml(child("demo-leader", "u-0")));
    look(without, applied("{}"));
    assertEquals(List.of(), writes(), "it is another's");
  }

  @Test
  void certManagerIsToldWhenItsCertificatesAreNoLongerNeeded() {
    var group = "/apis/cert-manager.io/v1";
    api.put(
        group,
        "{groupVersion: cert-manager.io/v1, resources: [{name: certificates, kind: Certificate, namespaced: true}]}");
    var request = group + "/namespaces/shop/certificates/demo-node";
    api.put(
        request,
        """
        {apiVersion: cert-manager.io/v1, kind: Certificate, metadata: {
          name: demo-node, namespace: shop, resourceVersion: "7", ownerReferences: [{uid: u-1}]}}
        """);
    var installed = Set.of(Extension.CERTIFICATE);
    upkeep.look(cluster("{tls: {}}"), List.of(), 2, installed, memory, () -> now);
    assertTrue(writes().contains("DELETE " + request), () -> writes().toString());
  }

  /** As the watch has it, and as the API server is asked to change it. */
  private String ownersOfClaim(String whenDeleted, String owners) {
    var spec = "{storage: {whenDeleted: %s}}".formatted(whenDeleted);
    var watched = applied(spec);
    watched.add(
        Serialization.unmarshal(
            """
            ---
            {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: demo, uid: s-1, ownerReferences: [{uid: u-1}]}}
            """,
            StatefulSet.class));
    for (var name : List.of("data-demo-0", "data-demo-0-copy")) {
      watched.add(
          Serialization.unmarshal(
              """
              ---
              {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {
                name: %s, namespace: shop, uid: c-1, resourceVersion: "7", ownerReferences: [%s], annotations: %s}}
              """
                  .formatted(name, owners, Serialization.asJson(Children.NO_PRUNING)),
              PersistentVolumeClaim.class));
    }
    look(spec, watched);
    var claims = api.writes.stream().filter(w -> w.path().contains("claims/")).toList();
    if (claims.isEmpty()) {
      return "as they are";
    }
    assertEquals(1, claims.size(), "only a pod's own claim: " + claims);
    var meta = claims.getFirst().body().at("/metadata");
    assertEquals("7", meta.at("/resourceVersion").asText());
    return meta.at("/ownerReferences").findValuesAsText("uid").toString();
  }

  @Test
  void volumesGoWithTheKvClusterWhereItsSpecSaysSoAndNeverWithTheStatefulSet() {
    assertEquals("as they are", ownersOfClaim("Retain", ""));
    assertEquals("[u-1]", ownersOfClaim("Delete", ""));
    assertEquals("[u-1]", ownersOfClaim("Delete", "{uid: s-1, kind: StatefulSet, name: demo}"));
    assertEquals("[]", ownersOfClaim("Retain", "{uid: u-1, kind: KvCluster, name: demo}"));
    assertEquals("[]", ownersOfClaim("Retain", "{uid: s-1, kind: StatefulSet, name: demo}"));
  }

  @Test
  void aPodIsTheKvClustersTooSoThatItOutlivesItsStatefulSet() {
    var watched = applied("{}");
    watched.add(
        Serialization.unmarshal(
            """
            ---
            {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: demo, uid: s-1, ownerReferences: [{uid: u-1}]}}
            """,
            StatefulSet.class));
    for (var owners : List.of("{uid: s-1}", "{uid: s-1}, {uid: u-1}", "{uid: s-0}", "")) {
      watched.add(
          Serialization.unmarshal(
              """
              ---
              {apiVersion: v1, kind: Pod, metadata: {
                name: demo-%d, namespace: shop, uid: p-1, resourceVersion: "7", ownerReferences: [%s]}}
              """
                  .formatted(watched.size(), owners),
              Pod.class));
    }
    look("{}", watched);
    var patches = api.writes.stream().filter(w -> w.path().contains("/pods/")).toList();
    assertEquals(1, patches.size(), patches::toString);
    var owners = patches.getFirst().body().at("/metadata/ownerReferences");
    assertEquals(List.of("u-1"), owners.findValuesAsText("uid"), "added to the others");
    assertTrue(owners.at("/0/controller").isMissingNode(), owners::toString);
  }

  @Test
  void aVolumeOfADeletedKvClusterKeepsItsOwner() {
    assertEquals("as they are", ownersOfClaim("Delete", "{uid: u-0, kind: KvCluster, name: demo}"));
  }

  @Test
  void theBudgetIsTheOneOfTheClustersNameWhateverOthersBearItsLabels() {
    var watched = applied("{}");
    watched.addFirst(CHILDREN.others(cluster("{}"), 7, Set.of(), false).getLast());
    assertEquals(7, Upkeep.budget(cluster("{}"), watched));
    watched.getFirst().getMetadata().setName("somebody's");
    assertEquals(2, Upkeep.budget(cluster("{}"), watched));
  }

  private static HasMetadata child(String name, String owner) {
    var found =
        applied("{}").stream()
            .filter(c -> c.getMetadata().getName().equals(name))
            .findFirst()
            .orElseThrow();
    found.getMetadata().getOwnerReferences().getFirst().setUid(owner);
    return found;
  }

  /** As {@code kubectl expose pod} makes it: with the pod's labels, and nobody's. */
  @Test
  void aServiceThatSomebodyMadeForAPodIsLeftAlone() {
    look("{}", List.of());
    var watched = applied("{}");
    var exposed = child("demo-client", "u-1");
    exposed.getMetadata().setName("demo-external");
    exposed.getMetadata().setOwnerReferences(List.of());
    watched.add(exposed);
    look("{}", watched);
    assertEquals(List.of(), writes());
  }

  @Test
  void aRefusedDeletionIsReportedAndBlocksNothingElse() {
    var leader = SERVICES + "demo-leader";
    api.put(leader, Serialization.asYaml(child("demo-leader", "u-1")));
    api.refuse("DELETE " + leader, 403);
    look("{services: {leader: {enabled: false}}}", applied("{}"));
    assertEquals(7, writes().size(), () -> writes().toString());
    assertEquals("Service demo-leader: says the test", memory.refusals().getFirst().message());
  }

  @Test
  void anObjectThatChangesWhileItIsDeletedIsNotReported() {
    var leader = SERVICES + "demo-leader";
    api.put(leader, Serialization.asYaml(child("demo-leader", "u-1")));
    api.refuse("DELETE " + leader, 409);
    look("{services: {leader: {enabled: false}}}", applied("{}"));
    assertEquals(List.of(), memory.refusals());
  }

  @Test
  void aRecreatedNetworkPolicyAdmitsTheSameClients() {
    var open = new ArrayList<HasMetadata>(CHILDREN.others(cluster("{}"), 2, Set.of(), true));
    look("{}", open);
    look("{}", List.of());
    var policy = api.writes.stream().filter(w -> w.path().contains("networkpolicies")).findFirst();
    assertTrue(policy.orElseThrow().body().at("/spec/ingress/0/from").isEmpty());
  }
}
