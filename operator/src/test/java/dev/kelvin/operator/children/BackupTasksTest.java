package dev.kelvin.operator.children;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.crd.FromBackup;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupTasksTest {
  private static TaskObject writer(String spec) {
    var cluster = Built.cluster(spec);
    var secret = new SecretBuilder().withNewMetadata().withUid("1").endMetadata().build();
    return BackupTasks.writer(
        new TaskBuilder(cluster, "kelvin", true, _ -> Optional.of(secret)),
        cluster.getSpec().backup());
  }

  private static List<String> arguments(String spec) {
    return ((Deployment) writer(spec).object())
        .getSpec()
        .getTemplate()
        .getSpec()
        .getContainers()
        .getFirst()
        .getArgs();
  }

  @Test
  void textOfTheSpecCannotNameAVariable() {
    assertEquals(
        "s3://b/$$(KELVIN_PASSWORD)",
        arguments("{backup: {target: {url: 's3://b/$(KELVIN_PASSWORD)'}}}").get(2));
  }

  @Test
  void aSecretWithOtherKeysIsNamed() {
    assertEquals(
        Optional.of("Secret bucket has no AWS_ACCESS_KEY_ID"),
        writer("{backup: {target: {url: 's3://b', secretName: bucket}}}").missing());
  }

  @ParameterizedTest
  @CsvSource({
    "schedule, 0 0 3 * * *, false",
    "schedule, 61 * * * *, false",
    "schedule, 0 0 30 2 *, false",
    "schedule, never, false",
    "schedule, @yearly, false",
    "schedule, 0 0 29 2 *, true",
    "schedule, @weekly, true",
    "testSchedule, daily, false",
    "testSchedule, never, true",
    "timeZone, Europe/Berln, false",
    "timeZone, UTC+1, true"
  })
  void aWriterThatCouldNotStartIsHeldBack(String field, String value, boolean valid) {
    var mistake =
        writer("{backup: {target: {claimName: b}, %s: '%s'}}".formatted(field, value)).missing();
    assertEquals(valid, mistake.isEmpty());
    mistake.ifPresent(text -> assertTrue(text.startsWith("spec.backup." + field), text));
  }

  @Test
  void aProvidedCertificateNeedsOnlyTheNamesOfThePods() {
    assertTrue(
        arguments("{replicas: 1, tls: {secretName: own}, backup: {target: {claimName: b}}}")
            .contains("--endpoints=https://demo-0.demo-peers.shop.svc:2379"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {optional: true} | true
          {optional: false} | false
          {} | false
          {optional: true, at: '5'} | false
          {optional: true, timeline: 00000000000000a1} | false
          """)
  void onlyTheNewestStateCanBeOptional(String fromBackup, boolean optional) {
    var cluster =
        Built.cluster(
            "{backup: {target: {claimName: b}}, bootstrap: {fromBackup: %s}}"
                .formatted(fromBackup));
    var effective = Effective.of(cluster);
    var restore = BackupTasks.restore(effective, effective.fromBackup().orElseThrow());
    assertEquals(
        optional, restore.container("c", "i", effective).getArgs().contains("--optional=true"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas: 3 | true
          bootstrap: {} | true
          standby: true | false
          bootstrap: {fromSnapshot: {claimName: s, path: p}} | false
          bootstrap: {fromEtcd: {endpoints: ['http://etcd:2379']}} | false
          """)
  void withoutAnotherOriginAClusterComesBackWithItsBackups(String field, boolean restores) {
    var effective =
        Effective.of(Built.cluster("{backup: {target: {claimName: b}}, %s}".formatted(field)));
    assertEquals(restores, effective.restoresOwnBackups());
    assertEquals(restores, effective.fromBackup().filter(FromBackup::mayStartEmpty).isPresent());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {at: '5'} | true
          {timeline: 00000000000000a1, target: {claimName: b}} | true
          {at: '5', target: {claimName: other}} | false
          {} | false
          """)
  void aClusterGoesBackInItsOwnBackupsOnlyOnce(String fromBackup, boolean once) {
    var effective =
        Effective.of(
            Built.cluster(
                "{backup: {target: {claimName: b}}, bootstrap: {fromBackup: %s}}"
                    .formatted(fromBackup)));
    var arguments =
        BackupTasks.restore(effective, effective.fromBackup().orElseThrow())
            .container("c", "i", effective)
            .getArgs();
    assertEquals(once, arguments.contains("--once=true"));
    assertTrue(arguments.contains("--overwrite=true"));
  }

  @Test
  void theTargetKeepsWhatTheSpecDoesNotName() {
    var arguments = arguments("{backup: {target: {claimName: b}}}");
    assertTrue(arguments.stream().noneMatch(one -> one.matches("--(retention|recipient).*")));
    assertTrue(
        arguments("{backup: {target: {claimName: b}, recipients: [none]}}")
            .contains("--recipient=none"));
  }

  @Test
  void backupsChangeNoPodOfAFoundedCluster() {
    assertEquals(
        Built.set("{}"),
        Built.set("{backup: {target: {claimName: b}}, bootstrap: {fromBackup: {}}}"));
    assertEquals(Built.set("{}"), Built.set("{backup: {target: {claimName: b}}}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                                                             | 5 5
          {key: other, operator: Exists}                                                 | null 5 5
          {key: node.kubernetes.io/unreachable, operator: Exists, tolerationSeconds: 99} | 99 5
          {operator: Exists}                                                             | null
          """)
  void theWriterLeavesAFailedNodeSoonUnlessTheSpecSaysOtherwise(String own, String seconds) {
    var writer =
        writer("{backup: {target: {claimName: b}}, pod: {tolerations: [%s]}}".formatted(own));
    assertEquals(
        seconds,
        ((Deployment) writer.object())
            .getSpec().getTemplate().getSpec().getTolerations().stream()
                .map(toleration -> String.valueOf(toleration.getTolerationSeconds()))
                .collect(Collectors.joining(" ")));
  }
}
