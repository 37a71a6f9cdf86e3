package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.NodeStatus.State;
import dev.kelvin.operator.facts.Operation;
import dev.kelvin.operator.facts.Operation.Kind;
import dev.kelvin.operator.facts.VolumeSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RolloutTest {
  @Test
  void ephemeralMembersStayIfTheirDataWouldNotFitTheNewPods() {
    var given = Given.cluster(3);
    given.ephemeral = true;
    given.outdated(0, 1, 2);
    given.pods.values().forEach(pod -> pod.disk = new NodeStatus.Disk(100, 0, 100, false, 4));
    assertEquals("DataDoesNotFit", given.waits());
    given.volumes = Optional.of(new VolumeSpec(12, "", Set.of()));
    assertInstanceOf(Step.DeletePod.class, given.step());
    given.pod(2).revision = "new";
    given.pod(2).shortOfSpace = true;
    assertEquals("PodNotWell", given.waits());
    given.outdated(2);
    given.leader = 1;
    assertEquals(2, assertInstanceOf(Step.DeletePod.class, given.step()).ordinal());
  }

  private static int deleted(Given given) {
    return assertInstanceOf(Step.DeletePod.class, given.step()).ordinal();
  }

  @Test
  void followersGoFirstTheHighestBeforeTheLower() {
    var given = Given.cluster(3);
    given.outdated(0, 1, 2);
    assertEquals(2, deleted(given));
    given.pod(2).revision = "new";
    assertEquals(1, deleted(given));
  }

  @Test
  void theLeaderGoesLastAfterHandingOverToOneThatIsNew() {
    var given = Given.cluster(3);
    given.leader = 1;
    given.outdated(1);
    assertEquals(new Step.Transfer(Given.CLUSTER, 102, 2, "demo-1 is to restart"), given.step());
    given.leader = 0;
    assertEquals(1, deleted(given));
  }

  @Test
  void theNextPodWaitsUntilTheLastIsWell() {
    var given = Given.cluster(3);
    given.outdated(0, 1);
    given.pod(2).ready = false;
    assertEquals("PodNotWell", given.waits());
    given.pods.remove(2);
    assertEquals("PodRestarts", given.waits());
  }

  @Test
  void aPodThatDoesNotStartStopsTheRolloutAndTheConditionsSayWhy() {
    var given = Given.cluster(3);
    given.outdated(0, 1);
    given.lose(2);
    given.pod(2).running = false;
    given.pod(2).trouble = "ImagePullBackOff: no such image";
    assertEquals("PodNotWell", given.waits());
    var progressing = given.condition(Condition.Type.PROGRESSING).message();
    assertTrue(progressing.contains("demo-2"), progressing);
    assertTrue(progressing.contains("(ImagePullBackOff: no such image)"), progressing);
    var degraded = given.condition(Condition.Type.DEGRADED);
    assertTrue(degraded.holds());
    assertEquals("PodsNotRunning", degraded.reason());
    assertTrue(
        degraded.message().contains("demo-2 does not run: ImagePullBackOff: no such image"),
        degraded.message());
  }

  @Test
  void onlyOneOfThreePodsIsDownAtATime() {
    var given = Given.cluster(3);
    given.outdated(0, 1, 2);
    given.lose(1);
    given.pod(1).running = true;
    assertEquals(1, deleted(given), "the one that is not well anyway");
    given.pod(1).revision = "new";
    assertEquals("PodNotWell", given.waits());
  }

  @Test
  void aPodThatCannotRunGetsThePresentTemplateWhateverElseGoesOn() {
    var given = Given.cluster(3);
    given.outdated(2);
    given.lose(2);
    given.replicas = 5;
    given.setSize = 5;
    assertEquals(2, deleted(given));
  }

  @Test
  void aPodThatRunsAndOnlyTheOperatorCannotReachIsLeftAlone() {
    var given = Given.cluster(3);
    given.outdated(2);
    given.pod(2).unreachable = Given.NOW.minusSeconds(30);
    assertEquals("QuorumAtRisk", givenWithAnotherDown(given).waits());
  }

  private static Given givenWithAnotherDown(Given given) {
    given.lose(1);
    given.pod(1).running = true;
    given.outdated(1);
    return given;
  }

  /** {@code etcdctl member add} makes it a voter before its node starts. */
  @Test
  void aVoterThatNeverStartedStopsTheRolloutOnlyIfTheQuorumNeedsItAndTheStatusSaysWhatToDo() {
    var unstarted = new Member(0x384, -1, "elsewhere:2380", false, 0, 0, false);
    var three = Given.cluster(3);
    three.members.add(unstarted);
    three.outdated(0, 1, 2);
    assertEquals("QuorumAtRisk", three.waits());
    for (var type : List.of(Condition.Type.PROGRESSING, Condition.Type.DEGRADED)) {
      var message = three.condition(type).message();
      assertTrue(message.contains("at elsewhere:2380"), message);
      assertTrue(message.contains("etcdctl member remove 0000000000000384"), message);
    }
    var five = Given.cluster(5);
    five.members.add(unstarted);
    five.outdated(0, 1, 2, 3, 4);
    assertEquals(4, deleted(five), "four of six voters are a quorum");
  }

  @Test
  void aVoterWithTheAddressOfAPodThatIsNotWantedIsRemovedAlsoDuringARollout() {
    var given = Given.cluster(3);
    given.outdated(0, 1, 2);
    given.operation = given.decision().operation();
    assertEquals(Kind.ROLLOUT, given.operation.orElseThrow().kind());
    given.members.add(new Member(0x384, 9, "demo-9:2380", false, 0, 0, false));
    assertEquals(
        new Step.Remove(Given.CLUSTER, 0x384, 9, "the cluster is scaled down"), given.step());
  }

  @Test
  void theOnlyMemberIsRestartedUnlessItsDataWouldEnd() {
    var given = Given.cluster(1);
    given.outdated(0);
    assertEquals(0, deleted(given));
    given.ephemeral = true;
    assertEquals("DataWouldBeLost", given.waits());
    given.operation = given.decision().operation();
    given.replicas = 3;
    assertEquals(Given.applyChildren(3, 0), given.step());
  }

  @Test
  void aPodThatCannotJoinGetsTheCorrectedTemplate() {
    var given = Given.cluster(3);
    given.ephemeral = true;
    given.removeMember(2);
    given.pod(2).blank(5555);
    given.pod(2).state = State.JOINING;
    given.pod(2).refusal = "too old";
    assertEquals("Joining", given.waits());
    given.outdated(2);
    assertEquals(2, deleted(given));
  }

  @Test
  void aRolloutKeepsTheSizeItBeganWith() {
    var given = Given.cluster(3);
    given.outdated(0, 1);
    given.operation = given.decision().operation();
    assertEquals(Kind.ROLLOUT, given.operation.orElseThrow().kind());
    given.replicas = 5;
    assertEquals(1, deleted(given));
    given.outdated();
    given.pod(0).revision = "new";
    given.pod(1).revision = "new";
    assertEquals(Given.applyChildren(5, 10), given.step());
    assertEquals(Kind.SCALE_UP, given.decision().operation().orElseThrow().kind());
  }

  private static Given stuck() {
    var given = Given.cluster(3);
    given.outdated(0, 1);
    given.pod(2).ready = false;
    var began = given.decision().operation().orElseThrow();
    given.operation =
        Optional.of(
            new Operation(
                began.kind(),
                began.target(),
                began.members(),
                began.progress(),
                Given.NOW.minusSeconds(3600),
                Given.NOW.minusSeconds(1)));
    return given;
  }

  @Test
  void aRolloutPastItsDeadlineIsReportedAndBlocksOtherOperations() {
    var given = stuck();
    given.replicas = 5;
    assertEquals("PodNotWell", given.waits());
    assertEquals(given.operation, given.decision().operation());
    var progressing = given.condition(Condition.Type.PROGRESSING);
    assertFalse(progressing.holds());
    assertEquals("DeadlineExceeded", progressing.reason());
    assertTrue(progressing.message().contains("demo-2"), progressing.message());
    assertTrue(given.condition(Condition.Type.DEGRADED).holds());
  }

  @Test
  void theDeadlineOfARolloutIsExtendedByTheOperatorsDowntime() {
    var given = stuck();
    given.since = Given.NOW.minusSeconds(2);
    assertFalse(given.condition(Condition.Type.STALLED).holds());
    assertEquals(
        given.since.plus(Operations.PATIENCE),
        given.decision().operation().orElseThrow().deadline());
  }

  @Test
  void aStalledRolloutResumesWhenThePodIsHealthy() {
    var given = stuck();
    given.pod(2).ready = true;
    assertEquals(1, deleted(given));
  }

  @Test
  void progressExtendsTheDeadlineOfARollout() {
    var given = stuck();
    given.pod(1).revision = "new";
    var operation = given.decision().operation().orElseThrow();
    assertTrue(operation.deadline().isAfter(Given.NOW));
    assertEquals(given.operation.orElseThrow().since(), operation.since());
  }

  @Test
  void volumesGrowBeforeTheTemplateIsRenewed() {
    var given = Given.cluster(1);
    given.wantedBytes = 20;
    assertEquals(new Step.GrowVolume(new ClaimId(0, "claim-0"), 20), given.step());
    given.claims.put(0, Given.claim(0, given.marked, 20, true));
    assertEquals(new Step.RenewStatefulSet(), given.step());
    given.set = false;
    assertEquals(Given.applyChildren(1, 20), given.step());
  }

  @Test
  void aClaimWithoutAVolumeGrowsWhenItHasOne() {
    var given = Given.cluster(1);
    given.wantedBytes = 20;
    given.claims.put(
        0,
        new Claim(
            0,
            "claim-0",
            given.marked,
            10,
            0,
            true,
            false,
            true,
            false,
            false,
            "",
            Claim.Origin.OTHER,
            Given.NOW,
            true,
            false,
            0,
            Claim.UidMark.OWN));
    assertEquals(new Step.RenewStatefulSet(), given.step());
    given.volumeBytes = 20;
    assertEquals("AsSpecified", given.waits());
    given.claims.put(0, Given.claim(0, given.marked, 10, true));
    assertEquals(new Step.GrowVolume(new ClaimId(0, "claim-0"), 20), given.step());
  }

  @Test
  void newVolumesHaveTheNewSizeAlthoughTheOthersCannotGrow() {
    var given = Given.cluster(1);
    given.wantedBytes = 20;
    given.claims.put(0, Given.claim(0, given.marked, 10, false));
    assertEquals(new Step.RenewStatefulSet(), given.step());
  }

  @Test
  void aVolumeThatCannotGrowKeepsNothingElseFromBeingDone() {
    var given = Given.cluster(3);
    given.wantedBytes = 20;
    given.volumeBytes = 20;
    for (int ordinal = 0; ordinal < 3; ordinal++) {
      given.claims.put(ordinal, Given.claim(ordinal, given.marked, 10, false));
    }
    given.outdated(0, 1, 2);
    assertInstanceOf(Step.DeletePod.class, given.step());
    assertEquals(Kind.ROLLOUT, given.decision().operation().orElseThrow().kind());
  }
}
