package dev.kelvin.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Slip;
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
    var cluster = Serialization.unmarshal("spec: " + spec, KvCluster.class);
    assertEquals(
        reasons,
        Slips.of(Effective.of(cluster)).stream()
            .map(Slip::reason)
            .collect(Collectors.joining(",")));
  }
}
