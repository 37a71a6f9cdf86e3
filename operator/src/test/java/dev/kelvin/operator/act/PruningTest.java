package dev.kelvin.operator.act;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kelvin.operator.FakeApiServer;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Shape;
import dev.kelvin.operator.crd.KvCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What outlasts a KvCluster has no owner, and must not be pruned by Argo CD or Flux. */
@NullMarked
class PruningTest {
  private static final Children CHILDREN = new Children("kelvin", "1.2.3", "kelvin-system");
  private static final String SECRETS = "/api/v1/namespaces/shop/secrets";
  private static final Map<String, String> PROTECTION =
      Map.of(
          "argocd.argoproj.io/sync-options", "Prune=false,Delete=false",
          "argocd.argoproj.io/compare-options", "IgnoreExtraneous",
          "kustomize.toolkit.fluxcd.io/prune", "disabled");

  private final FakeApiServer api = new FakeApiServer();
  private final Upkeep.Memory memory = new Upkeep.Memory();
  private Instant now = Instant.EPOCH;

  PruningTest() throws IOException {}

  @AfterEach
  void stop() {
    api.close();
  }

  private static KvCluster cluster(String spec) {
    return Serialization.unmarshal(
        "metadata: {name: demo, namespace: shop, uid: u-1}\nspec: " + spec, KvCluster.class);
  }

  private static StatefulSet set(String spec) {
    var set = CHILDREN.statefulSet(cluster(spec), "kelvin:1.2.3", new Shape(3, 1 << 30));
    set.getMetadata().setUid("s-1");
    return set;
  }

  private static PersistentVolumeClaim claim(Map<String, String> annotations) {
    return new PersistentVolumeClaimBuilder()
        .withNewMetadata()
        .withName("data-demo-0")
        .withNamespace("shop")
        .withUid("c-1")
        .withResourceVersion("7")
        .withLabels(Children.names(cluster("{}")).labels())
        .withAnnotations(annotations)
        .endMetadata()
        .build();
  }

  /** Returns the metadata that are written to volume claims and Secrets. */
  private List<JsonNode> patches(String spec, HasMetadata... watched) {
    now = now.plusSeconds(10);
    api.writes.clear();
    new Upkeep(api.client(), CHILDREN)
        .look(cluster(spec), List.of(watched), 2, Set.of(), memory, () -> now);
    return api.writes.stream()
        .filter(write -> write.path().matches(".*/(persistentvolumeclaims|secrets)/.*"))
        .map(write -> write.body().at("/metadata"))
        .toList();
  }

  private static void assertProtects(JsonNode metadata) {
    PROTECTION.forEach(
        (name, value) -> assertEquals(value, metadata.path("annotations").path(name).asText()));
  }

  @Test
  void aNewClaimAndANewSecretAreProtectedWhateverTheyInherit() {
    var spec =
        "{inheritedMetadata: {labels: {argocd.argoproj.io/instance: shop}, annotations: {argocd.argoproj.io/sync-options: Replace=true}}}";

    assertEquals(
        PROTECTION,
        set(spec).getSpec().getVolumeClaimTemplates().getFirst().getMetadata().getAnnotations());
    assertEquals(PROTECTION, Children.lasting(cluster(spec), "demo-app").getAnnotations());
  }

  @Test
  void anExistingClaimIsProtectedOnceAlsoWithoutItsStatefulSet() {
    var patches = patches("{}", claim(Map.of()));

    assertEquals(1, patches.size());
    assertProtects(patches.getFirst());
    assertEquals("c-1", patches.getFirst().path("uid").asText());
    assertTrue(patches.getFirst().path("ownerReferences").isMissingNode());
    assertEquals(List.of(), patches("{}", claim(PROTECTION)));
  }

  @Test
  void aProtectedClaimIsStillDeletedWithItsKvClusterIfTheSpecSaysSo() {
    var spec = "{storage: {whenDeleted: Delete}}";
    var patch = patches(spec, set(spec), claim(Map.of())).getFirst();

    assertProtects(patch);
    assertEquals("u-1", patch.at("/ownerReferences/0/uid").asText());
  }

  @Test
  void aClaimRecordsTheMemoryOfTheMembers() {
    var spec = "{resources: {requests: {memory: 2Gi}, limits: {memory: 8Gi}}}";
    var patch = patches(spec, set(spec), claim(PROTECTION)).getFirst();

    assertEquals("2048Mi/8192Mi", patch.path("annotations").path("kelvin.dev/memory").asText());
  }

  @Test
  void anExistingSecretWithoutAnOwnerIsProtected() {
    var labels = Serialization.asJson(Children.names(cluster("{}")).labels());
    api.put(
        SECRETS,
        """
        items:
        - {apiVersion: v1, kind: Secret, metadata: {name: demo-root, namespace: shop, uid: root, labels: %1$s}}
        - {apiVersion: v1, kind: Secret, metadata: {name: demo-app, namespace: shop, uid: app, labels: %1$s, annotations: %2$s}}
        - {apiVersion: v1, kind: Secret, metadata: {name: demo-node-tls, namespace: shop, uid: node, labels: %1$s, ownerReferences: [{uid: u-1}]}}
        """
            .formatted(labels, Serialization.asJson(PROTECTION)));
    var patches = patches("{}");

    assertEquals(List.of("root"), patches.stream().map(p -> p.path("uid").asText()).toList());
    assertProtects(patches.getFirst());
    assertEquals(List.of(), patches("{}"), "not every round lists the Secrets");
  }
}
