package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Wanted;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the status says of members that give the operator no answer. */
class QuorumTest {
  private static Given silent(int... ordinals) {
    var given = Given.cluster(3);
    for (int ordinal : ordinals) {
      given.pod(ordinal).unreachable = Instant.EPOCH;
    }
    return given;
  }

  private static void assertUnknown(Given given) {
    var available = given.condition(Condition.Type.AVAILABLE);
    assertFalse(available.known());
    assertEquals("MembersUnreachable", available.reason());
    assertFalse(given.decision().conditions().toString().contains("recovery"));
  }

  @Test
  void readyPodsOrAFollowerAreSignsOfALeader() {
    assertUnknown(silent(0, 1, 2));
    assertUnknown(silent(0, 1));
    var starved = silent(0, 1);
    starved.pods.values().forEach(pod -> pod.ready = false);
    assertUnknown(starved);
    var cutOffTogether = silent(0, 1);
    cutOffTogether.leader = -1;
    assertUnknown(cutOffTogether);
  }

  @Test
  void noRecoveryBeginsWhileTheClusterSeemsToServe() {
    var given = silent(0, 1);
    given.leader = -1;
    given.wish = Optional.of(new Wanted.RecoveryWish("first", "demo-2"));
    assertEquals("RecoveryWaits", given.waits());
  }

  @Test
  void aVoterThatTheLeaderHearsIsHealthy() {
    var given = silent(1, 2);
    assertEquals("3 of 3 voters are healthy", given.condition(Condition.Type.AVAILABLE).message());
    assertEquals(3, given.decision().summary().ready());
    assertEquals("MembersUnreachable", given.condition(Condition.Type.DEGRADED).reason());
  }

  @Test
  void theQuorumIsLostOnlyIfKubernetesAgreesAndARecoveryIsAdvisedAfterMinutes() {
    var given = Given.cluster(3);
    given.leader = -1;
    given.pod(0).unreachable();
    given.pod(1).unreachable();
    assertTrue(given.condition(Condition.Type.AVAILABLE).known());
    assertEquals("MembersUnreachable", given.waits());
    given.pod(0).down();
    given.outages.put(1, new Placement.Outage(Given.NOW, false));
    assertEquals("QuorumLost", given.waits());
    for (int minutes : List.of(0, 2, 4)) {
      given.unavailableSince = Optional.of(Given.NOW.minus(Duration.ofMinutes(minutes)));
      var said = given.condition(Condition.Type.DEGRADED).message();
      assertTrue(said.contains("demo-2 has the most data"), said);
      assertEquals(minutes == 4, said.contains("spec.recovery"), said);
    }
  }

  @Test
  void aSilentPodIsNotRestartedInTheFirstMinutesWithoutALeader() {
    var given = silent(0, 1, 2);
    given.outdated(0, 1, 2);
    given.pods.values().forEach(pod -> pod.ready = false);
    given.unavailableSince = Optional.of(Given.NOW);
    assertInstanceOf(Step.Wait.class, given.step());
    given.unavailableSince = Optional.of(Instant.EPOCH);
    assertInstanceOf(Step.DeletePod.class, given.step());
  }
}
