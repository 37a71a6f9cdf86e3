package dev.kelvin.operator.children;

import static dev.kelvin.operator.children.Built.CHILDREN;
import static dev.kelvin.operator.children.Built.SHAPE;
import static dev.kelvin.operator.children.Built.build;
import static dev.kelvin.operator.children.Built.cluster;
import static dev.kelvin.operator.children.Built.digest;
import static dev.kelvin.operator.children.Built.environment;
import static dev.kelvin.operator.children.Built.pod;
import static dev.kelvin.operator.children.Built.set;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.facts.Tls.Mode;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSecurityContextBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.SecurityContextBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WorkloadTest {
  @Test
  void podsStartTogetherAndAreMadeAnewOnlyWhenDeleted() {
    var spec = set("{}").getSpec();
    assertEquals(3, spec.getReplicas());
    assertEquals("Parallel", spec.getPodManagementPolicy());
    assertEquals("OnDelete", spec.getUpdateStrategy().getType());
    assertEquals("demo-peers", spec.getServiceName());
  }

  @Test
  void theSizeIsTheOneDecidedAndNotTheSpecs() {
    assertEquals(3, set("{replicas: 1}").getSpec().getReplicas());
  }

  @Test
  void aStatefulSetThatIsMadeSmallerOrDeletedTakesNoVolumeWithIt() {
    var retention =
        set("{storage: {whenScaled: Delete, whenDeleted: Delete}}")
            .getSpec()
            .getPersistentVolumeClaimRetentionPolicy();
    assertEquals("Retain", retention.getWhenScaled());
    assertEquals("Retain", retention.getWhenDeleted());
  }

  @Test
  void anEphemeralNodeIsToldTheSizeBeyondWhichItsPodIsEvicted() {
    var limit = "resources: {limits: {ephemeral-storage: 1Gi}}";
    Map.of(
            "{storage: {ephemeral: Disk, size: 256Mi}}",
            "256MiB",
            "{storage: {ephemeral: Disk}, %s}".formatted(limit),
            "896MiB",
            "{storage: {ephemeral: Memory, size: 2Gi}, %s}".formatted(limit),
            "2048MiB")
        .forEach(
            (spec, size) ->
                assertTrue(
                    pod(spec)
                        .getContainers()
                        .getFirst()
                        .getEnv()
                        .contains(new EnvVar("OPTIONAL_KELVIN_DISK_SIZE", size, null)),
                    spec));
  }

  @Test
  void podsPassTheRestrictedSecurityStandard() {
    var pod = pod("{}");
    var container = pod.getContainers().getFirst().getSecurityContext();
    assertTrue(pod.getSecurityContext().getRunAsNonRoot());
    assertTrue(pod.getSecurityContext().getRunAsUser() > 0);
    assertEquals("RuntimeDefault", pod.getSecurityContext().getSeccompProfile().getType());
    assertFalse(container.getAllowPrivilegeEscalation());
    assertTrue(container.getReadOnlyRootFilesystem());
    assertEquals(List.of("ALL"), container.getCapabilities().getDrop());
    assertFalse(pod.getAutomountServiceAccountToken());
    assertTrue(
        pod.getVolumes().stream()
            .anyMatch(v -> v.getName().equals("tmp") && v.getEmptyDir() != null));
  }

  @Test
  void livenessIsTheProcessAloneAndReadinessTheMembership() {
    var container = pod("{}").getContainers().getFirst();
    assertEquals("/livez", path(container.getLivenessProbe()));
    assertEquals("/livez", path(container.getStartupProbe()));
    assertEquals("/readyz", path(container.getReadinessProbe()));
    assertEquals(60L, pod("{}").getTerminationGracePeriodSeconds());
  }

  private static String path(Probe probe) {
    assertEquals("http", probe.getHttpGet().getPort().getStrVal());
    return probe.getHttpGet().getPath();
  }

  @Test
  void dataAreOnAClaimOfTheDecidedSize() {
    var claim =
        set("{storage: {size: 20Gi, storageClassName: fast}}")
            .getSpec()
            .getVolumeClaimTemplates()
            .getFirst();
    assertEquals("data", claim.getMetadata().getName());
    assertEquals("fast", claim.getSpec().getStorageClassName());
    assertEquals("10Gi", claim.getSpec().getResources().getRequests().get("storage").toString());
  }

  @Test
  void ephemeralDataAreInTheNodesMemoryOrOnItsDisk() {
    var memory = set("{storage: {ephemeral: Memory, size: 1Gi}}").getSpec();
    assertTrue(memory.getVolumeClaimTemplates().isEmpty());
    var volume = memory.getTemplate().getSpec().getVolumes().get(1);
    assertEquals("data", volume.getName());
    assertEquals("Memory", volume.getEmptyDir().getMedium());
    assertEquals("1Gi", volume.getEmptyDir().getSizeLimit().toString());
    var disk = pod("{storage: {ephemeral: Disk}}").getVolumes().get(1);
    assertNull(disk.getEmptyDir().getMedium());
  }

  @Test
  void settingsAreVariablesOfTheNodeAndWinOverPeoplesOwn() {
    var environment =
        environment(
            "{node: {maxTxnOps: 256, electionTimeout: 2s, logJson: true}, pod: {env: [{name: KELVIN_MAX_TXN_OPS, value: \"1\"}, {name: ZONE, value: a}]}}");
    assertEquals(
        Map.of(
            "KELVIN_MAX_TXN_OPS", "256",
            "KELVIN_ELECTION_TIMEOUT", "2s",
            "KELVIN_LOG_JSON", "true",
            "ZONE", "a"),
        environment);
  }

  @Test
  void podsGetWhatPeopleAskForButKeepTheOperatorsLabels() {
    var spec =
        "{pod: {labels: {team: a, app.kubernetes.io/name: other}, annotations: {note: b}, priorityClassName: high, serviceAccountName: mine, imagePullSecrets: [{name: s}], tolerations: [{key: k, operator: Exists}], terminationGracePeriodSeconds: 30}}";
    var template = set(spec).getSpec().getTemplate();
    assertEquals("a", template.getMetadata().getLabels().get("team"));
    assertEquals("kelvin", template.getMetadata().getLabels().get("app.kubernetes.io/name"));
    assertEquals("b", template.getMetadata().getAnnotations().get("note"));
    assertEquals("high", template.getSpec().getPriorityClassName());
    assertEquals("mine", template.getSpec().getServiceAccountName());
    assertEquals("s", template.getSpec().getImagePullSecrets().getFirst().getName());
    assertEquals("k", template.getSpec().getTolerations().getFirst().getKey());
    assertEquals(30L, template.getSpec().getTerminationGracePeriodSeconds());
    assertTrue(
        build(cluster(spec), SHAPE).stream().noneMatch(c -> c.getKind().equals("ServiceAccount")));
  }

  @Test
  void podsAreKeptApartUnlessPeopleSayOtherwise() {
    assertEquals(
        1,
        pod("{}")
            .getAffinity()
            .getPodAntiAffinity()
            .getPreferredDuringSchedulingIgnoredDuringExecution()
            .size());
    assertNull(pod("{pod: {affinity: {}}}").getAffinity().getPodAntiAffinity());
    var pool =
        "{requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: Exists}]}]}}";
    var affinity = pod("{pod: {affinity: {nodeAffinity: %s}}}".formatted(pool)).getAffinity();
    assertEquals(
        "pool",
        affinity
            .getNodeAffinity()
            .getRequiredDuringSchedulingIgnoredDuringExecution()
            .getNodeSelectorTerms()
            .getFirst()
            .getMatchExpressions()
            .getFirst()
            .getKey());
    assertEquals(pod("{}").getAffinity().getPodAntiAffinity(), affinity.getPodAntiAffinity());
  }

  @Test
  void podsSpreadOverZonesUnlessPeopleSayOtherwise() {
    var spread = pod("{}").getTopologySpreadConstraints().getFirst();
    assertEquals("topology.kubernetes.io/zone", spread.getTopologyKey());
    assertEquals("ScheduleAnyway", spread.getWhenUnsatisfiable());
    assertEquals(
        "demo", spread.getLabelSelector().getMatchLabels().get("app.kubernetes.io/instance"));
    assertTrue(
        pod("{pod: {topologySpreadConstraints: []}}").getTopologySpreadConstraints().isEmpty());
  }

  @Test
  void podsCanHaveMoreVolumesAndContainers() {
    var pod =
        pod(
            """
            {pod: {
              nodeSelector: {disk: ssd},
              volumes: [{name: certificates, secret: {secretName: ca}}],
              volumeMounts: [{name: certificates, mountPath: /certificates}],
              initContainers: [{name: wait, image: "busybox:1"}],
              containers: [{name: backup, image: "backup:1", volumeMounts: [{name: data, mountPath: /data}]}]}}""");
    assertEquals(Map.of("disk", "ssd"), pod.getNodeSelector());
    assertEquals("ca", pod.getVolumes().getLast().getSecret().getSecretName());
    assertEquals("wait", pod.getInitContainers().getFirst().getName());
    assertEquals(
        List.of("kelvin", "backup"), pod.getContainers().stream().map(Container::getName).toList());
    assertEquals(
        List.of(
            "/var/lib/kelvin",
            "/tmp",
            "/etc/kelvin-disk-size",
            "/etc/kelvin-metrics-token",
            "/etc/kelvin-peer-token",
            "/certificates"),
        pod.getContainers().getFirst().getVolumeMounts().stream()
            .map(VolumeMount::getMountPath)
            .toList());
  }

  @Test
  void userAndGroupsCanBeLeftToThePlatform() {
    var pod = pod("{pod: {securityContext: {runAsNonRoot: true}}}");
    assertEquals(
        new PodSecurityContextBuilder().withRunAsNonRoot(true).build(), pod.getSecurityContext());
    assertTrue(pod.getContainers().getFirst().getSecurityContext().getReadOnlyRootFilesystem());
    var writable =
        pod("{pod: {containerSecurityContext: {readOnlyRootFilesystem: false}}}")
            .getContainers()
            .getFirst();
    assertEquals(
        new SecurityContextBuilder().withReadOnlyRootFilesystem(false).build(),
        writable.getSecurityContext());
  }

  /** And what a node says last is what its pod says of it. */
  @Test
  void aPodAnswersUntilNoServiceLeadsToItAndHasTimeToStop() {
    assertEquals(List.of("sleep", "5"), beforeStop("{}"));
    assertEquals(List.of("sleep", "2"), beforeStop("{pod: {terminationGracePeriodSeconds: 10}}"));
    assertEquals(
        "FallbackToLogsOnError",
        pod("{}").getContainers().getFirst().getTerminationMessagePolicy());
  }

  private static List<String> beforeStop(String spec) {
    return pod(spec).getContainers().getFirst().getLifecycle().getPreStop().getExec().getCommand();
  }

  private static PodSpec secured(Mode mode) {
    var cluster = cluster("{tls: {}}");
    var shape = new Shape(3, 1, false, mode);
    var template =
        CHILDREN.statefulSet(cluster, CHILDREN.image(cluster), shape).getSpec().getTemplate();
    assertEquals(mode, PodTls.of(new PodBuilder().withMetadata(template.getMetadata()).build()));
    return template.getSpec();
  }

  @Test
  void nodesWithTlsHaveACertificateAndLetOnlyNodesChangeTheCluster() {
    var pod = secured(Mode.REQUIRED);
    assertEquals("demo-node-tls", pod.getVolumes().getLast().getSecret().getSecretName());
    var container = pod.getContainers().getFirst();
    assertEquals("/etc/kelvin-tls", container.getVolumeMounts().getLast().getMountPath());
    var variables = container.getEnv().stream().map(EnvVar::getName).toList();
    assertTrue(
        variables.containsAll(
            List.of("KELVIN_CERT_FILE", "KELVIN_PEER_TRUSTED_CA_FILE", "KELVIN_CACERT")),
        variables::toString);
    assertTrue(variables.contains("KELVIN_PEER_CERT_ALLOWED_HOSTNAME"), variables::toString);
    assertFalse(variables.contains("KELVIN_TLS_OPTIONAL"), variables::toString);
    assertTrue(container.getArgs().getLast().startsWith("--advertise-peer=https://"));
  }

  /** A node refuses addresses without TLS if it takes nothing else. */
  @Test
  void nodesThatTakeBothAnnounceAnAddressThatAllClientsCanUse() {
    var container = secured(Mode.OPTIONAL).getContainers().getFirst();
    assertTrue(container.getArgs().getLast().startsWith("--advertise-peer=http://"));
    assertTrue(
        container.getEnv().stream().anyMatch(e -> e.getName().equals("KELVIN_TLS_OPTIONAL")));
  }

  @Test
  void aSnapshotIsMountedReadOnlyAndOnlyForTheRestore() {
    var spec = "{replicas: 1, bootstrap: {fromSnapshot: {claimName: backups, path: monday.db}}}";
    var shown =
        build(cluster(spec), new Shape(1, 1, true, Mode.OFF)).stream()
            .flatMap(o -> o instanceof StatefulSet s ? Stream.of(s) : Stream.empty())
            .findFirst()
            .orElseThrow();
    var pod = shown.getSpec().getTemplate().getSpec();
    var volume = pod.getVolumes().getLast();
    assertEquals("snapshot", volume.getName());
    assertEquals("backups", volume.getPersistentVolumeClaim().getClaimName());
    var mount = pod.getContainers().getFirst().getVolumeMounts().getLast();
    assertEquals("/var/lib/kelvin-snapshot", mount.getMountPath());
    assertEquals(true, mount.getReadOnly());
    assertEquals(digest("{}"), digest(spec));
    assertNotEquals(
        digest("{}"), CHILDREN.digest(cluster(spec), CHILDREN.image(cluster(spec)), true));
    assertEquals(
        CHILDREN.digest(cluster(spec), CHILDREN.image(cluster(spec)), true),
        shown.getMetadata().getAnnotations().get("kelvin.dev/children"));
    assertTrue(
        set(spec).getSpec().getTemplate().getSpec().getVolumes().stream()
            .noneMatch(v -> v.getName().equals("snapshot")));
  }

  @Test
  void prefixesOfTheRequestLogReachTheNodeAsTheyAre() {
    var variables =
        pod("{node: {requestLog: {slow: 1s, writes: ['/a,b', '$(HOME) ü'], reads: ['*']}}}")
            .getContainers()
            .getFirst()
            .getEnv()
            .stream()
            .filter(variable -> variable.getName().contains("REQUEST_LOG"))
            .map(variable -> variable.getName() + "=" + variable.getValue())
            .toList();
    assertEquals(
        List.of(
            "KELVIN_REQUEST_LOG_READS=*",
            "KELVIN_REQUEST_LOG_SLOW=1s",
            "KELVIN_REQUEST_LOG_WRITES=/a\\x2cb,\\x24(HOME)\\x20\\xc3\\xbc"),
        variables);
  }
}
