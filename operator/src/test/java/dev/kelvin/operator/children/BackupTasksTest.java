package dev.kelvin.operator.children;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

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

  @Test
  void aProvidedCertificateNeedsOnlyTheNamesOfThePods() {
    assertTrue(
        arguments("{replicas: 1, tls: {secretName: own}, backup: {target: {claimName: b}}}")
            .contains("--endpoints=https://demo-0.demo-peers.shop.svc:2379"));
  }

  @Test
  void backupsChangeNoPodOfAFoundedCluster() {
    assertEquals(
        Built.set("{}"),
        Built.set("{backup: {target: {claimName: b}}, bootstrap: {fromBackup: {}}}"));
  }
}
