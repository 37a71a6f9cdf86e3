package dev.kelvin.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.TextFormat;
import dev.kelvin.operator.FakeApiServer;
import dev.kelvin.operator.admin.AdminClient;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.children.Shape;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Slip;
import dev.kelvin.operator.facts.Tls.Mode;
import dev.kelvin.proto.care.StatusResponse;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class MemoryNeedsTest {
  private static final Children CHILDREN = new Children("kelvin", "1.2.3", "kelvin-system");
  private static final String NAMESPACE = "/api/v1/namespaces/shop/";
  private static final String SET = "/apis/apps/v1/namespaces/shop/statefulsets/demo";
  private static final String FOUNDED = "\nstatus: {founding: {clusterId: '07'}}";
  private static final String OUT_OF_HEAP =
      "{name: kelvin, restartCount: 2, lastState: {terminated: {message: 'Terminating due to java.lang.OutOfMemoryError: Java heap space'}}}";

  private final FakeApiServer api = new FakeApiServer();
  private final AdminClient admin = new AdminClient(Duration.ofSeconds(1), Duration.ofSeconds(1));

  MemoryNeedsTest() throws IOException {}

  @AfterEach
  void stop() {
    admin.close();
    api.close();
  }

  private KvCluster observed(String spec) throws InterruptedException {
    return look(spec).cluster();
  }

  private Observation look(String spec) throws InterruptedException {
    var cluster =
        Serialization.unmarshal(
            "metadata: {name: demo, namespace: shop, uid: u-1}\nspec: " + spec, KvCluster.class);
    return new Observer(api.client(), admin, Clock.systemUTC())
        .look(cluster, CHILDREN, new Memory());
  }

  private StatefulSet apply(KvCluster cluster) {
    var set = CHILDREN.statefulSet(cluster, "kelvin:1.2.3", new Shape(1, 1 << 30));
    api.put(SET, Serialization.asYaml(set));
    return set;
  }

  /** Returns the request and the limit of memory, in MiB. */
  private static String memory(StatefulSet set) {
    var resources = set.getSpec().getTemplate().getSpec().getContainers().getFirst().getResources();
    return resources == null
        ? "- -"
        : mebibytes(resources.getRequests()) + " " + mebibytes(resources.getLimits());
  }

  private static String mebibytes(Map<String, Quantity> quantities) {
    return Optional.ofNullable(quantities.get("memory"))
        .map(memory -> Long.toString(memory.getNumericalAmount().longValue() >> 20))
        .orElse("-");
  }

  private static String digest(StatefulSet set) {
    return set.getMetadata().getAnnotations().getOrDefault(Names.CHILDREN, "");
  }

  private static Pod pod(StatefulSet set) {
    var template = set.getSpec().getTemplate();
    return new PodBuilder()
        .withNewMetadataLike(template.getMetadata())
        .withName("demo-0")
        .withUid("p-0")
        .endMetadata()
        .withSpec(template.getSpec())
        .build();
  }

  private void crash(StatefulSet set, String container) {
    var pod =
        new PodBuilder(pod(set))
            .withNewStatus()
            .withContainerStatuses(
                Serialization.unmarshal("---\n" + container, ContainerStatus.class))
            .endStatus()
            .build();
    put(pod);
  }

  private void put(Pod pod) {
    api.put(NAMESPACE + "pods", Serialization.asYaml(Map.of("items", List.of(pod))));
  }

  private static String risk(KvCluster cluster) {
    return Slips.of(cluster, AuthReading.NONE).stream()
        .filter(slip -> slip.reason().equals("MemoryTooSmall"))
        .map(Slip::message)
        .findFirst()
        .orElse("");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {requests: {memory: 2Gi}, limits: {memory: 8Gi}} | {}                                   | 2048 8192
          {limits: {memory: 4Gi}}                          | {resources: {requests: {cpu: 1}}}    | 4096 4096
          {requests: {memory: 4Gi}}                        | {}                                   | 4096 -
          {limits: {memory: 512Mi}}                        | {}                                   | 512 1024
          {limits: {memory: 4Gi}}                          | {resources: {limits: {memory: 1Gi}}} | - 1024
          """)
  void onlyTheSpecLowersTheMemory(String before, String spec, String expected) throws Exception {
    apply(observed("{resources: %s}".formatted(before)));
    var set = apply(observed(spec));

    assertEquals(expected, memory(set));
    assertEquals(digest(set), digest(apply(observed(spec))), "the template stays");
  }

  @Test
  void aClusterWithTheDefaultsKeepsTheDigestOfEarlierReleases() throws Exception {
    var set = apply(observed("{}"));
    // As the API server writes it.
    api.put(SET, Serialization.asYaml(set).replace("1024Mi", "1Gi"));

    assertEquals("2-09fae696de43edd5", digest(apply(observed("{}"))));
  }

  @ParameterizedTest
  @CsvSource({
    "kelvin.dev/memory, 2048Mi/8192Mi, 2048 8192",
    "kelvin.dev/memory, 0Mi/unlimited, 512 -",
    "kelvin.dev/memory, much, - -",
    "kelvin.dev/other, of 0.6.0, - -"
  })
  void aClusterThatIsCreatedAgainHasTheMemoryOfItsVolumesOrNoLimit(
      String annotation, String value, String expected) throws Exception {
    api.put(
        NAMESPACE + "persistentvolumeclaims",
        "items: [{metadata: {name: data-demo-0, labels: %s, annotations: {%s: %s}}}]"
            .formatted(
                Serialization.asJson(new Names("demo", "shop").labels()), annotation, value));

    assertEquals(expected, memory(apply(observed("{}" + FOUNDED))));
  }

  @Test
  void theLimitOfAMemberThatCannotStartDoublesUpToTheLargestHeap() throws Exception {
    var set = apply(observed("{}"));
    for (var expected : List.of("1024 2048", "2048 4096", "4096 8192", "4096 8192")) {
      crash(set, OUT_OF_HEAP);
      apply(observed("{}"));
      set = apply(observed("{}"));
      assertEquals(expected, memory(set));
    }
    assertEquals(
        "demo-0 runs out of memory: set spec.resources.limits.memory to at least 16Gi, and JDK_JAVA_OPTIONS in spec.pod.env to -Xmx6144m",
        risk(observed("{}")));

    api.remove(NAMESPACE + "pods");
    assertEquals(digest(set), digest(apply(observed("{}"))));
    assertEquals("", risk(observed("{}")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          restartCount: 2              | OOMKilled | 1024 2048
          restartCount: 1              | OOMKilled | 512 1024
          restartCount: 2, ready: true | OOMKilled | 512 1024
          restartCount: 2              | Error     | 512 1024
          """)
  void onlyACrashLoopForLackOfMemoryCounts(String state, String reason, String expected)
      throws Exception {
    crash(
        apply(observed("{}")),
        "{name: kelvin, %s, lastState: {terminated: {reason: %s}}}".formatted(state, reason));

    assertEquals(expected, memory(apply(observed("{}"))));
  }

  @ParameterizedTest
  @CsvSource({
    "'{resources: {limits: {memory: 1Gi}}}', - 1024",
    "'{storage: {ephemeral: Disk}}', 512 1024"
  })
  void anExplicitLimitAndThatOfEphemeralMembersStay(String spec, String expected) throws Exception {
    crash(apply(observed(spec)), OUT_OF_HEAP);

    assertEquals(expected, memory(apply(observed(spec))));
    assertEquals(
        "demo-0 runs out of memory: set spec.resources.limits.memory to at least 2Gi",
        risk(observed(spec)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          paused: false                          | 1024 2048 | -Xmx1024m | Error, exit code 3: java.lang.OutOfMemoryError
          taskResources: {limits: {memory: 3Gi}} | 512 1024  | -Xmx1536m | the restore runs out of memory: raise spec.taskResources.limits.memory
          """)
  void aRestoreThatRunsOutOfMemoryGetsMoreUnlessTheSpecLimitsIt(
      String field, String expected, String heap, String failure) throws Exception {
    var spec = "{bootstrap: {fromBackup: {target: {claimName: b}}}, %s}".formatted(field);
    var pod =
        new PodBuilder(pod(apply(observed(spec))))
            .withStatus(
                Serialization.unmarshal(
                    "initContainerStatuses: [{name: kelvin-restore, state: {terminated: {reason: Error, exitCode: 3, message: java.lang.OutOfMemoryError}}}]",
                    PodStatus.class))
            .build();
    put(pod);
    var seen = look(spec);
    var set = CHILDREN.statefulSet(seen.cluster(), "kelvin", new Shape(1, 1 << 30, true, Mode.OFF));
    var restore = set.getSpec().getTemplate().getSpec().getInitContainers().getFirst();

    assertEquals(expected, memory(set));
    assertEquals(List.of(new EnvVar("KELVIN_JAVA_OPTS", heap, null)), restore.getEnv());
    assertEquals(Optional.of(failure), seen.tasks().facts().backups().restoreFailure());
  }

  /** Returns the cluster after its member has answered with a status. */
  private KvCluster told(String spec, String status) throws Exception {
    var cluster = observed(spec);
    var set = apply(cluster);
    var said = StatusResponse.newBuilder().setName("demo-0");
    TextFormat.merge(status, said);
    cluster.memory(
        MemoryNeeds.of(cluster, set, List.of(pod(set)), List.of(), Map.of("p-0", said.build())));
    return cluster;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          vitals {leases: 700000 pools {name: "leases" used_bytes: 224 limit_bytes: 166}}                         | 1024 2048
          vitals {leases: 525000 pools {name: "leases" used_bytes: 168 limit_bytes: 166}}                         | 512 1024
          vitals {leases: 525000 pools {name: "leases" used_bytes: 168 limit_bytes: 166}} standby {role: STANDBY} | 1024 2048
          vitals {leases: 500000 pools {name: "writes" used_bytes: 224 limit_bytes: 166}}                         | 512 1024
          restore_refusal: "a.db has 1000000 leases, and this node has room for 520000"                           | 1536 3072
          standby {progress {message: "the primary has 4400000 leases, and the standby has room for 520000"}}     | 4096 8192
          """)
  void theLimitRisesForLeasesThatCameFromAClusterWithMore(String status, String expected)
      throws Exception {
    var set = apply(told("{}", status));

    assertEquals(expected, memory(set));
    assertEquals(digest(set), digest(apply(told("{}", status))), "it rises once");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {}                                     | the next pods get a limit of 3072Mi
          {resources: {limits: {memory: 1Gi}}}   | set spec.resources.limits.memory to at least 3Gi
          {resources: {requests: {memory: 1Gi}}} | set spec.resources.limits.memory to at least 3Gi
          {resources: {limits: {memory: 2Gi}}, storage: {ephemeral: Memory, size: 1Gi}} | set spec.resources.limits.memory to at least 4Gi
          """)
  void theStatusSaysWhatRisesOrWhatToRaise(String spec, String remedy) throws Exception {
    var status = "restore_refusal: 'a.db has 1000000 leases, and this node has room for 520000'";

    assertEquals(
        "demo-0 lacks the memory for 1,000,000 leases: " + remedy, risk(told(spec, status)));
  }
}
