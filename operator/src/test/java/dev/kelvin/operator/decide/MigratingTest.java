package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.facts.Migration;
import dev.kelvin.operator.facts.Migration.Phase;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import dev.kelvin.operator.facts.TaskRun.State;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MigratingTest {
  private final Given given = Given.cluster(3);

  @BeforeEach
  void follow() {
    given.phase = Phase.FOLLOWING;
    given.migration = Optional.of(new Migration(false, 0, 0, ""));
    run(Task.FOLLOW, State.RUNNING);
  }

  @AfterEach
  void conditionsAgree() {
    Agreement.check(given.decision().conditions());
  }

  private void run(Task task, State state) {
    given.runs.put(task, new TaskRun(state, true, ""));
  }

  @Test
  void theClusterIsReadyOnlyAfterTheCutover() {
    assertEquals("Migrating", given.condition(Condition.Type.READY).reason());
    given.phase = Phase.DONE;
    assertTrue(given.condition(Condition.Type.READY).holds());
  }

  @Test
  void theFollowerRenewsLeasesUntilItExitsAlsoWithoutItsSpec() {
    given.phase = Phase.DONE;
    var deletion = new Step.DeleteTask(Task.FOLLOW);
    for (var migration : List.of(given.migration, Optional.<Migration>empty())) {
      given.migration = migration;
      run(Task.FOLLOW, State.RUNNING);
      assertNotEquals(deletion, given.step());
      run(Task.FOLLOW, State.SUCCEEDED);
      assertEquals(deletion, given.step());
    }
  }

  @Test
  void aMissingSecretIsNamedAndUsesUpNoCutover() {
    given.migration = Optional.of(new Migration(false, 1, 0, ""));
    given.missing.putAll(Map.of(Task.FOLLOW, "no Secret etcd", Task.CUTOVER, "no Secret etcd"));
    assertEquals("MigrationFails", given.waits());
    assertTrue(given.condition(Condition.Type.DEGRADED).message().endsWith("no Secret etcd"));
  }

  @Test
  void onlyAHigherNumberRepeatsACutover() {
    for (int number : List.of(1, 2)) {
      given.migration = Optional.of(new Migration(false, number, 2, "keys differ"));
      assertEquals("CutoverFailed", given.condition(Condition.Type.STALLED).reason());
    }
    given.migration = Optional.of(new Migration(false, 3, 2, "keys differ"));
    assertEquals(new Step.StartTask(Task.CUTOVER), given.step());
  }

  @Test
  void noChangeOfTheSpecInterruptsACutover() {
    run(Task.CUTOVER, State.RUNNING);
    given.migration = Optional.of(new Migration(true, 2, 1, ""));
    assertEquals("Migrating", given.waits());
    given.migration = Optional.empty();
    given.outdated(2);
    assertEquals("Migrating", given.waits());
  }

  @Test
  void aMigrationIsAbandonedOnlyWhenItsFencesAreLifted() {
    given.migration = Optional.of(new Migration(true, 1, 0, ""));
    assertEquals(new Step.DeleteTask(Task.FOLLOW), given.step());
    given.runs.clear();
    assertEquals(new Step.StartTask(Task.ABANDON), given.step());
    given.phase = Phase.ABANDONED;
    assertEquals(new Step.StartTask(Task.ABANDON), given.step());
    run(Task.ABANDON, State.SUCCEEDED);
    assertEquals("MigrationStopped", given.waits());
  }

  @Test
  void membersAreReplacedDuringAMigration() {
    given.outdated(2);
    assertInstanceOf(Step.DeletePod.class, given.step());
  }

  @Test
  void aCutoverThatHasNotStartedInTimeNeverDoes() {
    run(Task.CUTOVER, State.WAITING);
    given.migration = Optional.of(new Migration(false, 1, 1, "Unschedulable"));
    assertEquals(new Step.DeleteTask(Task.CUTOVER), given.step());
  }

  @Test
  void abandoningTooLateIsReported() {
    given.phase = Phase.DONE;
    given.migration = Optional.of(new Migration(true, 1, 1, ""));
    assertEquals("AbandonedTooLate", given.condition(Condition.Type.AT_RISK).reason());
  }
}
