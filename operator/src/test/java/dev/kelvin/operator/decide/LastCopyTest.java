package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.NodeStatus.State;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * No step and no advice costs the last copy of the data, and damage is healed where that is safe.
 */
class LastCopyTest {
  private static void damage(Given given, int ordinal) {
    given.pod(ordinal).state = State.DAMAGED;
    given.pod(ordinal).ready = false;
    given.pod(ordinal).refusal = "000012.sst";
    given.inactive(ordinal);
  }

  private static void deleteClaim(Given given, int ordinal) {
    given.claims.put(ordinal, Given.claim(given.claims.get(ordinal), true, true));
  }

  private static void assertSays(Given given, Condition.Type type, String reason, String text) {
    Agreement.check(given.decision().conditions());
    var condition = given.condition(type);
    assertTrue(condition.holds() && condition.message().contains(text), condition::toString);
    assertEquals(reason, condition.reason());
  }

  @Test
  void damagedMembersAreReplacedOneAtATime() {
    var given = Given.cluster(5);
    damage(given, 1);
    damage(given, 3);
    assertSays(
        given, Condition.Type.DEGRADED, "DataDamaged", "demo-1 has damaged data (000012.sst)");
    assertEquals(new Step.Remove(Given.CLUSTER, 101, 1, "its data is damaged"), given.step());
    given.removeMember(1);
    assertEquals(new Step.SetAside(1, 101), given.step());
    given.pod(1).blank(1001);
    assertInstanceOf(Step.Join.class, given.step());
    given.addPod(1);
    given.members.add(Given.member(1, false));
    assertEquals(new Step.Remove(Given.CLUSTER, 103, 3, "its data is damaged"), given.step());
  }

  @Test
  void damagedDataStaysWhileAnotherMemberIsInDoubt() {
    var given = Given.cluster(3);
    damage(given, 1);
    given.pod(2).unreachable();
    assertInstanceOf(Step.Wait.class, given.step());
    given.removeMember(1);
    assertEquals("QuorumAtRisk", given.waits());
  }

  @Test
  void damageWithoutAQuorumIsLeftToPeople() {
    for (int size : List.of(1, 3)) {
      var given = Given.cluster(size);
      given.leader = -1;
      damage(given, 0);
      damage(given, size - 1);
      assertSays(given, Condition.Type.STALLED, "DataDamaged", "nothing is deleted");
    }
  }

  @Test
  void theOnlyPodStaysWhileItsVolumeIsBeingDeleted() {
    var given = Given.cluster(1);
    deleteClaim(given, 0);
    assertSays(
        given, Condition.Type.DEGRADED, "VolumeBeingDeleted", "run kubectl kelvin replace demo-0");
    assertEquals(1, given.decision().budget());
    given.outdated(0);
    assertEquals("DataWouldBeLost", given.waits());
    given.pod(0).down();
    assertInstanceOf(Step.Wait.class, given.step());
  }

  @Test
  void aClusterDoesNotShrinkToAVolumeThatIsBeingDeleted() {
    var given = Given.cluster(3);
    given.replicas = 1;
    deleteClaim(given, 0);
    assertEquals("DataWouldBeLost", given.waits());
  }

  @Test
  void theClaimsOfRemovedMembersThatPreventARestoreAreNamed() {
    var given = Given.cluster(5);
    given.replicas = 3;
    given.leader = -1;
    given.founding = Optional.of("with the snapshot");
    for (int ordinal = 0; ordinal < 5; ordinal++) {
      if (ordinal < 3) {
        given.pod(ordinal).blank(2000 + ordinal);
      } else {
        given.pod(ordinal).state = State.REMOVED;
        given.claims.put(
            ordinal,
            new Claim(
                ordinal,
                "old",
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
      }
    }
    assertSays(
        given, Condition.Type.STALLED, "SnapshotNotUsed", "claims data-demo-3, data-demo-4.");
    given.founding = Optional.empty();
    assertSays(given, Condition.Type.STALLED, "DataGone", "keep data-demo-3, data-demo-4,");
  }

  @Test
  void aDiskThatFillsUpIsARiskOfAReadyCluster() {
    var given = Given.cluster(3);
    given.pod(1).fillsUp = true;
    assertSays(given, Condition.Type.AT_RISK, "DiskFillsUp", "demo-1");
    assertTrue(given.condition(Condition.Type.READY).holds());
  }
}
