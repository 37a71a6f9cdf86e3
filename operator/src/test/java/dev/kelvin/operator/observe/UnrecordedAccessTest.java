package dev.kelvin.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.operator.FakeApiServer;
import dev.kelvin.operator.children.Access;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.Tls.ClientCertificates;
import dev.kelvin.operator.facts.Tls.Mode;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class UnrecordedAccessTest {
  private static final String LABELS =
      "labels: {app.kubernetes.io/name: kelvin, app.kubernetes.io/instance: demo, app.kubernetes.io/managed-by: kelvin-operator}";
  private static final String FOUNDED = "kelvin.dev/founding: 07/08";
  private static final Access OPEN = Access.of(Mode.OFF, ClientCertificates.Optional, false, true);
  private static final String MARKED_OPEN = "kelvin.dev/access: '%s'".formatted(OPEN.mark());

  private final FakeApiServer api;

  UnrecordedAccessTest() throws IOException {
    api = new FakeApiServer();
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private Access found(String status) {
    return UnrecordedAccess.of(
        Serialization.unmarshal(
            "metadata: {name: demo, namespace: shop, uid: u-1}\nstatus: " + status,
            KvCluster.class),
        api.client());
  }

  private void statefulSet(String annotations, String tls, String env) {
    api.put(
        "/apis/apps/v1/namespaces/shop/statefulsets/demo",
        """
        metadata: {name: demo, %s, annotations: {%s}}
        spec: {template: {metadata: {annotations: {%s}}, spec: {containers: [{name: kelvin, env: [%s]}]}}}
        """
            .formatted(LABELS, annotations, tls, env));
  }

  private void claim(String annotations, String more) {
    api.put(
        "/api/v1/namespaces/shop/persistentvolumeclaims",
        "items: [{metadata: {name: data-demo-0, %s, annotations: {%s}, %s}}]"
            .formatted(LABELS, annotations, more));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {name: KELVIN_TRUSTED_CA_FILE}                                                 | User
          {name: KELVIN_TRUSTED_CA_FILE}, {name: KELVIN_CLIENT_CERT_AUTH, value: "false"} | Required
          {name: KELVIN_CERT_FILE}                                                       | None
          """)
  void aClosedClusterOfAnEarlierReleaseKeepsItsDemandsAndGetsNoUser(
      String env, ClientCertificates clients) {
    statefulSet("", "kelvin.dev/tls: REQUIRED", env);
    assertEquals(Access.of(Mode.REQUIRED, clients, true, false), found("{auth: {}}"));
  }

  @Test
  void anOpenOneStaysOpenAlsoWithoutItsStatefulSet() {
    claim(FOUNDED, "");
    api.put(
        "/api/v1/namespaces/shop/pods",
        "items: [{metadata: {name: demo-0, %s}, spec: {}}]".formatted(LABELS));
    assertEquals(OPEN, found("{}"));
    statefulSet("", "", "");
    assertEquals(OPEN, found("{}"));
  }

  @Test
  void marksOutlastTheStatusAndTheKvCluster() {
    claim(FOUNDED + ", " + MARKED_OPEN, "");
    assertEquals(OPEN, found("{}"));
    statefulSet("kelvin.dev/access: '%s'".formatted(Access.OF_NEW_CLUSTER.mark()), "", "");
    assertEquals(Access.OF_NEW_CLUSTER, found("{}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"deletionTimestamp: '2026-01-01T00:00:00Z'", "ownerReferences: [{uid: u-0}]"})
  void aVolumeThatGoesWithItsClusterDoesNotOpenTheNextOne(String going) {
    claim(FOUNDED + ", " + MARKED_OPEN, going);
    assertEquals(Access.OF_NEW_CLUSTER, found("{}"));
  }

  @Test
  void volumesWithoutAMarkGetTheStricterDefault() {
    claim(FOUNDED, "");
    assertEquals(Access.of(Mode.REQUIRED, ClientCertificates.User, true, true), found("{}"));
  }
}
