package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Backups;
import dev.kelvin.operator.facts.Refusal;
import dev.kelvin.operator.facts.Standby;
import dev.kelvin.operator.facts.Standby.Role;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class SwitchingTest {
  private static final long TIMELINE = 7;
  private static final long EPOCH = 2;

  private final Given given = Given.cluster(3);

  @BeforeEach
  void withBackups() {
    given.backups =
        new Backups(
            Optional.of("s3://b"),
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            Set.of(),
            Backups.Leftover.HARMLESS,
            Duration.ZERO);
  }

  private void is(Role role, boolean unstored, long lagSeconds, String reason) {
    given.standby =
        new Standby(
            role,
            TIMELINE,
            EPOCH,
            100,
            unstored,
            Duration.ofSeconds(lagSeconds),
            reason,
            "why",
            0,
            90,
            reason.equals("recovered"));
  }

  private void runs(Task task) {
    given.runs.put(task, new TaskRun(TaskRun.State.RUNNING, true, ""));
  }

  @Test
  void aNewStandbyNeverGetsAWriterEvenIfItsDemotionIsRefused() {
    given.standbyWish = new Standby.Wish(true, 0);
    assertEquals(new Step.Demote(Given.CLUSTER, true), given.step());
    given.refusals.add(
        new Refusal(given.step().toString(), Refusal.Reason.REFUSED, "not now", 1, false));
    assertEquals("Demoting", given.waits());
  }

  @Test
  void aStandbyWithAuthenticationFollowsAPrimaryWithout() {
    var none = Optional.of(new Auth.Grants(Map.of(), Map.of()));
    given.auth =
        new Auth(
            none,
            Optional.of(new Auth.Present(false, none, Set.of())),
            "",
            "demo-root",
            Map.of(),
            Set.of(),
            Set.of());
    given.standbyWish = new Standby.Wish(true, 0);
    is(Role.STANDBY, false, 0, "");
    assertEquals(new Step.StartTask(Task.STANDBY), given.step());
  }

  @Test
  void theWriterOfADemotedPrimaryStaysUntilItHasStoredTheLastWrites() {
    given.standbyWish = new Standby.Wish(true, 0);
    runs(Task.BACKUP);
    is(Role.STANDBY, true, 0, "");
    assertEquals(new Step.StartTask(Task.STANDBY), given.step());
    runs(Task.STANDBY);
    assertEquals("Demoting", given.waits());
    is(Role.STANDBY, false, 0, "");
    assertEquals(new Step.DeleteTask(Task.BACKUP), given.step());
    given.runs.remove(Task.BACKUP);
    assertTrue(given.condition(Condition.Type.READY).holds());
    assertEquals("Standby", given.condition(Condition.Type.AVAILABLE).reason());
  }

  @ParameterizedTest
  @CsvSource({"0, PROMOTE", "2, PROMOTE", "3, FAILOVER", "4, PROMOTE"})
  void onlyTheNextEpochFailsOver(long epoch, Task task) {
    is(Role.STANDBY, false, 0, "");
    given.standbyWish = new Standby.Wish(false, epoch);
    runs(Task.STANDBY);
    assertEquals(new Step.DeleteTask(Task.STANDBY), given.step());
    given.runs.clear();
    assertEquals(new Step.StartTask(task), given.step());
    given.standbyWish = new Standby.Wish(true, epoch);
    assertEquals(new Step.StartTask(Task.STANDBY), given.step());
  }

  @ParameterizedTest
  @CsvSource({
    "60, '', AsSpecified",
    "181, '', StandbyLags",
    "2, Damaged, StandbyFails",
    "2, Copying, Copying"
  })
  void readinessFollowsTheStandby(long lagSeconds, String reason, String expected) {
    given.standbyWish = new Standby.Wish(true, 0);
    runs(Task.STANDBY);
    is(Role.STANDBY, false, lagSeconds, reason);
    assertEquals(expected, given.condition(Condition.Type.READY).reason());
    Agreement.check(given.decision().conditions());
  }

  @Test
  void aFencedClusterNamesTheEditThatMakesItAStandbyAndThenWhatItWouldDiscard() {
    is(Role.FENCED, false, 0, "");
    var stalled = given.condition(Condition.Type.STALLED);
    assertEquals("Fenced", stalled.reason());
    assertTrue(stalled.message().contains("set spec.standby to true"), stalled.message());

    given.standbyWish = new Standby.Wish(true, 0);
    runs(Task.STANDBY);
    assertEquals("Copying", given.waits());
    is(Role.FENCED, false, 0, "Fenced");
    assertEquals("why", given.condition(Condition.Type.STALLED).message());
    assertEquals(
        "kelvin diff --prefix '' --at 7; then spec.standbyTimeline 1",
        BackupFields.ofStandby("kelvin diff --prefix '' --at 7; then --timeline 1"));
  }

  @Test
  void aRecoveredClusterGetsTheWriterThatOpensIt() {
    is(Role.FENCED, false, 0, "recovered");
    assertEquals(new Step.StartTask(Task.BACKUP), given.step());
    runs(Task.BACKUP);
    assertEquals("AwaitsRecord", given.waits());
  }
}
