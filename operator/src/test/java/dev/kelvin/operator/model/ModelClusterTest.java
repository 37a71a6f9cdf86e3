package dev.kelvin.operator.model;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.decide.Decide;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Lives of many clusters, each from a seed: the same ones every time. {@code
 * -Dkelvin.operator.seed=N} replays one; {@code -Dkelvin.operator.seeds=N} runs so many fresh ones.
 */
class ModelClusterTest {
  /** What the lives with replacements must reach, so that their checks mean something. */
  private static final List<String> EVENTS =
      List.of(
          "why=it moves to a new volume",
          "why=its replacement was requested",
          "ForceDeletePod",
          "advice: add one",
          "advice: kubectl delete",
          "advice: is cordoned",
          "advice: Unschedulable",
          "upgrade in the middle of a move");

  /** The API server refuses a template now and then: seeds below 0. */
  @Test
  void everySpecIsReachedWithoutDataLossAlsoIfSomeAreRefused() {
    for (long seed = -1; seed > -100; seed--) {
      new Scenario(seed, Decide::decide).run();
    }
  }

  /** People change users, their passwords and the Secrets. */
  @Test
  void everySpecWithUsersIsReachedAndTheOperatorCanAlwaysLogIn() {
    for (long seed = Scenario.WITH_USERS - 1; seed > Scenario.WITH_USERS - 100; seed--) {
      new Scenario(seed, Decide::decide).run();
    }
  }

  @Test
  void aClusterStartsEmptyOnlyIfTheTargetInItsSpecHasNoBackup() {
    for (long seed = -1; seed > -200; seed--) {
      Scenario.withOptionalRestore(seed).run();
    }
  }

  /** Below 0, the seeds also change TLS. */
  @Test
  void aClusterSleepsAfterItsLastBackupAndWakesWithItsData() {
    int seeds = Integer.getInteger("kelvin.operator.seeds", 300);
    for (long seed = -seeds / 2; seed < seeds / 2; seed++) {
      Scenario.withHibernation(seed).run();
    }
  }

  @Test
  void membersMoveToOtherVolumesAndAwayFromDeadMachinesWithoutDataLoss() {
    int seeds = Integer.getInteger("kelvin.operator.seeds", 200);
    long first = Long.getLong("kelvin.operator.seed", 0);
    var lives = new TreeMap<String, Integer>();
    for (long seed = first; seed < first + seeds; seed++) {
      var scenario = Scenario.withMoves(seed, Decide::decide);
      scenario.run();
      for (var event : EVENTS) {
        lives.merge(event, scenario.story().contains(event) ? 1 : 0, Integer::sum);
      }
    }
    assertTrue(Collections.min(lives.values()) >= seeds / 25, "too few lives have these: " + lives);
  }

  @Test
  void everySpecIsReachedOrWaitedForWithoutDataLoss() {
    Long replay = Long.getLong("kelvin.operator.seed");
    if (replay != null) {
      new Scenario(replay, Decide::decide).run();
      return;
    }
    var fresh = Optional.ofNullable(Integer.getInteger("kelvin.operator.seeds"));
    var seeds =
        fresh.map(n -> new Random().longs(n)).orElseGet(() -> LongStream.range(0, 500)).toArray();
    int reached = 0;
    for (long seed : seeds) {
      var scenario = new Scenario(seed, Decide::decide);
      scenario.run();
      if (scenario.operator.last.operation().isEmpty()) {
        reached++;
      }
    }
    assertTrue(
        reached > seeds.length * 3 / 4,
        "only %d of %d reached the spec".formatted(reached, seeds.length));
  }
}
