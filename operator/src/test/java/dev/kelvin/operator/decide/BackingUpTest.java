package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.facts.Backups;
import dev.kelvin.operator.facts.Backups.Leftover;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import dev.kelvin.operator.facts.WriterStatus;
import dev.kelvin.operator.facts.WriterStatus.Point;
import dev.kelvin.operator.facts.WriterStatus.Span;
import dev.kelvin.operator.facts.WriterStatus.Timeline;
import dev.kelvin.operator.report.Story;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackingUpTest {
  private static final Span SPAN = new Span(new Point(1, "Monday"), new Point(9, "Tuesday"));
  private final Given given = Given.cluster(3);
  private List<Timeline> unrelated = List.of();
  private boolean restored;
  private Leftover leftover = Leftover.HARMLESS;

  private void writerSays(boolean healthy, String reason, double lagSeconds, Span... gaps) {
    var writer =
        new WriterStatus(
            healthy,
            reason,
            "why",
            true,
            lagSeconds,
            SPAN,
            List.of(gaps),
            null,
            null,
            null,
            unrelated,
            restored);
    given.backups =
        new Backups(
            Optional.of("s3://b"),
            Optional.of(writer),
            false,
            Optional.empty(),
            Optional.empty(),
            Set.of(),
            leftover,
            Duration.ZERO);
    given.runs.put(Task.BACKUP, new TaskRun(TaskRun.State.RUNNING, true, ""));
  }

  @ParameterizedTest
  @CsvSource({
    "false, Starting, 0, BackupStarts",
    "true, Running, 2, AsSpecified",
    "true, Running, 61, BackupFails",
    "false, ClusterUnreachable, 5, AsSpecified",
    "false, TargetUnreachable, 61, BackupFails",
    "false, WrongCredentials, 2, BackupFails",
    "false, TestRestoreFailed, 2, BackupFails"
  })
  void readinessFollowsTheWriter(
      boolean healthy, String reason, double lagSeconds, String expected) {
    writerSays(healthy, reason, lagSeconds);
    assertEquals(expected, given.condition(Condition.Type.READY).reason());
    Agreement.check(given.decision().conditions());
  }

  @Test
  void aFailingBackupHoldsUpNoRollingUpdate() {
    writerSays(false, "BucketMissing", 100);
    given.outdated(2);
    assertInstanceOf(Step.DeletePod.class, given.step());
  }

  @Test
  void whatCannotBeRestoredIsARisk() {
    writerSays(true, "OldClusterFormat", 1);
    assertEquals("SnapshotsOnly", given.condition(Condition.Type.AT_RISK).reason());
    writerSays(true, "Running", 1, SPAN);
    assertTrue(
        given.condition(Condition.Type.AT_RISK).message().contains("from Monday to Tuesday"));
  }

  @Test
  void theWriterEndsWithTheField() {
    writerSays(true, "Running", 1);
    given.backups = Backups.NONE;
    assertEquals(new Step.DeleteTask(Task.BACKUP), given.step());
  }

  @ParameterizedTest
  @CsvSource({"NOT_RESTORED, BackupNotRestored", "PINNED, RestorePinned", "PROVISION, NoRisk"})
  void aRestoreInTheSpecOfARunningClusterIsExplained(Leftover leftover, String reason) {
    this.leftover = leftover;
    writerSays(true, "Running", 1);
    assertEquals(reason, given.condition(Condition.Type.AT_RISK).reason());
  }

  @ParameterizedTest
  @CsvSource({"PROVISION, NoRisk", "HARMLESS, SnapshotNotUsed"})
  void theVolumesOfAnEarlierKvClusterAreNoRiskForAProvision(Leftover leftover, String reason) {
    this.leftover = leftover;
    writerSays(true, "Running", 1);
    given.founding = Optional.of("digest with snapshot");
    given.claims.put(
        0,
        new Claim(
            0,
            "claim-0",
            given.marked,
            10,
            10,
            true,
            false,
            true,
            true,
            true,
            "",
            Claim.Origin.OTHER,
            Given.NOW,
            true,
            false,
            0,
            Claim.UidMark.OWN));
    assertEquals(reason, given.condition(Condition.Type.AT_RISK).reason());
  }

  @ParameterizedTest
  @CsvSource({
    "false, HARMLESS, EarlierBackups",
    "false, PROVISION, EarlierBackups",
    "true, PROVISION, BackupsAmbiguous",
    "true, HARMLESS, NoRisk"
  })
  void backupsOfAnUnrelatedClusterAreARisk(boolean restored, Leftover leftover, String reason) {
    this.restored = restored;
    this.leftover = leftover;
    unrelated = List.of(new Timeline("00000000000000a1", SPAN.to()));
    writerSays(true, "Running", 1);
    assertEquals(reason, given.condition(Condition.Type.AT_RISK).reason());
  }

  @Test
  void theEventOfAnEmptyStartNamesTheDataAndTheWayToThem() {
    unrelated =
        LongStream.of(1, 1, 9, 1, 1)
            .mapToObj(revision -> new Timeline("a" + revision, new Point(revision, "Tuesday")))
            .toList();
    writerSays(true, "Running", 1);
    var event = Story.of(null, given.condition(Condition.Type.AT_RISK)).orElseThrow().message();
    for (var part :
        List.of(
            "s3://b has timeline a9 up to revision 9 of Tuesday",
            "and 2 more",
            "spec.bootstrap.fromBackup.timeline",
            "delete the folder")) {
      assertTrue(event.contains(part), event);
    }
  }

  @Test
  void adviceNamesFieldsAndNoOptions() {
    var advice = "choose one with --timeline, or give --identity for s3://b/x--at";
    given.backups =
        new Backups(
            Optional.of("s3://b"),
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.of(advice),
            Set.of(),
            leftover,
            Duration.ZERO);
    given.runs.put(Task.BACKUP, new TaskRun(TaskRun.State.WAITING, true, "give --recipient"));
    assertEquals(
        "the backup fails: give spec.backup.recipients; the backup cannot be restored: choose one with spec.bootstrap.fromBackup.timeline, or give spec.bootstrap.fromBackup.identitySecretName for s3://b/x--at",
        given.condition(Condition.Type.DEGRADED).message());
  }
}
