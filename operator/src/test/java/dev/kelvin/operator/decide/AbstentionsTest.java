package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Recovery.Outcome;
import dev.kelvin.operator.facts.Wanted.RecoveryWish;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class AbstentionsTest {
  /** Pod 0 abstains, pod 1 does not, and pod 2 is away. */
  private static Given waiting() {
    var given = Given.cluster(3);
    given.leader = -1;
    given.abstain(0);
    given.pod(2).down();
    return given;
  }

  private static void assertSays(Condition condition, String reason, String text) {
    assertEquals(reason, condition.reason());
    assertTrue(condition.message().contains(text), condition.message());
  }

  @Test
  void aMemberThatAbstainsIsNotHealthyAndIsLeftToCatchUp() {
    var given = Given.cluster(3);
    // The leader has not noticed it yet.
    given.pod(2).abstention = "it waits for a leader";
    assertEquals("PodNotReady", given.waits());
    assertEquals(Optional.empty(), given.decision().operation());
    assertSays(given.condition(Condition.Type.AVAILABLE), "QuorumServes", "2 of 3");
    assertSays(
        given.condition(Condition.Type.DEGRADED),
        "MemberAbstains",
        "demo-2 abstains (it waits for a leader)");
  }

  @Test
  void aRollingUpdateDoesNotCountOnAMemberThatAbstains() {
    var given = Given.cluster(3);
    given.abstain(2);
    given.outdated(0, 1);
    assertEquals("PodNotWell", given.waits());
  }

  @Test
  void aMemberThatAbstainsHasNoClientsToDrainWhenTheClusterShrinks() {
    var given = Given.cluster(5);
    given.replicas = 3;
    given.abstain(4);
    given.pod(4).drain = NodeStatus.Drain.NONE;
    assertEquals(104, assertInstanceOf(Step.Remove.class, given.step()).member());
  }

  @Test
  void theConditionsSayForWhomTheMembersWaitAndHowToGoOnWithoutIt() {
    var given = waiting();
    assertEquals("WaitingForMembers", given.waits());
    assertSays(given.condition(Condition.Type.AVAILABLE), "WaitingForMembers", "wait for demo-2;");
    assertSays(given.condition(Condition.Type.DEGRADED), "WaitingForMembers", "set spec.recovery");
    assertSays(given.condition(Condition.Type.DEGRADED), "WaitingForMembers", "demo-0 abstains");
    Agreement.check(given.decision().conditions());
  }

  @Test
  void aPodWithAnEmptyVolumeIsMissing() {
    var given = waiting();
    given.pod(2).unreachable = null;
    given.pod(2).blank(5555);
    assertEquals("WaitingForMembers", given.waits());
    assertSays(
        given.condition(Condition.Type.READY), "WaitingForMembers", "demo-2 (its volume is empty)");
  }

  @Test
  void aSurvivorThatAbstainsCanBeRecovered() {
    var given = waiting();
    given.wish = Optional.of(new RecoveryWish("night", "demo-0"));
    var recovery = assertInstanceOf(Step.RecordRecovery.class, given.step()).recovery();
    assertEquals(Outcome.BEGUN, recovery.outcome());
    given.recovery = Optional.of(recovery);
    assertEquals(new Step.Recover(recovery), given.step());
  }

  @Test
  void noRecoveryIsNeededOnceAllVotersAnswer() {
    var given = waiting();
    given.pod(2).unreachable = null;
    given.abstain(2);
    assertEquals("NoLeader", given.waits());
    given.wish = Optional.of(new RecoveryWish("night", "demo-0"));
    var recovery = assertInstanceOf(Step.RecordRecovery.class, given.step()).recovery();
    assertEquals(Outcome.REFUSED, recovery.outcome());
  }

  @Test
  void anotherHistoryIsARiskThatSaysWhatWouldDeleteIt() {
    var given = Given.cluster(3);
    given.pod(1).otherHistories = List.of("revisions 5 to 9 are in a folder");
    assertEquals("AsSpecified", given.waits());
    assertFalse(given.condition(Condition.Type.DEGRADED).holds());
    var risk = given.condition(Condition.Type.AT_RISK);
    assertSays(
        risk, "OtherHistory", "demo-1 keeps writes that the cluster lacks (revisions 5 to 9");
    assertSays(risk, "OtherHistory", "unless its Kubernetes node is lost");
  }
}
