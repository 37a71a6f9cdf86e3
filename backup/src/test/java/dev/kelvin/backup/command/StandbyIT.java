package dev.kelvin.backup.command;

import static dev.kelvin.store.model.JournalPositions.isBefore;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.google.protobuf.ByteString;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.client.StandbyMethods;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.migration.ReplayRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standby of one member, beside all that can go wrong with its target. */
@NullMarked
@Tag("slow")
class StandbyIT {
  @TempDir Path directory;

  /** Returns the objects that have come to the target with a put. */
  private static List<Path> store(Site primary, String key, String value) throws IOException {
    var before = primary.backup.files(".pb.zst");
    long revision = primary.put(key, value);
    primary.await(
        "stored",
        () ->
            primary.backup.run("list", "--json").out().contains("\"revision\":" + revision + ","));
    return primary.backup.files(".pb.zst").stream().filter(file -> !before.contains(file)).toList();
  }

  @Test
  void withADamagedIncompleteOrForeignTargetItStaysAtItsLastRightStateAndSaysWhy()
      throws Exception {
    var shared = Backup.inDirectory(directory, "");
    var target = directory.resolve("target");
    try (var primary = new Site(shared, 1, "");
        var standby = new Site(shared, 1, "")) {
      primary.startWriter();
      store(primary, "key", "first");
      standby.startFollower();
      standby.awaitRevision(2);
      standby.kill("follow");
      var part = store(primary, "key", "second").getFirst();
      store(primary, "key", "third");
      primary.kill("run");
      var intact = Files.readAllBytes(part);

      Files.write(part, Arrays.copyOf(intact, intact.length - 1));
      standby.startFollower();
      assertStays(standby, "checksum is wrong");
      Files.delete(part);
      assertStays(standby, "the changes after revision 2 are missing");

      var away = Files.move(target, directory.resolve("away"));
      assertStays(standby, "there is no directory");
      Files.createDirectory(target);
      try (var stranger = new Site(shared, 1, "")) {
        stranger.put("key", "foreign");
        stranger.saveSnapshot();
      }
      assertStays(standby, "has no backup of timeline " + primary.standing().timeline());
      standby.failed(standby.promote("--wait=0s"), "has no backup of timeline");

      Files.write(away.resolve(target.relativize(part)), intact);
      Backup.copy(away, target);
      standby.awaitRevision(4);
      standby.awaitReason("");
      assertEquals("third", standby.get("key"));
    }
  }

  private static void assertStays(Site standby, String why) {
    standby.await(why, () -> standby.standing().progress().getMessage().contains(why));
    assertEquals("first", standby.get("key"));
    assertEquals(2, standby.standing().position().getRevision());
  }

  @Test
  void itCopiesAnewWhenTheRetentionHasPassedItAndANewMemberGetsTheCopy() throws Exception {
    var shared = Backup.inDirectory(directory, "");
    try (var primary = new Site(shared, 1, "");
        var standby = new Site(shared, 1, "")) {
      primary.startWriter();
      store(primary, "gone/key", "old");
      standby.startFollower();
      standby.awaitRevision(2);
      standby.kill("follow");

      var random = new Random(1);
      var value = new byte[1 << 20];
      for (int i = 0; i < 4; i++) {
        random.nextBytes(value);
        var put = Nodes.putRequest("large/" + i, "").setValue(ByteString.copyFrom(value));
        primary.client.call(Method.PUT, put.build());
      }
      primary.nodes.delete("gone");
      store(primary, "key", "new");
      primary.nodes.compact(8);
      store(primary, "key", "newer");
      primary.saveSnapshot();
      primary.backup.ok("prune", "--retention=1ms");

      var snapshot = primary.backup.files(".db.zst").getLast();
      var intact = Files.readAllBytes(snapshot);
      Files.write(snapshot, Arrays.copyOf(intact, 1000));
      standby.startFollower();
      standby.awaitReason("Damaged");
      assertEquals("old", standby.get("gone/key"));
      Files.write(snapshot, intact);
      long revision = primary.put("key", "newest");
      standby.awaitRevision(revision);
      standby.await(
          "compared", () -> standby.standing().progress().getMatchedRevision() == revision - 1);

      var first = standby.nodes.all.getFirst();
      try (var second = new NodeProcess(directory, "second")) {
        second.start("--join", first.peerAddress()).awaitReady();
        first.kill();
        first.start().awaitReady();
        primary.succeeded(primary.demote());
        var expected = RandomHistory.read(primary);
        standby.succeeded(standby.promote());
        assertEquals(expected, RandomHistory.read(standby));
        var hash = HashKVRequest.newBuilder().setRevision(revision).build();
        assertEquals(
            first.maintenance().hashKV(hash).getHash(),
            second.maintenance().hashKV(hash).getHash());
      }
    }
  }

  @Test
  void itFindsThatItDiffersFromADigestAndMendsThat() throws Exception {
    var shared = Backup.inDirectory(directory, "");
    try (var primary = new Site(shared, 1, "");
        var standby = new Site(shared, 1, "")) {
      primary.startWriter();
      store(primary, "key", "first");
      standby.startFollower();
      standby.awaitRevision(2);
      var marked = primary.standing().position();
      standby.await("the mark", () -> !isBefore(standby.standing().position(), marked));
      standby.kill("follow");

      var position = standby.standing().position();
      var wrong =
          ReplayRequest.newBuilder()
              .setSourceClusterId(standby.standing().timelineId())
              .setAfterRevision(2);
      wrong.getMirrorBuilder().setAfterSequence(position.getSequence());
      wrong
          .addRecordsBuilder()
          .setRevision(3)
          .getEventBuilder()
          .setKey(ByteString.copyFromUtf8("key"))
          .setValue(ByteString.copyFromUtf8("wrong"))
          .setCreateRevision(2)
          .setVersion(2);
      standby.client.call(StandbyMethods.REPLAY, wrong.build());
      store(primary, "key", "second");
      primary.saveSnapshot();
      // The standby is past the digest when it compares, and has compacted its revision.
      primary.nodes.compact(primary.put("other", "value"));
      store(primary, "other", "again");

      standby.startFollower();
      standby.awaitReason("Differs");
      primary.succeeded(primary.demote());
      standby.failed(standby.promote("--wait=0s"), "differs");
      primary.succeeded(primary.promote());
      primary.saveSnapshot();
      standby.await("mended", () -> standby.standing().progress().getMatchedRevision() == 5);
      assertTrue(
          standby.said().contains("differs from the primary at revision 3: it has other keys"),
          standby.said());
      assertEquals("second", standby.get("key"));
    }
  }

  @Test
  void itRefusesWhatOnlyAPrimaryMayDoAndKeepsItsOwnPasswordForRoot() throws Exception {
    var shared = Backup.inDirectory(directory, "");
    try (var primary = new Site(shared, 1, "east");
        var standby = new Site(shared, 1, "west")) {
      primary.failed(primary.demote(), "no continuous backup");
      primary.failed(primary.promote(), "is no standby");
      primary.startWriter();
      var grant = LeaseGrantRequest.newBuilder().setID(0x77).setTTL(4).build();
      store(primary, "key", "value");
      standby.startFollower();
      standby.awaitRevision(2);
      primary.startFollower();
      assertEquals(1, primary.awaitExit("follow"));
      assertTrue(primary.said().contains("this cluster is the primary"), primary.said());
      standby.failed(standby.promote("--wait=0s"), "has not been demoted");
      standby.failed(standby.promote("--force"), "add --yes");

      primary.client.call(Method.GRANT, grant);
      primary.client.call(Method.PUT, Nodes.putRequest("leased", "value").setLease(0x77).build());
      var expiry = Instant.now().plusSeconds(6);
      primary.succeeded(primary.demote());
      standby.awaitRevision(3);
      for (var site : List.of(primary, standby)) {
        Stream.of(
                "put key other",
                "get key",
                "del key",
                "compact 2",
                "lease grant 10",
                "lease keep-alive --once 77",
                "user add bob:secret",
                "tenant add shop --prefix /shop/")
            .forEach(line -> site.failed(site.kelvin(line.split(" ")), "is a standby"));
        var node = site.nodes.all.getFirst();
        assertEquals(503, node.httpStatus("/health"));
        assertEquals(200, node.httpStatus("/health?serializable=true"));
        assertEquals(200, node.httpStatus("/readyz"));
      }
      try (var asOnPrimary = standby.clientOf("root", "east")) {
        assertEquals(standby.standing().position(), Standing.of(asOnPrimary).position());
      }
      standby.await("the time of the lease is over", () -> Instant.now().isAfter(expiry));
      assertEquals("value", primary.get("leased"));

      standby.succeeded(standby.promote("--keep-root-password"));
      assertEquals("value", standby.get("leased"));
      standby.await("the lease has expired", () -> standby.get("leased").isEmpty());
      try (var asOnPrimary = standby.clientOf("root", "east")) {
        assertThrows(ServerException.class, () -> Standing.of(asOnPrimary));
      }
      standby.startWriter();
      primary.startFollower();
      primary.awaitRevision(4);
      assertEquals("", primary.get("leased"));
    }
  }

  @Test
  void ofTheClustersThatCouldTakeOverOnlyOneDoesAndTheOthersFollowIt() throws Exception {
    try (var s3 = new S3Server(directory)) {
      var key = Keys.create(directory);
      var shared = s3.backup("http", "s3://target/demo", "");
      try (var first = new Site(shared, 1, "");
          var second = new Site(shared, 1, "");
          var third = new Site(shared, 1, "");
          var threads = Executors.newCachedThreadPool()) {
        first.put("key", "value");
        first.startWriter(key.recipient());
        second.startFollower();
        second.awaitReason("WrongIdentity");
        var sites = List.of(first, second, third);
        for (var site : List.of(second, third)) {
          site.startFollower(key.identity());
          site.awaitRevision(2);
        }
        first.succeeded(first.demote());
        first.startFollower(key.identity());

        var tries =
            sites.stream()
                .<Callable<Backup.Result>>map(
                    site -> () -> site.promote(key.identity(), "--wait=3s"))
                .toList();
        var results = threads.invokeAll(tries).stream().map(Future::resultNow).toList();
        var primaries = sites.stream().filter(site -> site.standing().isPrimary()).toList();
        assertEquals(1, primaries.size(), results::toString);
        assertEquals(
            1, results.stream().filter(result -> result.exit() == 0).count(), results::toString);
        var primary = primaries.getFirst();
        primary.startWriter();
        long revision = primary.put("key", "later");
        sites.forEach(site -> site.awaitRevision(revision));

        // A failover needs no target, and fences the primary when the target is back.
        var others = sites.stream().filter(site -> !site.equals(primary)).toList();
        var opened = others.getFirst();
        s3.kill();
        primary.put("lost", "value");
        var failover = opened.promote(key.identity(), "--force", "--yes");
        assertTrue(
            opened.succeeded(failover).contains("revision " + revision + " of "), failover.out());
        assertTrue(failover.err().contains("not fenced yet"), failover.err());
        long bumped = opened.put("key", "last");
        // This client has seen the write that was lost.
        opened.failed(
            opened.kelvin("watch", "key", "--rev", Long.toString(revision + 2)), "compacted");
        opened.startWriter();
        s3.startAgain();
        others.getLast().awaitRevision(bumped);
        primary.await(
            "fenced", () -> primary.kelvin("put", "other", "value").err().contains("fenced"));
        var diff = primary.kelvin("diff", "--prefix", "", "--at", Long.toString(revision));
        assertTrue(diff.out().contains("lost"), diff::toString);
      }
    }
  }

  @Test
  void aPasswordForRootLocksAClusterThatTakesOverFromAnOpenOne() throws Exception {
    var shared = Backup.inDirectory(directory, "");
    try (var primary = new Site(shared, 1, "");
        var standby = new Site(shared, 1, "west")) {
      primary.startWriter();
      store(primary, "key", "value");
      standby.startFollower();
      standby.awaitRevision(2);
      standby.failed(standby.demote(), "give the --endpoints of the primary");
      primary.succeeded(primary.demote());
      standby.succeeded(standby.promote());
      var put = Nodes.putRequest("key", "anonymous").build();
      assertThrows(ServerException.class, () -> standby.nodes.client.call(Method.PUT, put));
      assertEquals("value", standby.get("key"));
    }
  }

  /** The options for a pair of keys of age. */
  private record Keys(String recipient, String identity) {
    static Keys create(Path directory) throws Exception {
      var pair = new X25519KeyPairGenerator().generateKeyPair();
      var file = Files.writeString(directory.resolve("age.key"), pair.getPrivate() + "\n");
      return new Keys("--recipient=" + pair.getPublic(), "--identity=" + file);
    }
  }
}
