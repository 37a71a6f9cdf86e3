package dev.kelvin.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Shape;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Answer;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Recorded;
import dev.kelvin.operator.facts.Wanted.RecoveryWish;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ObservationTest {
  private static final Children CHILDREN = new Children("kelvin", "1.2.3", "kelvin-system");
  private static final Answer SILENT = new Answer.Unreachable(Instant.EPOCH);

  private static final String CLUSTER =
      """
      apiVersion: kelvin.dev/v1alpha1
      kind: KvCluster
      metadata: {name: demo, namespace: shop, uid: u-1, generation: 4, creationTimestamp: "2026-01-01T00:00:00Z"}
      """;

  private static final String SET =
      """
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: demo
        creationTimestamp: "2026-01-01T00:00:05Z"
        generation: 9
        annotations:
          kelvin.dev/children: abc
          kelvin.dev/founding: 0000000000000007/00000000000003e8
        ownerReferences: [{uid: u-1, name: demo, kind: KvCluster, apiVersion: kelvin.dev/v1alpha1}]
      spec:
        replicas: 5
        template: {spec: {containers: [{name: kelvin, image: "kelvin:1.2.3"}], volumes: [{name: tmp}]}}
        volumeClaimTemplates:
        - spec: {resources: {requests: {storage: 1Gi}}}
      status: {observedGeneration: 9, updateRevision: demo-77}
      """;

  private static Facts facts(String cluster, String set, String... objects) {
    List<Pod> pods =
        Arrays.stream(objects)
            .filter(o -> o.startsWith("{kind: Pod"))
            .map(o -> Serialization.unmarshal("---\n" + o, Pod.class))
            .toList();
    List<PersistentVolumeClaim> claims =
        Arrays.stream(objects)
            .filter(o -> o.startsWith("{kind: PersistentVolumeClaim"))
            .map(o -> Serialization.unmarshal("---\n" + o, PersistentVolumeClaim.class))
            .toList();
    return new Observation(
            Serialization.unmarshal(cluster, KvCluster.class),
            "kelvin:1.2.3",
            set == null ? null : Serialization.unmarshal(set, StatefulSet.class),
            set == null ? null : Serialization.unmarshal(set, StatefulSet.class),
            pods,
            claims,
            "",
            Set.of("fast"),
            Map.of("p-1", SILENT, "p-2", SILENT),
            Secrets.NONE,
            AuthReading.NONE,
            Map.of(),
            TaskReading.NONE,
            Placement.UNKNOWN)
        .facts(CHILDREN, List.of(), List.of(), "", Instant.EPOCH, 99);
  }

  @Test
  void anEmptySpecIsItsDefaults() {
    var facts = facts(CLUSTER, null);
    assertEquals("demo", facts.wanted().name());
    assertEquals(4, facts.wanted().generation());
    assertEquals(3, facts.wanted().replicas());
    assertEquals(10L << 30, facts.wanted().volumeBytes());
    assertFalse(facts.wanted().ephemeral());
    assertFalse(facts.wanted().deleteClaims());
    assertFalse(facts.wanted().paused());
    assertEquals(Recorded.NOTHING, facts.recorded());
    assertTrue(facts.statefulSet().isEmpty());
    assertEquals(99, facts.freshId());
  }

  @Test
  void aRestoredClaimIsMarkedWithTheUidOfAnother() {
    var claim =
        "{kind: PersistentVolumeClaim, metadata: {name: data-demo-%d, uid: c-1, creationTimestamp: '2026-01-01T00:00:00Z', annotations: {%s}}, spec: {resources: {requests: {storage: 1Gi}}}}";
    var facts =
        facts(
            CLUSTER,
            SET,
            claim.formatted(0, ""),
            claim.formatted(1, "kelvin.dev/claim-uid: c-1"),
            claim.formatted(2, "kelvin.dev/claim-uid: c-0"));
    assertEquals(
        List.of(Claim.UidMark.NONE, Claim.UidMark.OWN, Claim.UidMark.FOREIGN),
        facts.claims().stream().map(Claim::uidMark).toList());
  }

  @Test
  void theSpecIsConverted() {
    var wanted =
        facts(
                CLUSTER
                    + "spec: {replicas: 5, paused: true, storage: {size: 2Gi, whenScaled: Delete}, recovery: {name: night, survivor: demo-2}}",
                null)
            .wanted();
    assertEquals(5, wanted.replicas());
    assertTrue(wanted.paused());
    assertEquals(2L << 30, wanted.volumeBytes());
    assertTrue(wanted.deleteClaims());
    assertEquals(Optional.of(new RecoveryWish("night", "demo-2")), wanted.recovery());
    assertEquals(
        0, facts(CLUSTER + "spec: {storage: {ephemeral: Memory}}", null).wanted().volumeBytes());
  }

  @Test
  void aWokenClusterCountsAsJustStarted() {
    var woken =
        "status: {conditions: [{type: Hibernated, status: 'False', lastTransitionTime: '2026-02-01T00:00:00Z'}]}";
    assertEquals(Instant.parse("2026-01-01T00:00:00Z"), facts(CLUSTER, SET).started());
    assertEquals(Instant.parse("2026-02-01T00:00:00Z"), facts(CLUSTER + woken, SET).started());
  }

  @Test
  void theStatefulSetIsConverted() {
    var set = facts(CLUSTER, SET).statefulSet().orElseThrow();
    assertEquals(5, set.replicas());
    assertEquals("demo-77", set.revision());
    assertTrue(set.settled());
    assertEquals("abc", set.children());
    assertEquals(Optional.of(new Founding(7, 1000)), set.founding());
    assertEquals(1L << 30, set.volumeBytes());
    assertFalse(set.snapshot());
    assertTrue(set.ours());
    var shows = SET.replace("{name: tmp}", "{name: tmp}, {name: snapshot}");
    assertTrue(facts(CLUSTER, shows).statefulSet().orElseThrow().snapshot());
  }

  @Test
  void aSnapshotToRestoreChangesTheChildren() {
    assertEquals(Optional.empty(), facts(CLUSTER, null).wanted().founding());
    var from = "spec: {bootstrap: {fromSnapshot: {claimName: backups, path: monday.db}}}";
    var wanted = facts(CLUSTER + from, null).wanted();
    assertEquals(facts(CLUSTER, null).wanted().children(), wanted.children());
    assertNotEquals(wanted.children(), wanted.founding().orElseThrow().children());
    assertTrue(wanted.founding().orElseThrow().bumped());
    var unbumped = from.replace("}}}", ", bumpRevision: 0}}}");
    assertFalse(facts(CLUSTER + unbumped, null).wanted().founding().orElseThrow().bumped());
    var bumped = from.replace("}}}", ", bumpRevision: 5, markCompacted: true}}}");
    assertTrue(facts(CLUSTER + bumped, null).wanted().founding().orElseThrow().bumped());
  }

  @Test
  void theReasonWhyAPodDoesNotRunIsFound() {
    assertEquals("", trouble("containerStatuses: [{state: {running: {}}}]"));
    assertEquals(
        "", trouble("containerStatuses: [{state: {waiting: {reason: ContainerCreating}}}]"));
    assertEquals(
        "ErrImagePull: no such image",
        trouble(
            "containerStatuses: [{state: {waiting: {reason: ErrImagePull, message: \"no such\\nimage\"}}}]"));
    assertEquals(
        "Unschedulable: no room",
        trouble(
            "conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable, message: no room}]"));
  }

  private static String trouble(String status) {
    return facts(
            CLUSTER,
            null,
            "{kind: Pod, apiVersion: v1, metadata: {name: demo-1, uid: p-1}, status: {%s}}"
                .formatted(status))
        .pods()
        .getFirst()
        .trouble();
  }

  @Test
  void aTemplateThatItsControllerHasNotSeenHasNoRevisionYet() {
    var set =
        facts(CLUSTER, SET.replace("observedGeneration: 9", "observedGeneration: 8"))
            .statefulSet()
            .orElseThrow();
    assertFalse(set.settled());
    assertEquals("", set.revision());
  }

  @Test
  void aStatefulSetThatIsDeletedOrWhoseKvClusterWasIsLeaving() {
    assertFalse(leaves(SET));
    assertTrue(leaves(SET.replace("uid: u-1", "uid: u-0")));
    assertTrue(
        leaves(
            SET.replace(
                "generation: 9\n", "generation: 9\n  deletionTimestamp: 2026-01-01T00:00:00Z\n")));
    var others = SET.replace("uid: u-1, name: demo, kind: KvCluster", "uid: x, name: x, kind: Job");
    assertFalse(leaves(others));
    assertFalse(facts(CLUSTER, others).statefulSet().orElseThrow().ours());
  }

  private static boolean leaves(String set) {
    return facts(CLUSTER, set).statefulSet().orElseThrow().leaving().isPresent();
  }

  @Test
  void aStatefulSetOfTheFirstReleaseThatTakesItsVolumesWithItIsAppliedAgain() {
    assertEquals("", childrenWhere("Delete"));
    assertEquals("abc", childrenWhere("Retain"));
  }

  private static String childrenWhere(String whenDeleted) {
    var retention = "persistentVolumeClaimRetentionPolicy: {whenDeleted: " + whenDeleted + "}";
    var set = SET.replace("  replicas: 5\n", "  replicas: 5\n  " + retention + "\n");
    return facts(CLUSTER, set).statefulSet().orElseThrow().children();
  }

  @Test
  void aFoundingThatCannotBeReadIsAnErrorAndNotNone() {
    var garbled = SET.replace("0000000000000007/00000000000003e8", "seven");
    assertThrows(IllegalArgumentException.class, () -> facts(CLUSTER, garbled));
  }

  @Test
  void podsAreOrderedByOrdinal() {
    var facts =
        facts(
            CLUSTER,
            SET,
            "{kind: Pod, metadata: {name: demo-10, uid: p-2, resourceVersion: '8', labels: {controller-revision-hash: r2}, deletionTimestamp: '2026-01-01T00:00:00Z'}}",
            "{kind: Pod, metadata: {name: demo-2, uid: p-1, resourceVersion: '5', labels: {controller-revision-hash: r1, kelvin.dev/role: leader}}, status: {podIP: 10.0.0.1, conditions: [{type: Ready, status: 'True'}], containerStatuses: [{name: kelvin, state: {running: {}}}]}}");
    assertEquals(List.of(2, 10), facts.pods().stream().map(p -> p.ordinal()).toList());
    var well = facts.pods().getFirst();
    assertEquals("p-1", well.uid());
    assertEquals("5", well.version());
    assertEquals("r1", well.revision());
    assertTrue(well.started() && well.running() && well.ready() && well.leader());
    assertFalse(well.deleting());
    var leaving = facts.pods().get(1);
    assertTrue(leaving.deleting());
    assertFalse(leaving.started() || leaving.running() || leaving.ready() || leaving.leader());
  }

  @Test
  void aPodWhoseOwnersWereDeletedIsLeaving() {
    var pod = "{kind: Pod, metadata: {name: demo-1, uid: p-1, ownerReferences: [%s]}}";
    var set = "{kind: StatefulSet, name: demo, uid: s-0}";
    var cluster = "{kind: KvCluster, name: demo, uid: u-1}";
    assertTrue(facts(CLUSTER, null, pod.formatted(set)).pods().getFirst().deleting());
    assertFalse(
        facts(CLUSTER, null, pod.formatted(set + ", " + cluster)).pods().getFirst().deleting());
  }

  @Test
  void aPodRunsOnlyIfItsNodeDoes() {
    var pod =
        "{kind: Pod, metadata: {name: demo-2, uid: p-1}, status: {containerStatuses: [{name: sidecar, state: {running: {}}}, {name: kelvin, state: {waiting: {reason: ErrImagePull}}}]}}";
    assertFalse(facts(CLUSTER, SET, pod).pods().getFirst().running());
  }

  private static Claim claim(String created, String metadata, String spec) {
    var labels =
        "{app.kubernetes.io/name: kelvin, app.kubernetes.io/instance: demo, app.kubernetes.io/managed-by: kelvin-operator}";
    return facts(
            CLUSTER,
            SET.replace("name: demo\n", "name: demo\n  uid: s-1\n"),
            "{kind: PersistentVolumeClaim, metadata: {name: data-demo-0, creationTimestamp: '%sZ', labels: %s, %s}, spec: {%s}}"
                .formatted(created, labels, metadata, spec))
        .claims()
        .getFirst();
  }

  @Test
  void theOriginOfAClaimFollowsFromItsAgeAndWithinASecondFromItsContent() {
    var same = "resources: {requests: {storage: 1Gi}}";
    var other = "resources: {requests: {storage: 2Gi}}";
    assertEquals(Claim.Origin.TEMPLATE, claim("2026-01-01T00:00:06", "", other).origin());
    assertEquals(Claim.Origin.TEMPLATE, claim("2026-01-01T00:00:05", "", same).origin());
    assertEquals(Claim.Origin.EARLIER_TEMPLATE, claim("2026-01-01T00:00:05", "", other).origin());
    assertEquals(Claim.Origin.EARLIER_TEMPLATE, claim("2026-01-01T00:00:04", "", same).origin());
    assertEquals(Claim.Origin.OTHER, claim("2025-12-31T00:00:00", "", same).origin());
    assertEquals(
        Claim.Origin.OTHER, claim("2026-01-01T00:00:04", "", same + ", volumeName: lost").origin());
  }

  @Test
  void aClaimTellsItsMarksAndWhetherItsVolumeWasProvisioned() {
    var size = "resources: {requests: {storage: 1Gi}}";
    var marks =
        "annotations: {kelvin.dev/spare: 'true', kelvin.dev/abandoned: f000000000000007, volume.kubernetes.io/storage-provisioner: csi}";
    var marked = claim("2026-01-01T00:00:04", marks, size);
    assertTrue(marked.spare() && marked.provisioned());
    assertEquals(0xf000000000000007L, marked.abandonedBy());
    var plain = claim("2026-01-01T00:00:04", "", size);
    assertFalse(plain.spare() || plain.provisioned());
  }

  @Test
  void aMemberIsReplacedAfterTenMinutesUnlessTheSpecSaysOtherwise() {
    assertEquals(
        Optional.of(Duration.ofMinutes(10)),
        facts(CLUSTER, null).wanted().replaceUnreachableAfter());
    var spec = CLUSTER + "spec: {replaceUnreachableAfter: %s}";
    assertEquals(
        Optional.of(Duration.ofHours(2)),
        facts(spec.formatted("2h"), null).wanted().replaceUnreachableAfter());
    assertEquals(
        Optional.empty(), facts(spec.formatted("never"), null).wanted().replaceUnreachableAfter());
  }

  @Test
  void anImageThatAPersonHasSetIsReportedAndOneOfAPolicyIsNot() {
    var set =
        SET.replace(
            "  annotations:\n",
            "  managedFields: [{manager: %s, fieldsV1: {'f:spec': {'f:image': {}}}}]\n  annotations:\n    kelvin.dev/image: 'kelvin:1.2.2'\n");
    var open = CLUSTER + "spec: {tls: {enabled: false}, auth: {enabled: false}}";
    assertEquals(List.of(), facts(open, set.formatted("kelvin-operator")).wanted().slips());
    assertEquals(
        "ImageEdited",
        facts(open, set.formatted("kubectl-set")).wanted().slips().getFirst().reason());
  }

  @Test
  void claimsOfOtherClustersAreNotTaken() {
    var facts =
        facts(
            CLUSTER,
            SET,
            "{kind: PersistentVolumeClaim, metadata: {name: data-demo-0, uid: c-0, creationTimestamp: '2026-01-01T00:00:06Z', annotations: {kelvin.dev/founding: 0000000000000007/00000000000003e8}}, spec: {storageClassName: fast, resources: {requests: {storage: 1Gi}}}}",
            "{kind: PersistentVolumeClaim, metadata: {name: data-demo-1, uid: c-1, creationTimestamp: '2026-01-01T00:00:06Z'}, spec: {storageClassName: slow, resources: {requests: {storage: 2Gi}}}}",
            "{kind: PersistentVolumeClaim, metadata: {name: data-demo-1-0, uid: c-2}, spec: {resources: {requests: {storage: 2Gi}}}}",
            "{kind: PersistentVolumeClaim, metadata: {name: demo-0, uid: c-3}, spec: {resources: {requests: {storage: 2Gi}}}}");
    assertEquals(List.of(0, 1), facts.claims().stream().map(c -> c.ordinal()).toList());
    var marked = facts.claims().getFirst();
    assertEquals(Optional.of(new Founding(7, 1000)), marked.founding());
    assertEquals(1L << 30, marked.bytes());
    assertTrue(marked.expandable());
    assertFalse(facts.claims().get(1).expandable());
    assertTrue(facts.claims().get(1).founding().isEmpty());
  }

  @Test
  void theOwnersOfAClaimThatAPersonCreatedAreNotWaitedFor() {
    var claim =
        "{kind: PersistentVolumeClaim, metadata: {name: data-demo-0, uid: c-0, creationTimestamp: '2026-01-01T00:00:06Z', labels: {%s}}, spec: {resources: {requests: {storage: 1Gi}}}}";
    var ours =
        "app.kubernetes.io/name: kelvin, app.kubernetes.io/instance: demo, app.kubernetes.io/managed-by: kelvin-operator";
    var spec = CLUSTER + "spec: {storage: {whenDeleted: Delete}}";
    assertFalse(facts(spec, SET, claim.formatted(ours)).claims().getFirst().owned());
    assertTrue(facts(spec, SET, claim.formatted("app: shop")).claims().getFirst().owned());
  }

  @Test
  void aClaimThatTheStatefulSetsControllerDidNotCreateIsProvided() {
    assertFalse(isProvided("demo", 6, ""));
    assertTrue(isProvided("shop", 6, ""), "another's labels");
    assertTrue(isProvided("demo", 4, ""), "older than the StatefulSet");
    assertTrue(isProvided("demo", 6, "dataSourceRef: {kind: VolumeSnapshot, name: monday}, "));
  }

  private static boolean isProvided(String instance, int second, String spec) {
    var claim =
        "{kind: PersistentVolumeClaim, metadata: {name: data-demo-0, uid: c-0, creationTimestamp: '2026-01-01T00:00:0%dZ', labels: {app.kubernetes.io/name: kelvin, app.kubernetes.io/instance: %s, app.kubernetes.io/managed-by: kelvin-operator}}, spec: {%sresources: {requests: {storage: 1Gi}}}}";
    return facts(CLUSTER, SET, claim.formatted(second, instance, spec))
        .claims()
        .getFirst()
        .provided();
  }

  private static Observation observation(String cluster, String set) {
    var read = Serialization.unmarshal(cluster, KvCluster.class);
    return new Observation(
        read,
        "kelvin:1.2.3",
        Serialization.unmarshal(set, StatefulSet.class),
        Serialization.unmarshal(set, StatefulSet.class),
        List.of(),
        List.of(),
        "",
        Set.of(),
        Map.of(),
        Secrets.NONE,
        AuthReading.NONE,
        Map.of(),
        TaskReading.NONE,
        Placement.UNKNOWN);
  }

  /** Whether a StatefulSet keeps its pods' template when this operator applies it. */
  private static boolean keepsTemplate(String cluster, String set) {
    var seen = observation(cluster, set);
    return seen.hasTemplateOf(
        CHILDREN.statefulSet(seen.cluster(), seen.image(), new Shape(3, 1 << 30)));
  }

  @Test
  void podsGetAnotherTemplateWhenTheirSpecSaysSomethingElse() {
    var digest = CHILDREN.digest(observation(CLUSTER, SET).cluster(), "kelvin:1.2.3", false);
    var applied = SET.replace("abc", digest);
    assertTrue(keepsTemplate(CLUSTER, applied));
    assertTrue(keepsTemplate(CLUSTER + "spec: {replicas: 5}\n", applied));
    assertFalse(keepsTemplate(CLUSTER + "spec: {node: {logJson: true}}\n", applied));
  }

  @Test
  void aStatefulSetThatNobodyOwnsAnyMoreIsTheClustersByItsMarks() {
    var orphan = SET.replaceAll("  ownerReferences: .*\n", "");
    var marks =
        "  labels: {app.kubernetes.io/name: kelvin, app.kubernetes.io/instance: demo, app.kubernetes.io/managed-by: kelvin-operator}\n";
    assertFalse(facts(CLUSTER, orphan).statefulSet().orElseThrow().ours());
    var marked =
        facts(CLUSTER, orphan.replace("  generation: 9\n", "  generation: 9\n" + marks))
            .statefulSet()
            .orElseThrow();
    assertTrue(marked.ours());
    assertEquals("", marked.children(), "it is applied, to be owned again");
    var others = SET.replace("uid: u-1", "uid: u-0");
    assertFalse(facts(CLUSTER, others).statefulSet().orElseThrow().ours());
  }
}
