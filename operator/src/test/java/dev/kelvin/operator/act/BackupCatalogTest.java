package dev.kelvin.operator.act;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.operator.FakeApiServer;
import dev.kelvin.operator.crd.BackupTarget;
import dev.kelvin.operator.crd.KvBackup;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.WriterStatus.Snapshot;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackupCatalogTest {
  private static final BackupTarget TARGET =
      new BackupTarget("s3://b", null, null, null, null, null, null);

  private static Snapshot snapshot(String timeline, int day) {
    return new Snapshot(
        timeline + "/" + day, timeline, day, "2027-01-0%dT00:00:00Z".formatted(day), 100);
  }

  private static ObjectMeta meta(String name) {
    return new ObjectMetaBuilder()
        .withName(name)
        .withNamespace("shop")
        .withResourceVersion("1")
        .build();
  }

  private static KvBackup backup(String name, Snapshot snapshot) {
    var backup = new KvBackup();
    backup.setMetadata(meta(name));
    backup.setStatus(KvBackup.Status.completed(TARGET, snapshot));
    return backup;
  }

  @Test
  void onlyWhatTheRetentionHasDeletedExpires() throws IOException {
    var cluster = new KvCluster();
    cluster.setMetadata(meta("demo"));
    var scheduled = backup("scheduled", snapshot("a", 2));
    scheduled.getMetadata().setLabels(Map.of("kelvin.dev/found", "true"));
    try (var api = new FakeApiServer()) {
      new BackupCatalog(api.client(), cluster, TARGET)
          .show(
              List.of(snapshot("a", 3)),
              List.of(
                  backup("old", snapshot("a", 1)),
                  scheduled,
                  backup("kept", snapshot("a", 3)),
                  backup("not-listed-yet", snapshot("a", 4)),
                  backup("before-a-restore", snapshot("b", 1))));
      assertEquals(
          List.of("PUT old/status", "DELETE scheduled"),
          api.writes.stream()
              .map(write -> write.toString().replaceAll("/.*/kvbackups/", ""))
              .toList());
      assertEquals("Expired", api.writes.getFirst().body().at("/status/phase").asText());
    }
  }
}
