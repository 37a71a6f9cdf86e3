package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.facts.Backups;
import dev.kelvin.operator.facts.Backups.Leftover;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import dev.kelvin.operator.facts.WriterStatus;
import dev.kelvin.operator.facts.WriterStatus.Point;
import dev.kelvin.operator.facts.WriterStatus.Span;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackingUpTest {
  private static final Span SPAN = new Span(new Point(1, "Monday"), new Point(9, "Tuesday"));
  private final Given given = Given.cluster(3);

  private void writerSays(boolean healthy, String reason, double lagSeconds, Span... gaps) {
    var writer =
        new WriterStatus(
            healthy, reason, "why", true, lagSeconds, SPAN, List.of(gaps), null, null, null);
    given.backups =
        new Backups(
            Optional.of("s3://b"),
            Optional.of(writer),
            false,
            Optional.empty(),
            Optional.empty(),
            Leftover.HARMLESS);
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
  @CsvSource({"NOT_RESTORED, BackupNotRestored", "PINNED, RestorePinned", "HARMLESS, NoRisk"})
  void aRestoreInTheSpecOfARunningClusterIsExplained(Leftover leftover, String reason) {
    given.backups =
        new Backups(
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            leftover);
    assertEquals(reason, given.condition(Condition.Type.AT_RISK).reason());
  }
}
