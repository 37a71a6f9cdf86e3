package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.Poll;
import dev.kelvin.client.Method;
import dev.kelvin.proto.etcdserverpb.AuthUserChangePasswordRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real clusters meet the record of primaries in each way that leads to writes. */
@NullMarked
@Tag("slow")
class PrimaryRecordIT {
  @TempDir Path directory;

  private final List<Site> sites = new ArrayList<>();

  private record Pair(Site primary, Site standby) {}

  @AfterEach
  void close() {
    sites.forEach(Site::close);
  }

  private Backup target(String name) throws IOException {
    return Backup.inDirectory(directory.resolve(name), "127.0.0.1:" + FreePorts.take());
  }

  private Site site(String rootPassword, String... options) throws IOException {
    sites.add(new Site(target("home"), 1, rootPassword, options));
    return sites.getLast();
  }

  private Pair pair(Site primary, Site standby) throws IOException {
    primary.put("key", "first");
    primary.startWriter();
    standby.startFollower();
    standby.awaitRevision(2);
    standby.await("a home", () -> standby.standing().hasHome());
    standby.awaitRevision(primary.put("key", "second"));
    primary.await("a home", () -> primary.standing().hasHome());
    return new Pair(primary, standby);
  }

  private Pair pair() throws IOException {
    return pair(site(""), site(""));
  }

  private static void assertRefusesWrites(Site site, String why) {
    site.failed(site.kelvin("put", "key", "refused"), why);
  }

  @Test
  void onlyTheHomeHasASayUntilSomebodyMovesIt() throws Exception {
    var pair = pair();
    var east = pair.primary();
    var west = pair.standby();
    var second = target("second");
    east.startWriter(second);
    east.await("the second backup", () -> east.said().contains("has no say"));
    east.succeeded(east.demote());
    var copy = target("copy");
    Backup.copy(directory.resolve("home/target"), directory.resolve("copy/target"));
    for (var other : List.of(second, copy)) {
      east.failed(east.runWith(other, "promote", "--wait=0s"), "has no say");
      west.failed(west.runWith(other, "promote", "--wait=0s"), "has no say");
      west.failed(west.runWith(other, "promote", "--force", "--yes"), "has no say");
      east.failed(east.runWith(other, "move", "--yes"), "is no primary");
    }

    east.succeeded(east.promote());
    east.failed(east.runWith(second, "move"), "add --yes");
    assertTrue(east.succeeded(east.runWith(second, "move", "--yes")).contains("is now"));
    west.awaitReason("NotHome");
    east.succeeded(east.demote());
    west.failed(west.promote("--wait=0s"), "has no say");
    west.kill("follow");
    west.succeeded(west.runWith(second, "promote"));
    assertEquals("second", west.get("key"));
    assertRefusesWrites(east, "is a standby");
  }

  private Site site(Backup target) throws IOException {
    sites.add(new Site(target, 1, ""));
    return sites.getLast();
  }

  private static Backup bucket(Path directory, String host, S3Server server) {
    var endpoint = "--s3-endpoint=http://%s:%d".formatted(host, server.port);
    return new Backup(directory, List.of("s3://target/demo", endpoint), "");
  }

  @Test
  void anotherNameOfTheStoreHasASayAndAReplicaHasNone() throws Exception {
    var eastDirectory = Files.createDirectory(directory.resolve("east"));
    var westDirectory = Files.createDirectory(directory.resolve("west"));
    try (var replicaServer = new S3Server(westDirectory)) {
      var replica = bucket(directory, "127.0.0.1", replicaServer);
      Site east;
      try (var server = new S3Server(eastDirectory)) {
        east = site(bucket(directory, "127.0.0.1", server));
        var west = pair(east, site(bucket(directory, "localhost", server))).standby();
        east.succeeded(east.demote());
        west.await("the demotion", () -> west.standing().state().getHandedOver());
        east.kill("run");
        Backup.copy(eastDirectory.resolve("target/demo"), westDirectory.resolve("target/demo"));

        for (var site : List.of(east, west)) {
          site.failed(site.runWith(replica, "promote", "--wait=0s"), "has no say");
          site.failed(site.runWith(replica, "promote", "--force", "--yes"), "has no say");
        }
        west.succeeded(west.promote());
        east.failed(east.promote("--wait=0s"), "has taken over");
        assertRefusesWrites(east, "is a standby");
        west.close();
        sites.remove(west);
      }

      var forced = east.runWith(replica, "promote", "--force", "--yes");
      east.succeeded(forced);
      assertTrue(forced.err().contains("the old primary is not fenced"), forced.err());
      east.failed(east.runWith(replica, "move", "--yes"), "add --force");
      east.succeeded(east.runWith(replica, "move", "--force", "--yes"));
      east.startWriter(replica);
      east.await("an agent at the home", () -> !east.standing().status().getWithoutAgent());
      east.succeeded(east.demote());
      east.succeeded(east.runWith(replica, "promote"));
    }
  }

  @Test
  void aRecordWithoutAnEndpointFencesAndAMoveAddsOne() throws Exception {
    try (var server = new S3Server(directory)) {
      var home = bucket(directory, "127.0.0.1", server);
      var east = site(home);
      east.put("key", "first");
      east.saveSnapshot();
      // As 0.6.0 has written it.
      var folder = Files.createDirectories(directory.resolve("target/demo/primary"));
      Files.writeString(
          folder.resolve("0.json"),
          """
          {"home": {"id": "7", "place": "s3://target/demo/"}, "timelineId": "%s", "timeMillis": "1"}
          """
              .formatted(Long.toUnsignedString(east.standing().timelineId())));
      var west = pair(east, site(home)).standby();
      assertEquals("", east.standing().state().getRecord().getEndpoint());
      west.kill("follow");

      east.succeeded(east.runWith(home, "move", "--yes"));
      assertEquals(
          "http://127.0.0.1:" + server.port, east.standing().state().getRecord().getEndpoint());
      assertTrue(east.succeeded(east.runWith(home, "move", "--yes")).contains("already"));

      west.succeeded(west.promote("--force", "--yes"));
      east.await("fenced", () -> east.standing().isFenced());
    }
  }

  @Test
  void theFenceOutlastsTheDeletionOfAllRecords() throws Exception {
    var pair = pair();
    var east = pair.primary();
    var west = pair.standby();
    var first = directory.resolve("home/target/primary/0.json");
    var text = Files.readString(first);
    Files.delete(first);
    east.await("its record again", () -> Files.exists(first));
    assertEquals(text, Files.readString(first));
    west.awaitRevision(east.put("key", "third"));

    east.kill("run");
    Files.delete(first);
    assertRefusesWrites(restored(), "is a standby");
    west.succeeded(west.promote("--force", "--yes"));
    Files.delete(first);
    east.startWriter();
    east.await("fenced", () -> east.standing().isFenced());
  }

  @Test
  void aPrimaryMovesItsHomeOnlyIfThatNamesItOrByForce() throws Exception {
    var pair = pair();
    var east = pair.primary();
    var west = pair.standby();
    east.kill("run");
    west.succeeded(west.promote("--force", "--yes"));
    east.failed(east.runWith(target("second"), "move", "--force", "--yes"), "is no primary");
    assertRefusesWrites(east, "is fenced");

    Files.move(directory.resolve("home/target"), directory.resolve("lost"));
    west.failed(west.runWith(target("third"), "move", "--yes"), "add --force");
    west.succeeded(west.runWith(target("third"), "move", "--force", "--yes"));
    assertTrue(west.standing().status().getWithoutAgent());
    west.startWriter(target("third"));
    west.await("an agent at the home", () -> !west.standing().status().getWithoutAgent());
  }

  @Test
  void aFailoverNamesAPrimaryOfWhichItHasNothing() throws Exception {
    var pair = pair();
    var east = pair.primary();
    var west = pair.standby();
    east.succeeded(east.demote());
    var third = site("");
    third.startFollower();
    third.await("the demotion", () -> third.standing().state().getHandedOver());
    west.succeeded(west.promote());
    west.put("key", "in no backup");
    var said = third.promote("--force", "--yes");
    third.succeeded(said);
    assertTrue(said.err().contains("this one has none of its changes"), said.err());
  }

  private Site restored(String... options) throws IOException {
    var backup = target("home");
    backup.restore(options);
    return site("", "--from-snapshot=" + backup.restoredFile());
  }

  @Test
  void aRestoredOrNewClusterIsNoSecondPrimary() throws Exception {
    var primary = pair().primary();

    var newest = restored();
    assertRefusesWrites(newest, "is a standby");
    newest.startFollower();
    newest.awaitRevision(primary.put("key", "third"));
    assertFalse(newest.said().contains("copying"), newest.said());

    var empty = site("");
    empty.startWriter();
    empty.await("no primary", () -> !empty.standing().isPrimary());
    assertRefusesWrites(empty, "is a standby");

    var copy = restored("--copy");
    copy.put("key", "of the copy");
    copy.startWriter();
    copy.await("fenced", () -> copy.standing().isFenced());
    primary.put("key", "fourth");

    var past = restored("--at=2");
    assertRefusesWrites(past, "is fenced");
    past.failed(past.promote(), "promote --force");
    past.succeeded(past.promote("--force", "--yes"));
    assertEquals("first", past.get("key"));
    past.startWriter();
    primary.await("fenced while idle", () -> primary.standing().isFenced());
    newest.awaitRevision(past.put("key", "after the restore"));
  }

  @Test
  void aRecoveredPrimaryOpensOnlyIfNoStandbyHasTakenOver() throws Exception {
    var pair = pair();
    var east = pair.primary();
    var west = pair.standby();
    var node = east.nodes.all.getFirst();
    east.kill("run");
    node.stop();
    node.start("--force-new-cluster").awaitReady();
    assertRefusesWrites(east, "is fenced");
    east.startWriter();
    east.await("open", () -> east.standing().isPrimary());
    west.awaitRevision(east.put("key", "recovered"));

    // The flag works again only after a start without it.
    node.stop();
    node.start().awaitReady();
    var disk = directory.resolve("disk");
    east.nodes.copyDiskTo(disk);
    east.succeeded(east.demote());
    west.succeeded(west.promote());
    east.kill("run");
    east.nodes.setBackTo(disk, "--force-new-cluster");
    assertRefusesWrites(east, "is fenced");
    east.startWriter();
    east.await("refused", () -> !east.standing().state().getRecovered());
    assertRefusesWrites(east, "is fenced");
  }

  @Test
  void aPrimaryThatWasAwayTakesNoWriteBeforeItsAgentHasLookedAndNamesWhatOnlyItHas()
      throws Exception {
    var pair = pair(site("east"), site("west"));
    var east = pair.primary();
    var west = pair.standby();
    east.kill("run");
    for (var line :
        List.of("user add bob:secret", "tenant add shop --prefix /shop/", "lease grant 1000")) {
      east.succeeded(east.kelvin(line.split(" ")));
    }
    var node = east.nodes.all.getFirst();
    node.kill();
    var away = Instant.now().plusSeconds(91);
    west.succeeded(west.promote("--force", "--yes", "--keep-root-password"));
    west.startWriter();
    long revision = west.put("key", "west");

    Poll.until(() -> "the time", Duration.ofMinutes(2), () -> Instant.now().isAfter(away));
    node.start().awaitReady();
    assertEquals(503, node.httpStatus("/health"));
    var refused = east.kelvin("put", "key", "east", "--timeout=2s");
    east.failed(refused, "a standby may have taken over");
    east.startFollower();
    east.awaitReason("Fenced");
    var message = east.standing().progress().getMessage();
    for (var lost : List.of("users and roles bob", "tenants shop", "the leases ")) {
      assertTrue(message.contains(lost), message);
    }
    east.startFollower("--timeline=" + west.standing().timeline());
    east.awaitRevision(revision);
  }

  @Test
  void aStandbyFollowsLargerRequestsAndChangesOfRootsPassword() throws Exception {
    var pair =
        pair(site("", "--max-request-bytes=8000000"), site("", "--max-request-bytes=100000"));
    var east = pair.primary();
    var west = pair.standby();
    var large =
        IntStream.range(0, 500_000).mapToObj(Integer::toString).collect(Collectors.joining());
    east.put("large", large);
    west.awaitRevision(east.put("k".repeat(700_000), "long key"));
    assertEquals(large, west.get("large"));
    var all = Nodes.rangeRequest("\0", "\0").setSerializable(true).build();
    assertEquals(east.nodes.state().keys(), west.client.call(Method.LOCAL_RANGE, all).getKvsList());

    east.startWriter("--user=root:old");
    west.startFollower("--user=root:old");
    for (var line : List.of("user add root:old", "user grant-role root root", "auth enable")) {
      east.succeeded(east.kelvin(line.split(" ")));
    }
    try (var old = west.clientOf("root", "old");
        var changed = east.clientOf("root", "new")) {
      Poll.until(
          west::said, Duration.ofMinutes(1), () -> Standing.of(old).status().getOwnRootPassword());
      try (var before = east.clientOf("root", "old")) {
        before.call(
            Method.USER_CHANGE_PASSWORD,
            AuthUserChangePasswordRequest.newBuilder().setName("root").setPassword("new").build());
      }
      east.startWriter("--user=root:new");
      long revision =
          changed
              .call(Method.PUT, Nodes.putRequest("key", "last").build())
              .getHeader()
              .getRevision();
      Poll.until(
          west::said,
          Duration.ofMinutes(1),
          () -> Standing.of(old).position().getRevision() == revision);
    }
  }

  @Test
  void aDrillHasTheDataOfTheStandbyAndTouchesNothingElse() throws Exception {
    var pair = pair(site("east"), site("west"));
    var west = pair.standby();
    var address = "127.0.0.1:" + FreePorts.take();
    var work = Files.createDirectory(directory.resolve("drill"));
    var drill =
        west.start(
            "drill", List.of("standby", "drill", "--listen=" + address, "--work-dir=" + work));
    var there = "--endpoints=" + address;
    assertEquals(
        "second\n", west.succeeded(west.kelvin("get", "key", "--print-value-only", there)));
    var runbook = new Backup(directory, west.backup.target(), address);
    west.failed(
        runbook.runAs("standby", "promote", "--force", "--yes", "--user=root:west"),
        "is no standby");
    west.succeeded(west.kelvin("put", "key", "drill", there));
    west.awaitRevision(pair.primary().put("other", "production"));
    assertEquals("second", west.get("key"));

    drill.destroy();
    assertEquals(0, west.awaitExit("drill"), west::said);
    assertEquals(List.of(), MoreFiles.listFiles(work));
    west.failed(west.kelvin("get", "key", there, "--timeout=1s"), "refused the connection");
  }
}
