package dev.kelvin.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.operator.children.Access;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.Tls.ClientCertificates;
import dev.kelvin.operator.facts.Slip;
import dev.kelvin.operator.facts.Tls.Mode;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlipsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {storage: {size: 10M}} | StorageTooSmall
          {bootstrap: {}} | EmptyBootstrap
          {bootstrap: {}, backup: {target: {claimName: b}}} | ''
          {resources: {requests: {memory: 512m}}} | MemoryRequestTooSmall
          {taskResources: {requests: {memory: 512}}} | MemoryRequestTooSmall
          {resources: {requests: {memory: 0, cpu: 100m}}, storage: {size: 128Mi}} | ''
          {bootstrap: {fromBackup: {}}, resources: {requests: {memory: 512Mi}}} | ''
          """)
  void aSlipIsNamed(String spec, String reasons) {
    assertEquals(reasons, reasons(Access.OF_NEW_CLUSTER, spec));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          OFF      | false | {}                                              | OpenByOmission
          OFF      | false | {auth: {enabled: false}}                        | OpenByOmission
          OFF      | false | {tls: {optional: true}}                         | OpenByOmission
          OFF      | false | {tls: {enabled: false}, auth: {enabled: false}} | ''
          OFF      | false | {tls: {optional: true}, auth: {enabled: false}} | ''
          OFF      | true  | {}                                              | ''
          REQUIRED | false | {}                                              | ''
          OPTIONAL | true  | {tls: {}}                                       | OpenByOmission
          OPTIONAL | true  | {tls: {optional: true}}                         | ''
          """)
  void aClusterThatIsOpenHasToSaySo(Mode tls, boolean auth, String spec, String reasons) {
    assertEquals(reasons, reasons(Access.of(tls, ClientCertificates.User, auth, true), spec));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {auth: {users: [{name: web, roles: [r]}]}}                          | {auth: {}} | spec.auth.users is missing, and the cluster still admits the users web: write the list again to keep that, or set spec.auth.users to [] to revoke it
          {auth: {roles: [{name: r, permissions: [{access: read, key: k}]}]}} | {}         | spec.auth.roles is missing, and the cluster still has the roles r: write the list again to keep that, or set spec.auth.roles to [] to revoke it
          {tenantNamespaces: [{name: a, prefix: /a}, {name: b, prefix: /b}]}  | {}         | spec.tenantNamespaces is missing, and the cluster still admits the KvTenants of the namespaces a, b: write the list again to keep that, or set spec.tenantNamespaces to [] to revoke it
          {network: {from: []}}                                               | {}         | spec.network.from is missing, and the cluster still takes connections from everywhere: write the list again to keep that, or set spec.network.from to [{podSelector: {}}] to revoke it
          {network: {from: [{namespaceSelector: {}}]}}                        | {}         | spec.network.from is missing, and the cluster still takes connections from outside its namespace, as status.access shows: write the list again to keep that, or set spec.network.from to [{podSelector: {}}] to revoke it
          """)
  void whatTheSpecLacksAndAdmitsClientsIsNamed(String before, String spec, String message) {
    assertEquals(List.of(new Slip("AccessByOmission", message)), slips(after(before), spec));
    assertEquals(List.of(), slips(after(before), before));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {tls: {}, auth: {}}                                           | {}
          {auth: {users: [], roles: []}, tenantNamespaces: []}          | {}
          {auth: {users: [{name: app, roles: [kelvin-app]}]}}           | {}
          {auth: {users: [{name: app, roles: []}], roles: [{name: r}]}} | {}
          {auth: {roles: [{name: kelvin-app, permissions: [{access: read, key: k}]}]}} | {}
          {auth: {users: [{name: web, roles: [r]}]}}                    | {auth: {users: []}}
          {auth: {users: [{name: web, roles: [r]}]}}                    | {auth: {enabled: false}}
          {network: {from: [{podSelector: {matchLabels: {app: web}}}]}} | {}
          """)
  void whatTheSpecLacksAndAdmitsNobodyElseIsNoRisk(String before, String spec) {
    assertEquals(List.of(), slips(after(before), spec));
  }

  @Test
  void optionalTlsThatTheSpecLacksIsNamed() {
    assertEquals(
        List.of(
            new Slip(
                "OpenByOmission",
                "spec.tls.optional is missing, and the cluster still takes connections without TLS: set it to true to keep that, or to false when all applications use TLS")),
        slips(after("{tls: {optional: true}}"), "{tls: {}}"));
  }

  private static Access after(String spec) {
    return Access.OF_NEW_CLUSTER.with(cluster(Access.OF_NEW_CLUSTER, spec).getSpec());
  }

  private static KvCluster cluster(Access recorded, String spec) {
    return Serialization.unmarshal(
        "metadata: {name: demo}\nspec: %s\nstatus: {access: '%s'}".formatted(spec, recorded.text()),
        KvCluster.class);
  }

  private static List<Slip> slips(Access recorded, String spec) {
    return Slips.of(cluster(recorded, spec), AuthReading.NONE);
  }

  private static String reasons(Access recorded, String spec) {
    return slips(recorded, spec).stream().map(Slip::reason).collect(Collectors.joining(","));
  }
}
