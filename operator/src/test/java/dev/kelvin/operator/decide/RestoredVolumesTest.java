package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.format.Feature;
import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Claim.UidMark;
import dev.kelvin.operator.facts.History.Continuity;
import dev.kelvin.operator.facts.Migration;
import dev.kelvin.operator.facts.Refusal;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RestoredVolumesTest {
  private static final Step SKIP = new Step.SkipRevisions(Given.CLUSTER);
  private static final Instant RESTORED = Given.NOW.minusSeconds(60);

  private static Given restored(int size, int... ordinals) {
    var given = Given.cluster(size);
    given.format = Feature.RESTORED_VOLUMES.commandVersion();
    for (int ordinal : ordinals) {
      given.claim(
          ordinal,
          claim -> {
            claim.uidMark = UidMark.FOREIGN;
            claim.created = RESTORED;
          });
    }
    return given;
  }

  private static Given wentBack() {
    var given = restored(3);
    given.continuity = Continuity.WENT_BACK;
    return given;
  }

  private static Step marks(int... ordinals) {
    return new Step.MarkClaimUids(
        IntStream.of(ordinals).mapToObj(o -> new ClaimId(o, "claim-" + o)).toList());
  }

  @Test
  void aClusterThatLacksTheRecordedPositionSkipsRevisionsBeforeAnythingElse() {
    var given = wentBack();
    given.children = "of the spec before";
    assertEquals(SKIP, given.step());
    assertFalse(given.condition(Condition.Type.READY).holds());
    assertFalse(given.condition(Condition.Type.AT_RISK).holds());
  }

  @Test
  void aClusterThatHasSkippedByItselfDoesNotSkipAgain() {
    var given = restored(3, 0, 1, 2);
    given.continuity = Continuity.WENT_BACK_AND_SKIPPED;
    assertEquals(new Step.RecordSkip(), given.step());
  }

  @Test
  void aLeaderThatMayHaveASuccessorCausesNoSkip() {
    var given = wentBack();
    given.pod(1).unreachable();
    assertEquals(SKIP, given.step());
    given.pod(2).unreachable();
    assertEquals("PodNotReady", given.waits());
  }

  @Test
  void theRestoredClaimsOfMostVotersCauseASkip() {
    assertEquals(SKIP, restored(1, 0).step());
    assertEquals(SKIP, restored(3, 1, 2).step());
    assertEquals(marks(1, 2), restored(5, 1, 2).step());
  }

  @Test
  void restoredClaimsKeepTheirMarksWhileThereIsNoLeader() {
    var given = restored(3, 0, 1, 2);
    given.leader = -1;
    assertEquals("NoLeader", given.waits());
  }

  @Test
  void aSkipCoversTheClaimsThatWereRestoredBeforeIt() {
    var given = restored(3, 0, 1, 2);
    given.skipped = Optional.of(RESTORED);
    assertEquals(marks(0, 1, 2), given.step());
    given.skipped = Optional.of(RESTORED.minusSeconds(1));
    assertEquals(SKIP, given.step());
  }

  @Test
  void oneRestoredClaimIsMarkedWhenItsMemberHasCaughtUp() {
    assertEquals(marks(2), restored(3, 2).step());
    var given = restored(3, 2);
    given.abstain(2);
    assertEquals("PodNotReady", given.waits());
  }

  @Test
  void claimsWithoutAMarkAreOnlyMarked() {
    var given = Given.cluster(3);
    given.continuity = Continuity.UNKNOWN;
    IntStream.range(0, 3).forEach(o -> given.claim(o, claim -> claim.uidMark = UidMark.NONE));
    assertEquals(marks(0, 1, 2), given.step());
  }

  @Test
  void aClusterThatFollowsEtcdKeepsItsRevisions() {
    var given = restored(3, 0, 1, 2);
    given.phase = Migration.Phase.FOLLOWING;
    assertEquals(marks(0, 1, 2), given.step());
  }

  @Test
  void aClusterThatCannotSkipYetIsAtRiskAndGetsItsRollingUpdate() {
    var given = restored(3, 0, 1, 2);
    given.format--;
    given.position = "";
    given.continuity = Continuity.UNKNOWN;
    assertEquals("AsSpecified", given.waits());
    var risk = given.condition(Condition.Type.AT_RISK);
    assertEquals("RevisionsNotSkipped", risk.reason());
    assertTrue(risk.message().contains("upgrading"), risk.message());
    given.outdated(0, 1, 2);
    assertInstanceOf(Step.DeletePod.class, given.step());
  }

  @Test
  void aRefusedSkipHoldsUpNoRollingUpdate() {
    var given = restored(3, 0, 1, 2);
    given.outdated(2);
    given.refusals.add(new Refusal(SKIP.toString(), Refusal.Reason.REFUSED, "too old", 5, false));
    assertInstanceOf(Step.DeletePod.class, given.step());
    assertFalse(given.condition(Condition.Type.STALLED).holds());
  }

  @Test
  void aPausedClusterSaysThatItHasNotSkipped() {
    var given = wentBack();
    given.paused = true;
    assertEquals("Paused", given.waits());
    var risk = given.condition(Condition.Type.AT_RISK);
    assertTrue(risk.message().contains("spec.paused"), risk.message());
  }
}
