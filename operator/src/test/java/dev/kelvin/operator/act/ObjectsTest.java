package dev.kelvin.operator.act;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.FakeApiServer;
import dev.kelvin.operator.FakeApiServer.Asked;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.children.Shape;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Tls;
import dev.kelvin.operator.observe.AuthReading;
import dev.kelvin.operator.observe.Observation;
import dev.kelvin.operator.observe.Secrets;
import dev.kelvin.operator.observe.TaskReading;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ObjectsTest {
  private static final Names NAMES = new Names("demo", "shop");
  private FakeApiServer api;
  private Objects objects;

  @BeforeEach
  void start() throws IOException {
    api = new FakeApiServer();
    objects = new Objects(api.client(), new Children("kelvin", "1.2.3", "kelvin-system"));
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private static Observation seen(String spec, Pod... pods) {
    return seen(Secrets.NONE, spec, pods);
  }

  private static Observation seen(Secrets secrets, String spec, Pod... pods) {
    var cluster =
        Serialization.unmarshal(
            """
            apiVersion: kelvin.dev/v1alpha1
            kind: KvCluster
            metadata: {name: demo, namespace: shop, uid: u-1, generation: 4}
            """
                + spec,
            KvCluster.class);
    var set =
        Serialization.unmarshal(
            """
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: demo, namespace: shop, uid: s-1, resourceVersion: "31"}
            spec: {replicas: 3, template: {spec: {containers: [{name: kelvin, image: "kelvin:1.2.3"}]}}}
            """,
            StatefulSet.class);
    return new Observation(
        cluster,
        "kelvin:1.2.3",
        set,
        set,
        List.of(pods),
        List.of(),
        "",
        Set.of(),
        Map.of(),
        secrets,
        AuthReading.NONE,
        Map.of(),
        TaskReading.NONE,
        Placement.UNKNOWN);
  }

  private static Pod pod(int ordinal, String role) {
    return Serialization.unmarshal(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: demo-%d, namespace: shop, uid: p-%d, labels: {a: b%s}}
        """
            .formatted(ordinal, ordinal, role == null ? "" : ", kelvin.dev/role: " + role),
        Pod.class);
  }

  private static Secret certificate(Observation seen) {
    return Children.certificate(seen.cluster(), "demo-node-tls", Map.of(), Map.of());
  }

  private Asked only() {
    assertEquals(1, api.writes.size(), api.writes::toString);
    return api.writes.getFirst();
  }

  @Test
  void aPodIsDeletedOnlyAsItWasSeen() {
    objects.deletePod(NAMES, 2, "p-2", "77");
    assertEquals("DELETE /api/v1/namespaces/shop/pods/demo-2", only().toString());
    assertEquals("p-2", only().body().at("/preconditions/uid").asText());
    assertEquals("77", only().body().at("/preconditions/resourceVersion").asText());
  }

  @Test
  void aPodIsEvictedOnlyAsItWasSeen() {
    objects.evictPod(NAMES, 2, "p-2", "77");
    assertEquals("POST /api/v1/namespaces/shop/pods/demo-2/eviction", only().toString());
    assertEquals("demo-2", only().body().at("/metadata/name").asText());
    assertEquals("p-2", only().body().at("/deleteOptions/preconditions/uid").asText());
  }

  @Test
  void aPodIsDeletedByForceButNotItsSuccessor() {
    objects.forceDeletePod(NAMES, 2, "p-2");
    assertEquals("DELETE /api/v1/namespaces/shop/pods/demo-2", only().toString());
    assertEquals("p-2", only().body().at("/preconditions/uid").asText());
    assertEquals("0", only().body().at("/gracePeriodSeconds").asText());
  }

  /** No such pod can be evicted. */
  @Test
  void aPodThatSomebodyElsesBudgetSelectsTooIsDeleted() {
    var eviction = "POST /api/v1/namespaces/shop/pods/demo-2/eviction";
    api.refuse(eviction, 500, "etcdserver: request timed out");
    assertThrows(KubernetesClientException.class, () -> objects.evictPod(NAMES, 2, "p-2", "77"));
    api.writes.clear();
    api.refuse(
        eviction,
        500,
        "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.");
    objects.evictPod(NAMES, 2, "p-2", "77");
    assertEquals(
        List.of(eviction, "DELETE /api/v1/namespaces/shop/pods/demo-2"),
        api.writes.stream().map(Asked::toString).toList());
  }

  @Test
  void aClaimIsDeletedWhateverBecameOfItMeanwhileButNotItsSuccessor() {
    objects.deleteClaim(NAMES, new ClaimId(4, "c-4"));
    assertEquals(
        "DELETE /api/v1/namespaces/shop/persistentvolumeclaims/data-demo-4", only().toString());
    assertEquals("c-4", only().body().at("/preconditions/uid").asText());
    assertTrue(only().body().at("/preconditions/resourceVersion").isMissingNode());
  }

  @Test
  void aConflictingDeletionFailsWithStatus409() {
    api.refuse("DELETE /api/v1/namespaces/shop/pods/demo-2", 409);
    var refused =
        assertThrows(
            KubernetesClientException.class, () -> objects.deletePod(NAMES, 2, "p-2", "77"));
    assertEquals(409, refused.getCode());
  }

  @Test
  void aRenewedStatefulSetLeavesItsPods() {
    objects.orphanStatefulSet(seen(""));
    assertEquals("DELETE /apis/apps/v1/namespaces/shop/statefulsets/demo", only().toString());
    assertEquals("Orphan", only().body().at("/propagationPolicy").asText());
    assertEquals("s-1", only().body().at("/preconditions/uid").asText());
  }

  @Test
  void childrenAndMarksHaveDifferentOwnersOrApplyingWouldTakeMarksAway() {
    objects.annotateStatefulSet(seen(""), Map.of(Names.FOUNDING, "x/y"));
    var mark = only();
    assertEquals("PATCH /apis/apps/v1/namespaces/shop/statefulsets/demo", mark.toString());
    assertTrue(mark.query().contains("fieldManager=" + Objects.MARKER), mark::query);
    assertTrue(mark.type().startsWith("application/merge-patch+json"), mark::type);
    assertEquals("s-1", mark.body().at("/metadata/uid").asText());
    assertEquals("x/y", mark.body().at("/metadata/annotations/kelvin.dev~1founding").asText());
    api.writes.clear();

    objects.apply(seen(""), new Shape(3, 1 << 30));
    assertEquals("demo-peer-token", api.writes.removeFirst().body().at("/metadata/name").asText());
    var set = only();
    assertTrue(set.query().contains("fieldManager=" + Objects.BUILDER), set::query);
    assertTrue(set.query().contains("force=true"), set::query);
    assertTrue(set.type().startsWith("application/apply-patch+yaml"), set::type);
    assertEquals("PATCH /apis/apps/v1/namespaces/shop/statefulsets/demo", set.toString());
    assertTrue(set.body().at("/metadata/annotations/kelvin.dev~1founding").isMissingNode());
  }

  @Test
  void theStatefulSetIsMadeSmallerOnlyAsItWasSeen() {
    objects.apply(seen(""), new Shape(1, 1 << 30));
    var smaller = api.writes.getLast().body().at("/metadata");
    assertEquals("s-1", smaller.at("/uid").asText());
    assertEquals("31", smaller.at("/resourceVersion").asText());
    objects.apply(seen(""), new Shape(5, 1 << 30));
    var larger = api.writes.getLast().body().at("/metadata");
    assertEquals("s-1", larger.at("/uid").asText());
    assertTrue(larger.at("/resourceVersion").isMissingNode());
  }

  @Test
  void theStatefulSetGetsTheSnapshotOnlyAsItWasSeen() {
    var seen = seen("spec: {bootstrap: {fromSnapshot: {claimName: backups, path: monday.db}}}");
    objects.apply(seen, new Shape(3, 1 << 30, true, Tls.Mode.OFF));
    assertEquals("31", api.writes.getLast().body().at("/metadata/resourceVersion").asText());
  }

  @Test
  void aSecretIsWrittenOnlyAsItWasSeen() {
    var path = "/api/v1/namespaces/shop/secrets";
    var seen = seen("");
    var made = certificate(seen);
    objects.write(seen, made);
    assertEquals("POST " + path, only().toString(), "not if there is one by now");
    api.writes.clear();
    var read =
        new SecretBuilder(made)
            .editMetadata()
            .withUid("x-1")
            .withResourceVersion("7")
            .endMetadata();
    var secrets = new Secrets(read.build(), null, null, null, false, Optional.empty());
    objects.write(seen(secrets, ""), certificate(seen));
    assertEquals("PATCH " + path + "/demo-node-tls", only().toString());
    assertEquals("7", only().body().at("/metadata/resourceVersion").asText());
    assertEquals("u-1", only().body().at("/metadata/ownerReferences/0/uid").asText());
  }

  /** As after a restore from a backup. */
  @Test
  void aSecretWithoutAnOwnerGetsNone() {
    var read = certificate(seen(""));
    read.getMetadata().setOwnerReferences(List.of());
    var seen = seen(new Secrets(read, null, null, null, false, Optional.empty()), "");
    objects.write(seen, certificate(seen));
    assertFalse(only().body().get("metadata").has("ownerReferences"));
  }

  @Test
  void aVolumeGrowsByItsClaim() {
    objects.growClaim(NAMES, new ClaimId(1, "c-1"), 2048);
    assertEquals("c-1", only().body().at("/metadata/uid").asText());
    assertEquals("2Ki", only().body().at("/spec/resources/requests/storage").asText());
  }

  @Test
  void theLabelIsTakenOffBeforeItIsPutOnAnotherPod() {
    objects.labelLeader(seen("", pod(0, "leader"), pod(1, null), pod(2, null)), 2);
    assertEquals(
        "[PATCH /api/v1/namespaces/shop/pods/demo-0, PATCH /api/v1/namespaces/shop/pods/demo-2]",
        api.writes.toString());
    var off = api.writes.getFirst().body().at("/metadata/labels");
    assertTrue(off.has(Names.ROLE) && off.get(Names.ROLE).isNull(), off::toString);
    assertEquals(
        "leader", api.writes.getLast().body().at("/metadata/labels/kelvin.dev~1role").asText());
    assertFalse(api.writes.getLast().body().at("/metadata/labels").has("a"));
  }
}
