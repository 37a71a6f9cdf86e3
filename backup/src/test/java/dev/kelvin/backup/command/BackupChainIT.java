package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.kelvin.backup.restore.Restore;
import dev.kelvin.backup.writer.SteppedWriter;
import dev.kelvin.proto.history.ChangesResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Chains that are long, damaged, merged, pruned, encrypted, or written twice. */
@Tag("slow")
class BackupChainIT {
  @TempDir static Path shared;
  @AutoClose private static Nodes nodes;

  @TempDir Path directory;
  private Backup backup;

  @BeforeAll
  static void start() throws IOException {
    nodes = new Nodes(shared, 1);
  }

  @BeforeEach
  void createTarget() throws IOException {
    backup = Backup.inDirectory(directory, nodes.endpoints());
  }

  private SteppedWriter writer(String... recipients) throws IOException {
    return new SteppedWriter(directory.resolve("target"), nodes.client, recipients);
  }

  /** Uploads parts of one revision each, and returns the state after them. */
  private static State writeParts(SteppedWriter writer, int parts) throws IOException {
    for (int i = 0; i < parts; i++) {
      nodes.put("key" + i % 50, "value" + i);
      writer.upload();
    }
    return nodes.state();
  }

  private static void harm(Path file, String how) throws IOException {
    var bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    switch (how) {
      case "damaged" -> Files.write(file, bytes);
      case "cut" -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
      default -> Files.delete(file);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"damaged", "cut", "missing"})
  void aBadPartEndsTheChain(String how) throws IOException {
    try (var writer = writer()) {
      var good = writeParts(writer, 3);
      writeParts(writer, 1);
      var bad = backup.files(".pb.zst").getLast();
      var time = Instant.now();
      var last = writeParts(writer, 3);
      backup.ok("verify");
      harm(bad, how);

      var fault =
          how.equals("missing")
              ? "between the revisions " + good.revision()
              : bad.getFileName().toString();
      backup.fails("Damaged", fault, "verify");
      var advice = "good up to revision " + good.revision();
      backup.restoreFails("Damaged", advice);
      backup.restoreFails(how.equals("missing") ? "NotCovered" : "Damaged", advice, "--at=" + time);
      assertEquals(good, backup.restore("--at=" + good.revision()));

      backup.ok("save");
      assertEquals(last, backup.restore());
      backup.fails("Damaged", fault, "verify");
    }
  }

  @Test
  void moreThanAThousandObjectsRestoreFromS3AndMerge() throws Exception {
    try (var s3 = new S3Server(directory);
        var writer = writer()) {
      var early = writeParts(writer, 100);
      var time = nodes.awaitMark();

      var last = writeParts(writer, 1000);
      var inS3 = s3.backup("http", "s3://target", nodes);
      assertEquals(last, inS3.restore());

      writer.merge();
      assertTrue(inS3.ok("verify").get("objects").getAsInt() <= 3);
      assertEquals(last, inS3.restore());
      assertEquals(early, inS3.restore("--at=" + early.revision()));
      assertEquals(early, inS3.restore("--at=" + time));

      harm(backup.files(".zip").getFirst(), "cut");
      backup.restoreFails("Damaged", "good up to revision");
    }
  }

  @Test
  void aRestoreGoesOnWhenItsPartsAreMergedMeanwhile() throws IOException {
    try (var writer = writer()) {
      var last = writeParts(writer, 5);
      var listed = writer.repository().timelines().getLast();
      writer.merge();
      var faults = new ArrayList<String>();
      try (var store =
          Restore.run(writer.repository(), listed, Optional.empty(), _ -> {}, faults::add)) {
        assertEquals(last.revision(), store.point().revision());
        assertEquals(List.of(), faults);
      }
    }
  }

  @Test
  void partsThatAMergeCouldNotDeleteAreNotBundledAgain() throws IOException {
    try (var writer = writer()) {
      var last = writeParts(writer, 5);
      var left = new HashMap<Path, byte[]>();
      for (var part : backup.files(".pb.zst").subList(2, 5)) {
        left.put(part, Files.readAllBytes(part));
      }
      writer.merge();
      var bundles = backup.files(".zip");
      for (var part : left.entrySet()) {
        Files.write(part.getKey(), part.getValue());
      }
      writer.merge();
      assertEquals(bundles, backup.files(".zip"));
      assertEquals(last, backup.restore());
    }
  }

  @Test
  void anIdleHourShrinksToItsLastPart() throws IOException {
    nodes.put("key", "value");
    nodes.awaitMark();
    try (var writer = writer()) {
      for (int i = 0; i < 5; i++) {
        writer.heartbeat();
      }
      var time = nodes.awaitMark();
      writer.heartbeat();
      var last = backup.files(".pb.zst").getLast();
      writer.merge();

      assertEquals(List.of(last), backup.files(".pb.zst"));
      assertEquals(List.of(), backup.files(".zip"));
      assertEquals(nodes.state(), backup.restore("--at=" + time));
      assertEquals("", backup.run("verify").err());
    }
  }

  @Test
  void aNodeWithASlowClockMisleadsNeitherRestoreNorRetention() throws IOException {
    try (var writer = writer()) {
      var before = writeParts(writer, 1);
      var time = nodes.awaitMark();
      writeParts(writer, 1);
      backdate(backup.files(".pb.zst").getLast(), Duration.ofSeconds(30));
      writeParts(writer, 1);
      assertEquals(before, backup.restore("--at=" + time));

      backup.ok("save");
      backdate(backup.files(".db.zst").getLast(), Duration.ofDays(30));
      assertEquals(0, backup.ok("prune", "--retention=7d").get("objects").getAsInt());
    }
  }

  @Test
  void anAgentWithoutARetentionKeepsOldSnapshots() throws Exception {
    for (int days : List.of(30, 20)) {
      nodes.put("key", "of " + days);
      backup.ok("save");
      backdate(backup.files(".db.zst").getLast(), Duration.ofDays(days));
    }
    var old = backup.files(".db.zst");
    try (var writer = new WriterProcess(backup, "--test-schedule=never")) {
      writer.await("tidied", () -> writer.output().contains("all backups stay"));
    }
    assertTrue(backup.files(".db.zst").containsAll(old));
  }

  private static void backdate(Path object, Duration age) throws IOException {
    var time = Instant.now().minus(age).toString().replaceAll("[-:]", "").substring(0, 15);
    Files.move(object, Path.of(object.toString().replaceAll("\\d{8}T\\d{6}", time)));
  }

  @Test
  void anEmptyClusterDoesNotHideTheLostOne() throws IOException {
    long revision = nodes.put("key", "value");
    var lost = backup.ok("save").get("timeline").getAsString();
    try (var empty = new Nodes(directory, 1)) {
      var ofEmpty = Backup.inDirectory(directory, empty.endpoints());
      ofEmpty.fails("NoBackup", "--timeline", "restore", "--at=" + revision, "--all", "--yes");
      while (empty.put("key", "value") <= revision) {
        // A higher revision does not make it a descendant.
      }
      assertTrue(ofEmpty.run("save").err().contains(lost));
      try (var writer = new SteppedWriter(directory.resolve("target"), empty.client)) {
        assertTrue(writer.status().get("unrelatedTimelines").toString().contains(lost));
        assertFalse(writer.status().get("restored").getAsBoolean());
      }
      ofEmpty.restoreFails("AmbiguousTimeline", lost);
      assertEquals(
          0,
          ofEmpty
              .run("restore", "--at=" + revision, "--all", "--yes", "--timeline=" + lost)
              .exit());
      assertEquals(nodes.state().keys().size(), empty.state().keys().size());
    }
  }

  @Test
  void twoWritersDoNoHarm() throws IOException {
    try (var one = writer();
        var other = writer()) {
      for (int i = 0; i < 4; i++) {
        writeParts(one, 2);
        writeParts(other, 1);
      }
      writeParts(one, 1);
      one.moveHold();
      nodes.compact(nodes.put("key", "value"));
      var last = writeParts(other, 2);
      assertEquals(last, backup.restore());
      other.merge();
      assertEquals(last, backup.restore());
      assertEquals("", backup.run("verify").err());
      assertEquals(1, backup.files(".db.zst").size());
    }
  }

  @Test
  void aWriterThatEndsRightAfterItsFirstSnapshotLeavesNoGap() throws IOException {
    writer().close();
    for (var part : backup.files(".pb.zst")) {
      Files.delete(part);
    }
    nodes.put("key", "while no writer runs");
    var between = nodes.state();
    nodes.put("key", "later");
    writer().close();

    assertEquals(between, backup.restore("--at=" + between.revision()));
    assertEquals("", backup.run("verify").err());
  }

  @Test
  void changesThatTheClusterGaveUpAreAGap() throws IOException {
    try (var writer = writer()) {
      var before = writeParts(writer, 2);
      try (var elsewhere =
          new SteppedWriter(Files.createDirectory(directory.resolve("elsewhere")), nodes.client)) {
        long revision = writeParts(elsewhere, 3).revision();
        elsewhere.moveHold();
        nodes.compact(revision);
      }
      var after = writeParts(writer, 3);

      var listed = backup.run("list").out();
      assertTrue(listed.contains("GAP       revision " + before.revision()), listed);
      var verified = backup.run("verify");
      assertTrue(verified.exit() == 0 && verified.err().contains("has a gap"), verified.err());
      backup.restoreFails(
          "NotCovered", "it goes on at revision", "--at=" + (before.revision() + 1));
      backup.restoreFails(
          "NotCovered", "good up to revision " + after.revision(), "--at=2999-01-01T00:00Z");
      backup.restoreFails("NotCovered", "too early", "--at=2000-01-01T00:00Z");
      assertEquals(before, backup.restore("--at=" + before.revision()));
      assertEquals(after, backup.restore());
    }
  }

  @Test
  void retentionKeepsTheLastGoodChain() throws IOException {
    try (var writer = writer()) {
      var kept = writeParts(writer, 3);
      backup.ok("save");
      writeParts(writer, 3);
      backup.ok("save");
      var last = writeParts(writer, 3);
      var snapshots = backup.files(".db.zst");
      harm(snapshots.getLast(), "damaged");
      var foreign = Files.createFile(snapshots.getFirst().resolveSibling("notes.txt"));

      assertEquals(0, backup.ok("prune", "--retention=1d").get("objects").getAsInt());
      assertEquals(
          backup.ok("prune", "--retention=1ms", "--dry-run"),
          backup.ok("prune", "--retention=1ms"));

      assertEquals(snapshots.subList(1, 3), backup.files(".db.zst"));
      assertTrue(Files.exists(foreign));
      assertEquals(kept, backup.restore("--at=" + kept.revision()));
      assertEquals(last, backup.restore());
      Files.delete(snapshots.getLast());
      backup.ok("verify");
    }
  }

  private String newIdentity(String file) throws Exception {
    var keys = new X25519KeyPairGenerator().generateKeyPair();
    Files.writeString(directory.resolve(file), "# a comment\n" + keys.getPrivate() + "\n");
    return keys.getPublic().toString();
  }

  @Test
  void onlyItsRecipientsReadAnEncryptedBackup() throws Exception {
    newIdentity("stranger");
    try (var writer = writer(newIdentity("first"), newIdentity("second"))) {
      var last = writeParts(writer, 3);
      assertEquals(List.of(), backup.files(".zst"));
      writer.merge();
      assertFalse(backup.ok("verify").get("restored").getAsBoolean());
      backup.ok("save");
      Files.delete(directory.resolve("target/settings.json"));
      backup.fails("InvalidOption", "give --recipient", "save");
      assertEquals(List.of(), backup.files(".zst"));
      backup.restoreFails("WrongIdentity", "--identity FILE");
      backup.restoreFails("WrongIdentity", "no key", "--identity=" + directory.resolve("stranger"));
      assertEquals(last, backup.restore("--identity=" + directory.resolve("first")));
      Files.writeString(
          directory.resolve("stranger"),
          Files.readString(directory.resolve("second")),
          StandardOpenOption.APPEND);
      assertEquals(last, backup.restore("--identity=" + directory.resolve("stranger")));
    }
  }

  @Test
  void aRestoredClusterHasATimelineOfItsOwn() throws IOException {
    try (var writer = writer()) {
      var early = writeParts(writer, 1);
      var last = writeParts(writer, 3);
      assertEquals(
          last.revision() + 1000,
          backup.restore("--at=" + early.revision(), "--bump-revision=1000").revision());
      try (var restored =
          new Nodes(
              directory, 1, "--from-snapshot=" + backup.restoredFile(), "--bump-revision=0")) {
        assertEquals(early.keys(), restored.state().keys());
        Backup.inDirectory(directory, restored.endpoints()).ok("save");
        assertEquals(restored.state(), backup.restore());

        try (var next = new SteppedWriter(directory.resolve("target"), restored.client)) {
          assertEquals("[]", next.status().get("unrelatedTimelines").toString());
          assertTrue(next.status().get("restored").getAsBoolean());
        }
        Backup.inDirectory(directory, restored.endpoints())
            .fails("NotCovered", "add --timeline", "restore", "--at=" + last.revision(), "--all");
      }
      assertEquals(last, backup.restore("--at=" + last.revision()));

      var first = backup.ok("save").get("timeline").getAsString();
      backup.restoreFails("AmbiguousTimeline", first);
      assertEquals(
          last.revision() + 1001,
          backup.restore("--timeline=" + first, "--bump-revision=1").revision());
    }
  }

  @Test
  void aRestoreReplacesAFileOnlyOnRequest() throws IOException {
    backup.ok("save");
    var file = Files.writeString(directory.resolve("monday.db"), "the last copy");

    backup.fails("InvalidOption", "add --overwrite", "restore", "--output=" + file);
    assertEquals("the last copy", Files.readString(file));

    backup.ok("restore", "--output=" + file, "--overwrite");
    assertEquals(nodes.state(), State.ofSnapshot(file, Files.createTempDirectory(directory, "")));
  }

  @Test
  void aRequestForAMomentDoesNotUndoWhatItsFirstRestoreHasBegun() throws IOException {
    try (var writer = writer()) {
      var earlier = writeParts(writer, 1);
      var moment = writeParts(writer, 1);
      writeParts(writer, 1);
      var at = "--at=" + moment.revision();
      assertEquals(moment, backup.restore(at, "--once"));
      try (var restored =
          new Nodes(directory, 1, "--from-snapshot", backup.restoredFile().toString())) {
        restored.put("after the restore", "");
        var next = Backup.inDirectory(directory, restored.endpoints()).ok("save");

        backup.restoreFails(
            "AmbiguousTimeline", "gone on as " + next.get("timeline").getAsString(), at, "--once");
        assertEquals(restored.state(), backup.restore("--once"));
      }
      assertEquals(earlier, backup.restore("--at=" + earlier.revision(), "--once"));
      assertEquals(moment, backup.restore(at));
    }
  }

  @Test
  void anEarlierSnapshotDoesNotPassForTheNewest() throws IOException {
    nodes.put("key", "first");
    backup.ok("save");
    var first = nodes.state();
    nodes.put("key", "second");
    backup.ok("save");
    Files.delete(backup.files(".db.zst").getLast());

    backup.restoreFails("NotCovered", "with --at " + first.revision());
    assertEquals(first, backup.restore("--at=" + first.revision()));
  }

  @Test
  void theFirstChangesAfterTheOnlySnapshotAreMissed() throws IOException {
    try (var writer = writer()) {
      writeParts(writer, 1);
      backup.ok("save");
      backup.ok("prune", "--retention=1ms");
      writeParts(writer, 1);
      var lost = backup.files(".pb.zst");
      var time = nodes.awaitMark();
      writeParts(writer, 1);

      for (var part : lost) {
        Files.delete(part);
      }

      backup.restoreFails("NotCovered", "good up to", "--at=" + time);
      assertTrue(backup.run("list").out().contains("GAP"));
    }
  }

  @Test
  void aMissingSnapshotAmongSnapshotsIsAGap() throws IOException {
    var times = new ArrayList<Instant>();
    var states = new ArrayList<State>();
    for (int i = 0; i < 3; i++) {
      nodes.put("key", "snapshot " + i);
      backup.ok("save");
      times.add(Instant.now());
      states.add(nodes.state());
    }
    Files.delete(backup.files(".db.zst").get(1));

    assertEquals(states.get(0), backup.restore("--at=" + times.get(0)));
    backup.restoreFails("NotCovered", "it goes on at", "--at=" + times.get(1));
    backup.fails("Damaged", "is missing", "verify");
    assertTrue(backup.run("list").out().contains("GAP"));
  }

  @Test
  void changesThatDifferFromTheClusterFailTheTestAndTheRestore() throws IOException {
    try (var writer = writer()) {
      long revision = writeParts(writer, 3).revision();
      nodes.awaitMark();
      writer.upload();
      var test = writer.test().getAsJsonObject("lastTest");
      assertEquals(revision, test.get("comparedRevision").getAsLong());

      var repository = writer.repository();
      var part =
          repository.timelines().getLast().objects().stream()
              .filter(object -> object.extent().through().getRevision() == revision - 1)
              .findFirst()
              .orElseThrow();
      var pages = new ArrayList<ChangesResponse.Builder>();
      repository.readChanges(part, part.extent().after(), page -> pages.add(page.toBuilder()));
      for (var entry : pages.getLast().getRecordsBuilderList()) {
        if (entry.hasEvent()) {
          entry.getEventBuilder().setLease(7);
        }
      }
      repository.target().delete(part.name());
      repository.write(
          part.timeline(),
          part.kind(),
          out -> {
            pages.getLast().build().writeDelimitedTo(out);
            return part.extent();
          });
      // Without its lineage, nothing but the digest can tell the change.
      for (var next : repository.timelines().getLast().objects()) {
        if (next.hasChanges() && next.extent().after().equals(part.extent().through())) {
          pages.clear();
          repository.readChanges(next, next.extent().after(), page -> pages.add(page.toBuilder()));
          repository.target().delete(next.name());
          repository.write(
              next.timeline(),
              next.kind(),
              out -> {
                pages.getLast().clearLineage().build().writeDelimitedTo(out);
                return next.extent();
              });
        }
      }

      var text = "differs from the cluster at revision " + revision + ": it has other keys";
      backup.fails("Damaged", text, "verify");
      backup.restoreFails("Damaged", text);
      assertEquals("TestRestoreFailed", writer.test().get("reason").getAsString());
    }
  }

  @Test
  void aSnapshotForAnotherKeyCostsNoBackup() throws Exception {
    var team = "--identity=" + directory.resolve("team");
    try (var writer = writer(newIdentity("team"))) {
      writeParts(writer, 2);
      var other = "--recipient=" + newIdentity("other");
      assertTrue(backup.run("save", other).err().contains("--remember"));
      var last = writeParts(writer, 2);

      assertEquals(0, backup.ok("prune", "--retention=1ms").get("objects").getAsInt());
      assertEquals(last, backup.restore(team));

      backup.ok("save", other, "--remember");
      backup.ok("prune", "--retention=1ms");
      assertEquals(1, backup.files(".db.zst.age").size());
      backup.restoreFails("WrongIdentity", "no key", team);
    }
  }

  @Test
  void aRunningWriterFollowsANewKeyAndRefillsAnEmptiedTarget() throws Exception {
    var key = directory.resolve("late");
    try (var writer = writer()) {
      backup.ok("save", "--recipient=" + newIdentity("late"));
      writer.lookAtTarget();
      var plain = backup.files(".zst");
      writeParts(writer, 2);
      assertEquals(plain, backup.files(".zst"));

      for (var file : backup.files("")) {
        if (Files.isRegularFile(file)) {
          Files.delete(file);
        }
      }
      writeParts(writer, 1);
      backup.fails("InvalidOption", "give --recipient", "save");
      writer.lookAtTarget();
      var last = writeParts(writer, 1);

      assertEquals(last, backup.restore("--identity=" + key));
      backup.ok("save");
      assertEquals(List.of(), backup.files(".zst"));
      backup.fails(
          "InvalidOption", "secret key", "restore", "--identity=" + key, "--output=" + key);
    }
  }

  @Test
  void aStrangerChangesNoSettingOfTheTarget() throws Exception {
    var own = backup.ok("save").get("timeline").getAsString();
    try (var stranger = new Nodes(directory, 1);
        var _ =
            new SteppedWriter(
                directory.resolve("target"), stranger.client, newIdentity("theirs"))) {
      Backup.inDirectory(directory, stranger.endpoints()).ok("save", "--recipient=none");
    }
    assertFalse(Files.exists(directory.resolve("target/settings.json")));
    var inside = List.of(backup.target().getFirst() + "/" + own);
    new Backup(directory, inside, backup.endpoints())
        .restoreFails("InvalidOption", "but it has full/", "--optional");
  }

  @Test
  void aFailedTestRestoreIsReportedAndMended() throws Exception {
    try (var writer = writer()) {
      writeParts(writer, 2);
    }
    harm(backup.files(".db.zst").getFirst(), "damaged");
    try (var writer = new WriterProcess(backup)) {
      writer.awaitReason("TestRestoreFailed");
      assertTrue(writer.get("/metrics").contains("\nkelvin_backup_last_test_success 0.0\n"));
      writer.await("mended", () -> writer.status().getAsJsonArray("snapshots").size() > 1);
    }
    assertEquals(nodes.state(), backup.restore());
  }
}
