package dev.kelvin.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.operator.children.Access;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.Tls.ClientCertificates;
import dev.kelvin.operator.facts.Slip;
import dev.kelvin.operator.facts.Tls.Mode;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.stream.Collectors;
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

  private static String reasons(Access recorded, String spec) {
    var cluster =
        Serialization.unmarshal(
            "metadata: {name: demo}\nspec: %s\nstatus: {access: '%s'}"
                .formatted(spec, recorded.text()),
            KvCluster.class);
    return Slips.of(cluster, AuthReading.NONE).stream()
        .map(Slip::reason)
        .collect(Collectors.joining(","));
  }
}
