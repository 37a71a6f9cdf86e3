package dev.kelvin.operator.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.decide.Condition;
import dev.kelvin.operator.decide.Decide;
import dev.kelvin.operator.decide.Step;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Recorded;
import dev.kelvin.operator.facts.Recovery;
import dev.kelvin.operator.facts.Standby;
import dev.kelvin.operator.facts.Wanted;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What people fear, told to the model one story at a time. */
class ModelStoriesTest {
  private static final int SIZE = 3;

  private static Scenario threeMembers(long seed) {
    var scenario = new Scenario(seed, Decide::decide);
    var w = scenario.kube.wanted;
    scenario.kube.wanted =
        new Wanted(
            w.name(),
            w.generation(),
            SIZE,
            "template 0",
            false,
            false,
            10,
            false,
            true,
            w.founding(),
            w.recovery(),
            false,
            List.of(),
            Standby.Wish.PRIMARY,
            "",
            Optional.empty(),
            false,
            0);
    scenario.peace(150);
    assertEquals(SIZE, scenario.raft.truth().voters().size(), scenario.story());
    return scenario;
  }

  private static void loseAllBut(Scenario scenario, int survivor) {
    for (int ordinal = 0; ordinal < SIZE; ordinal++) {
      if (ordinal != survivor) {
        scenario.kube.loseVolume(ordinal, ordinal % 2 == 0);
      }
    }
  }

  private static Scenario asleep(long seed) {
    var scenario = threeMembers(seed);
    scenario.hibernate(true);
    scenario.peace(50);
    assertTrue(scenario.kube.pods.isEmpty(), scenario.story());
    return scenario;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void aClusterWakesWithItsDataAfterTheLossOfAVolumeAndOfItsStatusAndShrinksThen(long seed) {
    var scenario = asleep(seed);
    var written = List.copyOf(scenario.raft.committed);
    scenario.kube.loseVolume((int) (seed % SIZE), true);
    scenario.kube.writeStatus(Recorded.NOTHING);
    if (seed > SIZE) {
      scenario.kube.set = null;
    }
    scenario.spec(Scenario.change(scenario.kube.wanted, 1, "template 1", 10, false));
    scenario.peace(10);
    assertTrue(scenario.kube.pods.isEmpty(), scenario.story());
    scenario.hibernate(false);
    scenario.peace(200);
    assertEquals(1, scenario.raft.truth().members().size(), scenario.story());
    assertEquals(written, scenario.raft.leader().orElseThrow().disk.log.subList(0, written.size()));
  }

  @ParameterizedTest
  @CsvSource({"2, QuorumLost", "3, DataGone"})
  void aClusterThatHasLostMostVolumesInItsSleepIsNotFoundedAgain(int lost, String reason) {
    var scenario = asleep(lost);
    for (int ordinal = 0; ordinal < lost; ordinal++) {
      scenario.kube.loseVolume(ordinal, true);
    }
    scenario.peace(1);
    assertTrue(
        condition(scenario, Condition.Type.AT_RISK).contains("gone: data-demo-0, data-demo-1"));
    scenario.hibernate(false);
    scenario.peace(200);
    assertEquals(reason, ((Step.Wait) scenario.operator.last.step()).reason(), scenario.story());
    assertEquals(1, scenario.raft.foundings.size());
  }

  /** What is restored besides the content of the volumes. */
  enum Restore {
    IN_PLACE,
    CLAIMS,
    CLAIMS_WITHOUT_STATUS
  }

  private static Scenario restored(long seed, Restore restore) {
    var scenario = threeMembers(seed);
    var kube = scenario.kube;
    var setBack = scenario.raft.copyVolumes();
    scenario.peace(30);
    setBack.run();
    if (restore != Restore.IN_PLACE) {
      List.copyOf(kube.claims.values()).forEach(kube::createAgain);
    }
    if (restore == Restore.CLAIMS_WITHOUT_STATUS) {
      kube.writeStatus(Recorded.NOTHING);
    }
    // The operator never reads objects from before a restore.
    scenario.peace(1);
    return scenario;
  }

  @ParameterizedTest
  @EnumSource
  void volumesThatWentBackTogetherCauseOneSkip(Restore restore) {
    for (long seed = 0; seed < 10; seed++) {
      var scenario = restored(seed, restore);
      scenario.peace(100);
      assertEquals(1, scenario.raft.skips, scenario.story());
      assertTrue(scenario.operator.last.holds(Condition.Type.READY), scenario.story());
    }
  }

  @ParameterizedTest
  @EnumSource
  void revisionsAreSkippedWhereverTheOperatorDies(Restore restore) {
    for (long seed = 0; seed < 50; seed++) {
      var scenario = restored(seed, restore);
      scenario.mishaps(50);
      int skips = scenario.raft.skips;
      assertTrue(skips > 0, scenario.story());
      scenario.peace(50);
      assertEquals(skips, scenario.raft.skips, scenario.story());
      assertTrue(scenario.operator.last.holds(Condition.Type.READY), scenario.story());
    }
  }

  private static String condition(Scenario scenario, Condition.Type type) {
    return scenario.operator.last.conditions().stream()
        .filter(c -> c.type() == type)
        .map(Object::toString)
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void aLostQuorumIsReportedWithItsRemedyAndNotRepairedAutomatically(long seed) {
    var scenario = threeMembers(seed);
    int survivor = (int) (seed % SIZE);
    loseAllBut(scenario, survivor);
    scenario.peace(200);
    assertEquals(
        "QuorumLost", ((Step.Wait) scenario.operator.last.step()).reason(), scenario.story());
    var said = condition(scenario, Condition.Type.DEGRADED);
    assertTrue(said.contains("1 of 3 voters answer"), said);
    assertTrue(said.contains("survivor: demo-" + survivor), said);
    assertEquals(1, scenario.raft.foundings.size());
    assertEquals(0, scenario.raft.recoveries);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void aLostQuorumIsMendedOnceWhenAskedForByName(long seed) {
    var scenario = threeMembers(seed);
    long before = scenario.raft.truth().cluster();
    int survivor = (int) (seed % SIZE);
    loseAllBut(scenario, survivor);
    scenario.peace(20);
    scenario.wish("lost two", survivor);
    for (int i = 0; i < 300; i++) {
      if (i % 37 == 0) {
        scenario.kube.writeStatus(Recorded.NOTHING);
      }
      scenario.peace(1);
    }
    scenario.peace(100);
    var truth = scenario.raft.truth();
    assertEquals(1, scenario.raft.recoveries, scenario.story());
    assertTrue(truth.cluster() != before && truth.ancestors().contains(before));
    assertEquals(SIZE, truth.voters().size(), scenario.story());
    assertEquals("AsSpecified", ((Step.Wait) scenario.operator.last.step()).reason());

    // The wish is still there: another loss is another decision.
    loseAllBut(scenario, survivor);
    scenario.kube.writeStatus(Recorded.NOTHING);
    scenario.peace(200);
    assertEquals(1, scenario.raft.recoveries, scenario.story());
    assertEquals("QuorumLost", ((Step.Wait) scenario.operator.last.step()).reason());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void aRecoveryWhoseSurvivorIsLostTooIsFollowedByOneWithAnotherSurvivor(long seed) {
    var scenario = threeMembers(seed);
    scenario.spec(Scenario.change(scenario.kube.wanted, 5, "template 1", 10, false));
    scenario.peace(400);
    assertEquals(5, scenario.raft.truth().voters().size(), scenario.story());
    for (int ordinal = 0; ordinal < 3; ordinal++) {
      scenario.kube.loseVolume(ordinal, true);
    }
    scenario.peace(20);
    int survivor =
        condition(scenario, Condition.Type.DEGRADED).contains("survivor: demo-3") ? 3 : 4;
    scenario.wish("first", survivor);
    for (int i = 0; i < 20 && scenario.kube.status.recovery().isEmpty(); i++) {
      scenario.peace(1);
    }
    scenario.kube.loseVolume(survivor, true);
    scenario.peace(50);
    assertEquals(
        Recovery.Outcome.REFUSED,
        scenario.kube.status.recovery().orElseThrow().outcome(),
        scenario.story());
    scenario.wish("second", 7 - survivor);
    scenario.peace(600);
    assertEquals(1, scenario.raft.recoveries, scenario.story());
    assertEquals(5, scenario.raft.truth().voters().size(), scenario.story());
    assertEquals("AsSpecified", ((Step.Wait) scenario.operator.last.step()).reason());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aRecoveryRequestedDuringAQuorumIsRefusedForGood(long seed) {
    var scenario = threeMembers(seed);
    scenario.wish("too early", 1);
    scenario.peace(20);
    assertEquals(
        Recovery.Outcome.REFUSED,
        scenario.kube.status.recovery().orElseThrow().outcome(),
        scenario.story());
    loseAllBut(scenario, 1);
    scenario.peace(200);
    assertEquals(0, scenario.raft.recoveries, scenario.story());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void aResourceMadeAgainOverItsVolumesGoesOnAsTheSameCluster(long seed) {
    var scenario = threeMembers(seed);
    long before = scenario.raft.truth().cluster();
    scenario.kube.set = null;
    scenario.kube.pods.values().forEach(scenario.kube::delete);
    scenario.kube.pods.clear();
    scenario.kube.budget = 0;
    scenario.kube.writeStatus(Recorded.NOTHING);
    if (seed % 2 == 0) {
      // The first pod's volume is blank on top of it.
      scenario.kube.loseVolume(0, seed % 4 == 0);
    }
    scenario.peace(300);
    assertEquals(1, scenario.raft.foundings.size(), scenario.story());
    assertEquals(before, scenario.raft.truth().cluster());
    assertEquals("AsSpecified", ((Step.Wait) scenario.operator.last.step()).reason());
    assertEquals(SIZE, scenario.raft.truth().voters().size());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void aRolloutWithoutFaultsTransfersLeadershipExactlyOnce(long seed) {
    var scenario = threeMembers(seed);
    int before = scenario.raft.transfers;
    scenario.spec(Scenario.change(scenario.kube.wanted, SIZE, "template 1", 10, false));
    scenario.peace(300);
    assertEquals("AsSpecified", ((Step.Wait) scenario.operator.last.step()).reason());
    assertEquals(before + 1, scenario.raft.transfers, scenario.story());
    assertTrue(
        scenario.kube.pods.values().stream().allMatch(p -> p.revision.contains("template 1")));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void anAlarmIsReportedWhileItIsActiveAndBlocksNothing(long seed) {
    var scenario = threeMembers(seed);
    var first = scenario.raft.truth().voters().getFirst();
    scenario.raft.alarms = List.of(new NodeStatus.Alarm(first.id(), "NOSPACE"));
    scenario.spec(Scenario.change(scenario.kube.wanted, 5, "template 1", 10, false));
    scenario.peace(400);
    assertEquals("AsSpecified", ((Step.Wait) scenario.operator.last.step()).reason());
    assertEquals(5, scenario.raft.truth().voters().size(), scenario.story());
    var said = condition(scenario, Condition.Type.DEGRADED);
    assertTrue(said.contains("AlarmNoSpace"), said);
    assertTrue(said.contains("alarm NOSPACE of demo-" + first.ordinal()), said);
    scenario.raft.alarms = List.of();
    scenario.peace(1);
    assertTrue(condition(scenario, Condition.Type.DEGRADED).contains("AllWell"));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void aSpecThatIsRefusedKeepsNoLostMemberFromBeingReplaced(long seed) {
    var scenario = threeMembers(seed);
    var before = scenario.raft.truth().voters();
    scenario.spec(Scenario.change(scenario.kube.wanted, SIZE, "refused 1", 10, false));
    scenario.peace(10);
    scenario.kube.loseVolume(2, true);
    scenario.peace(200);
    assertEquals(3, scenario.raft.truth().voters().size(), scenario.story());
    assertNotEquals(before, scenario.raft.truth().voters());
    assertTrue(condition(scenario, Condition.Type.STALLED).contains("says the model"));
    scenario.spec(Scenario.change(scenario.kube.wanted, SIZE, "template 2", 10, false));
    scenario.peace(200);
    assertEquals("AsSpecified", ((Step.Wait) scenario.operator.last.step()).reason());
    assertTrue(condition(scenario, Condition.Type.READY).contains("true"));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void aBadTemplateStopsAtTheFirstPodAndSettingItBackMendsIt(long seed) {
    var scenario = threeMembers(seed);
    scenario.spec(Scenario.change(scenario.kube.wanted, SIZE, "bad 1", 10, false));
    scenario.peace(400);
    assertEquals(
        1,
        scenario.kube.pods.values().stream().filter(p -> p.revision.contains("bad")).count(),
        scenario.story());
    assertTrue(
        condition(scenario, Condition.Type.PROGRESSING).contains("DeadlineExceeded"),
        condition(scenario, Condition.Type.PROGRESSING));
    assertTrue(scenario.raft.leader().isPresent());
    scenario.spec(Scenario.change(scenario.kube.wanted, SIZE, "template 0", 10, false));
    scenario.peace(200);
    assertEquals("AsSpecified", ((Step.Wait) scenario.operator.last.step()).reason());
  }
}
