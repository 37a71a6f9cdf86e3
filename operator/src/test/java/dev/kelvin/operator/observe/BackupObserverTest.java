package dev.kelvin.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.operator.children.TaskBuilder;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Backups;
import dev.kelvin.operator.facts.Backups.Leftover;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupObserverTest {
  private static Backups look(String fromBackup, Pod... pods) throws InterruptedException {
    var cluster =
        Serialization.unmarshal(
            "---\n{apiVersion: kelvin.dev/v1alpha1, kind: KvCluster, metadata: {name: demo, generation: 1}, spec: {backup: {target: {claimName: own}}, bootstrap: {fromBackup: %s}}}"
                .formatted(fromBackup),
            KvCluster.class);
    var builder = new TaskBuilder(cluster, "kelvin", false, _ -> Optional.empty());
    return new BackupObserver().look(builder, Optional.empty(), List.of(pods), Instant.EPOCH);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 | {"reason": "NoBackup", "message": "none"} | true | false
          0 | {"revision": 9, "time": "Tuesday"} | false | true
          0 | cut off | false | false
          1 | {"reason": "NoBackup", "message": "none"} | false | false
          1 | {"reason": "TargetUnreachable", "message": "away"} | false | false
          """)
  void onlyASuccessfulRestoreCanSayThatThereIsNoBackup(
      int exitCode, String result, boolean none, boolean restored) throws InterruptedException {
    var pod =
        Serialization.unmarshal(
            "---\n{apiVersion: v1, kind: Pod, metadata: {uid: p}, status: {initContainerStatuses: [{name: kelvin-restore, state: {terminated: {exitCode: %d, message: '%s'}}}]}}"
                .formatted(exitCode, result),
            Pod.class);
    var backups = look("{optional: true}", pod);
    assertEquals(none, backups.podsWithoutBackup().contains("p"));
    assertEquals(restored, backups.restored().isPresent());
    assertEquals(exitCode != 0, backups.restoreFailure().isPresent());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {} | PROVISION
          {optional: true, target: {claimName: other}} | HARMLESS
          {target: {claimName: other}} | NOT_RESTORED
          {optional: true, at: '5'} | NOT_RESTORED
          """)
  void aRestoreThatHasNotHappenedCanBeAProvision(String fromBackup, Leftover expected)
      throws InterruptedException {
    assertEquals(expected, look(fromBackup).leftover());
  }
}
