package dev.kelvin.operator.model;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.decide.Decide;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Lives of many clusters, each from a seed: the same ones every time. {@code
 * -Dkelvin.operator.seed=N} replays one; {@code -Dkelvin.operator.seeds=N} runs so many fresh ones.
 */
class ModelClusterTest {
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
    int moves = 0;
    int evacuations = 0;
    for (long seed = 0; seed < seeds; seed++) {
      var scenario = Scenario.withMoves(seed, Decide::decide);
      scenario.run();
      moves += scenario.story().contains("it moves to a new volume") ? 1 : 0;
      evacuations += scenario.story().contains("ForceDeletePod") ? 1 : 0;
    }
    assertTrue(
        Math.min(moves, evacuations) > seeds / 4,
        "only %d lives with a move, and %d with a dead machine".formatted(moves, evacuations));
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
