package dev.kelvin.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.crd.KeptStatus;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.VolumeSpec;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What omitted fields amount to, with and without a record in the status. */
class UnrecordedVolumesTest {
  private static final String FOUNDED = "kelvin.dev/founding: 7/1";
  private static final String MARKED =
      FOUNDED
          + ", kelvin.dev/kept: '{\"size\":\"30Gi\",\"storageClassName\":\"fast\",\"replaceUnreachableAfter\":\"never\",\"later\":1}'";

  private static KvCluster cluster(String spec, String status) {
    return Serialization.unmarshal(
        "metadata: {name: demo, namespace: shop, uid: u-1}\nspec: {%s}\nstatus: {%s}"
            .formatted(spec, status),
        KvCluster.class);
  }

  private static String metadata(String annotations) {
    return "metadata: {name: demo, labels: {app.kubernetes.io/name: kelvin, app.kubernetes.io/instance: demo, app.kubernetes.io/managed-by: kelvin-operator}, annotations: {%s}}"
        .formatted(annotations);
  }

  private static String claimSpec(String storageClass) {
    return "spec: {storageClassName: %s, resources: {requests: {storage: 20Gi}}}"
        .formatted(storageClass);
  }

  private static KeptStatus overStatefulSet(String spec, String status, String annotations) {
    var set =
        Serialization.unmarshal(
            "%s\nspec: {volumeClaimTemplates: [{%s}]}"
                .formatted(metadata(annotations), claimSpec("slow")),
            StatefulSet.class);
    return UnrecordedVolumes.of(cluster(spec, status), set, List.of());
  }

  private static KeptStatus overClaim(String annotations, String storageClass) {
    var claim =
        Serialization.unmarshal(
            metadata(annotations) + "\n" + claimSpec(storageClass), PersistentVolumeClaim.class);
    return UnrecordedVolumes.of(cluster("", ""), null, List.of(claim));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                                       | 20Gi | slow | 3600
          storage: {size: 10Gi}                                    | 20Gi | slow | 3600
          storage: {allowShrink: true}                             | 20Gi | slow | 3600
          storage: {size: 10Gi, allowShrink: true}                 | 10Gi | slow | 3600
          storage: {size: 30GiB, storageClassName: fast}           | 30Gi | fast | 3600
          replaceUnreachableAfter: 90s                             | 20Gi | slow | 90
          """)
  void theRecordCountsForWhatTheSpecLacks(String spec, String size, String name, long seconds) {
    var effective =
        Effective.of(
            cluster(
                spec, "kept: {size: 20Gi, storageClassName: slow, replaceUnreachableAfter: 1h}"));
    assertEquals(size, effective.storage().size());
    assertEquals(name, effective.storageClass());
    assertEquals(Optional.of(Duration.ofSeconds(seconds)), effective.replaceUnreachableAfter());
  }

  @Test
  void aClusterWithoutDataKeepsNoSizeAndNoClass() {
    assertEquals(new KeptStatus(null, null, null, "10m"), overStatefulSet("", "", ""));
  }

  @Test
  void anUpgradeOfTheOperatorIsNoEdit() {
    assertEquals(new KeptStatus("20Gi", "slow", null, "10m"), overStatefulSet("", "", FOUNDED));
    assertEquals(
        new KeptStatus("20Gi", "fast", null, "10m"),
        overStatefulSet("storage: {size: 10Gi, storageClassName: fast}", "", FOUNDED));
  }

  @Test
  void aMoveGoesOnThroughAnUpgradeOfTheOperator() {
    assertEquals(
        List.of(VolumeSpec.Edit.CLASS, VolumeSpec.Edit.LARGER),
        overStatefulSet("", "operation: {kind: MoveVolumes}", FOUNDED).unfinishedEdits());
  }

  @Test
  void theMarkOutlastsTheStatusAndTheKvCluster() {
    var kept = new KeptStatus("30Gi", "fast", null, "never");
    assertEquals(kept, overStatefulSet("", "", MARKED));
    assertEquals(kept, overClaim(MARKED, "fast"));
    assertEquals(new KeptStatus("20Gi", "other", null, "10m"), overClaim(MARKED, "other"));
    assertThrows(
        IllegalArgumentException.class, () -> overClaim(FOUNDED + ", kelvin.dev/kept: x", "fast"));
  }
}
