package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Poll;
import dev.kelvin.client.Client;
import dev.kelvin.client.Credentials;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.Method;
import dev.kelvin.client.StandbyMethods;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.proto.standby.PrimaryRecord;
import dev.kelvin.proto.standby.Promotion;
import dev.kelvin.proto.tenant.Tenant;
import dev.kelvin.store.SnapshotReplay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * For each release, two targets that it has written, one of them encrypted, and the keys that its
 * cluster had at two times. From 6941ef5d on, the authors and the tenants at the end come with
 * them.
 */
@Tag("beside-others")
class ReleasedBackupsIT {
  private static final String WITHOUT_TENANTS = "4eead354";
  private static final String WITH_STANDBY = "39d6f011";
  private static final String WITH_RECORD = "903562b5";

  @TempDir static Path dir;

  @BeforeAll
  static void unpack() throws IOException {
    for (var release : List.of(WITHOUT_TENANTS, "6941ef5d", WITH_STANDBY, WITH_RECORD)) {
      try (var data =
          new ZipInputStream(
              ReleasedBackupsIT.class.getResourceAsStream("/released/" + release + ".zip"))) {
        for (var entry = data.getNextEntry(); entry != null; entry = data.getNextEntry()) {
          var file = dir.resolve(release).resolve(entry.getName());
          Files.createDirectories(file.getParent());
          Files.copy(data, file);
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "4eead354, plain, first, root app reader",
    "4eead354, plain, second, root app reader certificate",
    "4eead354, encrypted, first, root app reader",
    "4eead354, encrypted, second, root app reader certificate",
    "6941ef5d, plain, first, root app reader certificate shop",
    "6941ef5d, plain, second, root app reader certificate shop",
    "6941ef5d, encrypted, first, root app reader certificate shop",
    "6941ef5d, encrypted, second, root app reader certificate shop",
    "39d6f011, plain, first, root app reader certificate shop",
    "39d6f011, plain, second, root app reader certificate shop",
    "39d6f011, encrypted, first, root app reader certificate shop",
    "39d6f011, encrypted, second, root app reader certificate shop",
    "903562b5, plain, first, root app reader certificate shop",
    "903562b5, plain, second, root app reader certificate shop",
    "903562b5, encrypted, first, root app reader certificate shop",
    "903562b5, encrypted, second, root app reader certificate shop"
  })
  void aTimeBringsBackItsKeysLeasesAndUsers(
      String release, String target, String moment, String users) throws IOException {
    var facts = json(release, "facts.json").getAsJsonObject(moment);
    var state =
        backup(release, target)
            .restore(identity(release), "--at=" + facts.get("time").getAsString());

    var then = RangeResponse.newBuilder();
    JsonFormat.parser().merge(text(release, moment + ".json"), then);
    assertEquals(facts.get("revision").getAsLong(), state.revision());
    assertEquals(then.getKvsList(), state.keys());
    var leases = state.keys().stream().map(KeyValue::getLease).filter(id -> id != 0).toList();
    assertTrue(
        state.leaseTtlSeconds().keySet().containsAll(leases), state.leaseTtlSeconds()::toString);
    assertEquals(Set.of(users.split(" ")), state.users());
  }

  @ParameterizedTest
  @CsvSource({
    "4eead354, plain",
    "4eead354, encrypted",
    "6941ef5d, plain",
    "6941ef5d, encrypted",
    "39d6f011, plain",
    "39d6f011, encrypted",
    "903562b5, plain",
    "903562b5, encrypted"
  })
  void aTargetIsGoodUpToItsLastRevision(String release, String target) throws IOException {
    var backup = backup(release, target);
    backup.ok("verify", identity(release));
    assertEquals(
        json(release, "facts.json").get("lastRevision").getAsLong(),
        backup.restore(identity(release)).revision());
  }

  @ParameterizedTest
  @CsvSource({
    "6941ef5d, plain",
    "6941ef5d, encrypted",
    "39d6f011, plain",
    "39d6f011, encrypted",
    "903562b5, plain",
    "903562b5, encrypted"
  })
  void aTargetKnowsWhoMadeEachChange(String release, String target) throws IOException {
    var history =
        backup(release, target).run("history", identity(release), "--prefix=shop/", "--json");
    assertEquals(text(release, "history.json"), history.out(), history.err());
  }

  @ParameterizedTest
  @CsvSource({
    "6941ef5d, plain",
    "6941ef5d, encrypted",
    "39d6f011, plain",
    "39d6f011, encrypted",
    "903562b5, plain",
    "903562b5, encrypted"
  })
  void aTenantComesBackWithItsLimitsAndItsUsage(String release, String target) throws IOException {
    var backup = backup(release, target);
    backup.restore(identity(release));
    var work = Files.createTempDirectory(dir, "store");
    try (var replay = SnapshotReplay.open(backup.restoredFile(), work)) {
      var store = replay.reader();
      var row = Iterables.getOnlyElement(store.tenants().all()).row();
      var then = json(release, "tenants.json").getAsJsonArray("tenants").get(0).getAsJsonObject();
      var tenant = Tenant.newBuilder();
      JsonFormat.parser().ignoringUnknownFields().merge(then.toString(), tenant);
      assertEquals(tenant.build(), row.getTenant());
      assertEquals(then.get("bytes").getAsLong(), row.getBytes());
      assertEquals(then.get("keys").getAsLong(), row.getKeys());
      assertEquals(then.get("leases").getAsInt(), store.leaseCount(tenant.getName()));
      assertEquals(row, store.tenants().ofUser(store.auth(), "shop").row());
    }
  }

  @Test
  void aStandbyGoesOnWithItsCopyAndCanBePromoted() throws IOException {
    try (var node = new NodeProcess(dir.resolve(WITH_STANDBY), "standby");
        var client = asRoot(node, "fifth-standby")) {
      node.start().awaitPeerPort();
      var login = "--user=root:fifth-standby";
      var standby = Backup.inDirectory(dir.resolve("home"), node.clientAddress());
      Backup.copy(dir.resolve(WITH_STANDBY).resolve("plain"), dir.resolve("home/target"));
      var follower =
          CompletableFuture.supplyAsync(
              () -> standby.runAs("standby", "follow", "--timeout=30s", login),
              Thread::startVirtualThread);
      Poll.until(() -> "a home", Duration.ofMinutes(1), () -> Standing.of(client).hasHome());
      var promoted =
          standby.runAs(
              "standby",
              "promote",
              "--force",
              "--yes",
              "--keep-root-password",
              "--timeout=30s",
              login);
      assertEquals(0, promoted.exit(), promoted.err());
      hasFollowedWithoutANewCopy(WITH_STANDBY, follower, client);
    }
  }

  /** The target is not at the place that its record names, so it is a copy of the home. */
  @Test
  void aStandbyAndItsTargetKeepTheRecordOfPrimaries() throws IOException {
    try (var node = new NodeProcess(dir.resolve(WITH_RECORD), "standby");
        var client = asRoot(node, "sixth-standby")) {
      node.start().awaitPeerPort();
      var login = "--user=root:sixth-standby";
      var standby = Backup.inDirectory(dir.resolve("copy"), node.clientAddress());
      var target = dir.resolve("copy/target");
      Backup.copy(dir.resolve(WITH_RECORD).resolve("plain"), target);
      var before = Standing.of(client);
      var record = PrimaryRecord.newBuilder();
      JsonFormat.parser().merge(text(WITH_RECORD, "plain/primary/0.json"), record);
      assertEquals("file:///var/backups/kelvin/plain", record.getHome().getPlace());
      assertEquals(record.build(), before.state().getRecord());

      var follower =
          CompletableFuture.supplyAsync(
              () -> standby.runAs("standby", "follow", "--timeout=30s", login),
              Thread::startVirtualThread);
      Poll.until(
          () -> "the end of the backup",
          Duration.ofMinutes(1),
          () -> Standing.of(client).point().time().isAfter(before.point().time()));
      var refused = standby.runAs("standby", "promote", "--force", "--yes", login);
      assertEquals(1, refused.exit(), refused.err());
      assertTrue(refused.err().contains(record.getHome().getPlace()), refused.err());

      // What the command asks of the cluster if it is given the home.
      var failover = Promotion.newBuilder().setEpoch(1).setForce(true).setKeepRootPassword(true);
      client.call(StandbyMethods.PROMOTE, failover.build());
      hasFollowedWithoutANewCopy(WITH_RECORD, follower, client);
    }
  }

  private static Client asRoot(NodeProcess node, String password) {
    return new Client(
        Endpoint.parseList(node.clientAddress()),
        Duration.ofSeconds(30),
        Optional.empty(),
        Optional.of(new Credentials("root", password)));
  }

  private static void hasFollowedWithoutANewCopy(
      String release, CompletableFuture<Backup.Result> follower, Client promoted)
      throws IOException {
    var followed = follower.orTimeout(1, TimeUnit.MINUTES).join();
    assertEquals(0, followed.exit(), followed.err());
    assertFalse(followed.err().contains("copying"), followed.err());

    var then = RangeResponse.newBuilder();
    JsonFormat.parser().ignoringUnknownFields().merge(text(release, "now.json"), then);
    var all = ByteString.copyFrom(new byte[1]);
    var request =
        RangeRequest.newBuilder()
            .setKey(all)
            .setRangeEnd(all)
            .setRevision(then.getHeader().getRevision());
    assertEquals(
        withoutLeases(then.build()), withoutLeases(promoted.call(Method.RANGE, request.build())));
  }

  /** The file has the numbers of leases as a double holds them. */
  private static List<KeyValue> withoutLeases(RangeResponse response) {
    return response.getKvsList().stream().map(kv -> kv.toBuilder().clearLease().build()).toList();
  }

  @Test
  void anOptionalRestoreSucceedsWithoutAFileOnlyIfThereIsNoBackup() throws IOException {
    backup(WITHOUT_TENANTS, "encrypted").restoreFails("WrongIdentity", "--identity", "--optional");
    var other = backup(WITHOUT_TENANTS, "other");
    other.restoreFails("BucketMissing", "no directory", "--optional");
    var folder = Files.createDirectory(dir.resolve(WITHOUT_TENANTS).resolve("other"));
    var result = other.ok("restore", "--optional", "--output=" + other.restoredFile());
    assertEquals("NoBackup", result.get("reason").getAsString());
    assertFalse(Files.exists(other.restoredFile()));
    var timeline = Files.createDirectory(folder.resolve("00000000000000a1"));
    Files.createFile(timeline.resolve("of-a-later-release"));
    other.restoreFails("NoBackup", "no backup", "--optional");
  }

  private static Backup backup(String release, String target) {
    var url = "file://" + dir.resolve(release).resolve(target);
    return new Backup(dir, List.of(url), "127.0.0.1:" + FreePorts.take());
  }

  private static String identity(String release) {
    return "--identity=" + dir.resolve(release).resolve("throw-away.key");
  }

  private static String text(String release, String file) throws IOException {
    return Files.readString(dir.resolve(release).resolve(file));
  }

  private static JsonObject json(String release, String file) throws IOException {
    return JsonParser.parseString(text(release, file)).getAsJsonObject();
  }
}
