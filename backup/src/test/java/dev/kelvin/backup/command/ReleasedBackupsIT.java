package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.util.JsonFormat;
import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two targets that the release 4eead354 has written, one of them encrypted, and the keys that its
 * cluster had at two times.
 */
@Tag("beside-others")
class ReleasedBackupsIT {
  @TempDir static Path dir;

  @BeforeAll
  static void unpack() throws IOException {
    try (var data =
        new ZipInputStream(ReleasedBackupsIT.class.getResourceAsStream("/released/4eead354.zip"))) {
      for (var entry = data.getNextEntry(); entry != null; entry = data.getNextEntry()) {
        var file = dir.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(data, file);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "plain, first, root app reader",
    "plain, second, root app reader certificate",
    "encrypted, first, root app reader",
    "encrypted, second, root app reader certificate"
  })
  void aTimeBringsBackItsKeysLeasesAndUsers(String target, String moment, String users)
      throws IOException {
    var facts = facts().getAsJsonObject(moment);
    var state = backup(target).restore(identity(), "--at=" + facts.get("time").getAsString());

    var then = RangeResponse.newBuilder();
    JsonFormat.parser().merge(Files.readString(dir.resolve(moment + ".json")), then);
    assertEquals(facts.get("revision").getAsLong(), state.revision());
    assertEquals(then.getKvsList(), state.keys());
    var leases = state.keys().stream().map(KeyValue::getLease).filter(id -> id != 0).toList();
    assertTrue(
        state.leaseTtlSeconds().keySet().containsAll(leases), state.leaseTtlSeconds()::toString);
    assertEquals(Set.of(users.split(" ")), state.users());
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "encrypted"})
  void aTargetIsGoodUpToItsLastRevision(String target) throws IOException {
    var backup = backup(target);
    backup.ok("verify", identity());
    assertEquals(facts().get("lastRevision").getAsLong(), backup.restore(identity()).revision());
  }

  @Test
  void anOptionalRestoreSucceedsWithoutAFileOnlyIfThereIsNoBackup() throws IOException {
    backup("encrypted").restoreFails("WrongIdentity", "--identity", "--optional");
    var other = backup("other");
    other.restoreFails("BucketMissing", "no directory", "--optional");
    Files.createDirectory(dir.resolve("other"));
    var result = other.ok("restore", "--optional", "--output=" + other.restoredFile());
    assertEquals("NoBackup", result.get("reason").getAsString());
    assertFalse(Files.exists(other.restoredFile()));
    var timeline = Files.createDirectory(dir.resolve("other/00000000000000a1"));
    Files.createFile(timeline.resolve("of-a-later-release"));
    other.restoreFails("NoBackup", "no backup", "--optional");
  }

  private static Backup backup(String target) {
    return new Backup(
        dir, List.of("file://" + dir.resolve(target)), "127.0.0.1:" + FreePorts.take());
  }

  private static String identity() {
    return "--identity=" + dir.resolve("throw-away.key");
  }

  private static JsonObject facts() throws IOException {
    return JsonParser.parseString(Files.readString(dir.resolve("facts.json"))).getAsJsonObject();
  }
}
