package dev.kelvin.operator.children;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.crd.KvCluster;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class MemberResourcesTest {
  private static KvCluster cluster(String rest) {
    return Serialization.unmarshal(
        "apiVersion: kelvin.dev/v1alpha1\nkind: KvCluster\nmetadata: {name: demo}\n" + rest,
        KvCluster.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {}                                       | {requests: {cpu: 200m, memory: 512Mi}, limits: {memory: 1024Mi}}
          {resources: {limits: {cpu: 100m}}}       | {requests: {memory: 512Mi}, limits: {cpu: 100m, memory: 1024Mi}}
          {resources: {requests: {memory: 4Gi}}}   | {requests: {cpu: 200m, memory: 4Gi}}
          {storage: {ephemeral: Memory, size: 2Gi}} | {requests: {cpu: 200m, memory: 512Mi}, limits: {memory: 4096Mi}}
          """)
  void aNewClusterGetsWhatItsSpecDoesNotName(String spec, String expected) {
    var cluster = cluster("spec: " + spec);
    cluster.defaultResources(MemberResources.areDefaulted(cluster, null, List.of(), List.of()));

    assertEquals(
        Serialization.unmarshal("---\n" + expected, ResourceRequirements.class),
        MemberResources.of(Effective.of(cluster)));
  }

  @ParameterizedTest
  @CsvSource({
    "true, 2Gi, 1024MiB",
    "true, 64Gi, 10240MiB",
    "true, 0, 10240MiB",
    "false, 2Gi, 10240MiB"
  })
  void dataInMemoryStayWithinTheLimitOfANewCluster(boolean isNew, String limit, String size) {
    var cluster =
        cluster(
            "spec: {storage: {ephemeral: Memory}, resources: {limits: {memory: %s}}}"
                .formatted(limit));
    cluster.defaultResources(isNew);

    assertEquals(
        size,
        DiskSize.variables(Children.names(cluster), Effective.of(cluster)).getFirst().getValue());
  }

  @Test
  void aClusterKeepsWhatItBeganWith() {
    var cluster = cluster("spec: {}");
    var earlier = new PodBuilder().withNewMetadata().endMetadata().build();
    assertFalse(MemberResources.areDefaulted(cluster, null, List.of(earlier), List.of()));
    assertNull(MemberResources.of(Effective.of(cluster)));
    assertFalse(
        MemberResources.areDefaulted(
            cluster("status: {founding: {clusterId: a}}"), null, List.of(), List.of()));

    cluster.defaultResources(true);
    earlier.getMetadata().setAnnotations(MemberResources.annotations(Effective.of(cluster)));
    assertTrue(MemberResources.areDefaulted(cluster, null, List.of(earlier), List.of()));
  }
}
