package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Claim.Origin;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.NodeStatus.Disk;
import dev.kelvin.operator.facts.NodeStatus.State;
import dev.kelvin.operator.facts.Operation.Kind;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MovesTest {
  private static final Step TRIAL = new Step.StartTask(Task.VOLUME);

  /** The template has the new class, and the status has the operation. */
  private static Given moving(int size) {
    var given = Given.cluster(size);
    given.wantedClass = "fast";
    given.templateClass = "fast";
    begin(given);
    return given;
  }

  private static void begin(Given given) {
    given.operation = given.decision().operation();
    assertEquals(Kind.MOVE, given.operation.orElseThrow().kind());
  }

  private static Given tried(int size) {
    var given = moving(size);
    given.runs.put(Task.VOLUME, new TaskRun(TaskRun.State.SUCCEEDED, true, ""));
    return given;
  }

  private static void moved(Given given, int ordinal) {
    given.runs.clear();
    given.claim(
        ordinal,
        claim -> {
          claim.storageClass = "fast";
          claim.origin = Origin.TEMPLATE;
          claim.created = Given.NOW;
        });
  }

  private static void removed(Given given, int ordinal) {
    given.runs.clear();
    given.removeMember(ordinal);
    given.pod(ordinal).state = State.REMOVED;
  }

  private static Step removal(int ordinal) {
    return new Step.Remove(Given.CLUSTER, 100 + ordinal, ordinal, "it moves to a new volume");
  }

  private static int deletedClaim(Given given) {
    return assertInstanceOf(Step.DeleteClaim.class, given.step()).claim().ordinal();
  }

  private static void stores(Given given, long bytes) {
    given.pods.values().forEach(pod -> pod.disk = new Disk(10, 0, 10, false, bytes));
  }

  @Test
  void aStatefulSetWithAnotherClassIsNotAsSpecified() {
    var given = Given.cluster(3);
    given.wantedClass = "fast";
    assertEquals(new Step.RenewStatefulSet(), given.step());
    assertFalse(given.condition(Condition.Type.READY).holds());
  }

  @Test
  void aMemberSendsItsClientsAwayBeforeItIsRemovedAndOnlyOneAtATime() {
    var given = tried(3);
    given.drainsAtOnce = false;
    assertEquals(new Step.Drain(2, 102), given.step());

    given.pod(2).drain = NodeStatus.Drain.BEGUN;
    given.pod(2).ready = false;
    assertEquals("Draining", given.waits());
    assertFalse(given.condition(Condition.Type.DEGRADED).holds());

    given.pod(2).drain = NodeStatus.Drain.DONE;
    assertEquals(removal(2), given.step());

    given.leader = 2;
    assertEquals("Draining", given.waits());
  }

  @Test
  void volumesStayIfTheSpecNamesNoClass() {
    var given = Given.cluster(3);
    given.claim(1, claim -> claim.storageClass = "slow");
    assertEquals("AsSpecified", given.waits());
  }

  @Test
  void noMemberLeavesBeforeANewVolumeWasWrittenTo() {
    var given = moving(3);
    assertEquals(TRIAL, given.step());
    given.runs.put(Task.VOLUME, new TaskRun(TaskRun.State.WAITING, true, "unbound claim"));
    assertEquals("VolumeTrial", given.waits());
    assertTrue(given.condition(Condition.Type.READY).message().contains("unbound claim"));
    given.runs.put(Task.VOLUME, new TaskRun(TaskRun.State.SUCCEEDED, false, ""));
    assertEquals(TRIAL, given.step());
    given.runs.put(Task.VOLUME, new TaskRun(TaskRun.State.SUCCEEDED, true, ""));
    assertEquals(removal(2), given.step());
  }

  @Test
  void aSlipIsRevertedWithoutATrace() {
    var given = moving(3);
    given.runs.put(Task.VOLUME, new TaskRun(TaskRun.State.WAITING, true, "unbound claim"));
    given.wantedClass = "";
    assertEquals(new Step.RenewStatefulSet(), given.step());
    given.templateClass = "";
    assertEquals(new Step.DeleteTask(Task.VOLUME), given.step());
    given.runs.clear();
    assertEquals("AsSpecified", given.waits());
    assertEquals(Optional.empty(), given.decision().operation());
  }

  @Test
  void theClaimGoesAfterItsMemberAndThePodAfterItsClaim() {
    var given = moving(3);
    given.removeMember(2);
    assertEquals("PodsStarting", given.waits());
    given.pod(2).state = State.REMOVED;
    assertEquals(2, deletedClaim(given));
    given.claim(2, claim -> claim.deleting = true);
    assertEquals(2, assertInstanceOf(Step.DeletePod.class, given.step()).ordinal());
    assertEquals("AllWell", given.condition(Condition.Type.DEGRADED).reason());
  }

  @Test
  void aVolumeWithDataOfAnotherClusterStays() {
    var given = moving(3);
    removed(given, 2);
    given.pod(2).cluster = 8;
    assertEquals("ForeignData", given.waits());
  }

  @Test
  void noClaimGoesWhileThatOfAMemberIsBeingDeleted() {
    var given = moving(3);
    removed(given, 2);
    given.claim(1, claim -> claim.deleting = true);
    assertEquals(new Step.SetAside(2, 102), given.step());
  }

  @Test
  void theLeaderMovesLastAndHandsOverFirst() {
    var given = moving(3);
    given.leader = 2;
    moved(given, 1);
    assertEquals(removal(0), given.step());
    moved(given, 0);
    assertInstanceOf(Step.Transfer.class, given.step());
    given.leader = 0;
    assertEquals(removal(2), given.step());
    moved(given, 2);
    assertEquals("AsSpecified", given.waits());
  }

  @Test
  void nobodyMovesWhileAnyVoterIsUnwellAlthoughAQuorumWouldStay() {
    var given = tried(5);
    given.lose(1);
    assertEquals("QuorumAtRisk", given.waits());
    given = tried(5);
    given.pod(1).ready = false;
    assertEquals("QuorumAtRisk", given.waits());
  }

  @Test
  void aMemberWhoseClaimIsBeingDeletedMovesFirstUnlessThereAreTwo() {
    var given = tried(5);
    given.claim(1, claim -> claim.deleting = true);
    assertEquals(1, assertInstanceOf(Step.Remove.class, given.step()).ordinal());
    given.claim(2, claim -> claim.deleting = true);
    assertEquals("QuorumAtRisk", given.waits());
  }

  @Test
  void theOnlyMemberGetsASecondOneThatLeavesWithItsClaim() {
    assertEquals(TRIAL, moving(1).step());
    var given = tried(1);
    assertEquals(Given.applyChildren(2, 10), given.step());
    given.setSize = 2;
    given.addWaiting(1);
    assertEquals(1, deletedClaim(given), "a claim of the old class, from a scale-down");
    given.addPod(1);
    given.members.add(Given.member(1, false));
    moved(given, 1);
    assertInstanceOf(Step.Transfer.class, given.step());
    given.leader = 1;
    assertEquals(removal(0), given.step());
    removed(given, 0);
    assertEquals(0, deletedClaim(given));

    given.addPod(0);
    given.members.add(Given.member(0, false));
    moved(given, 0);
    assertInstanceOf(Step.Transfer.class, given.step());
    given.leader = 0;
    assertEquals(1, assertInstanceOf(Step.Remove.class, given.step()).ordinal());
    removed(given, 1);
    assertEquals(Given.applyChildren(1, 10), given.step());
    given.setSize = 1;
    given.pods.remove(1);
    assertEquals(1, deletedClaim(given));
    given.claim(1, claim -> claim.created = Given.NOW.minusSeconds(60));
    assertEquals("AsSpecified", given.waits(), "a claim that was there before is retained");
  }

  @Test
  void aClaimWithoutAVolumeIsReplacedWhenTheClassIsCorrected() {
    for (var given : List.of(Given.unfounded(3), moving(3))) {
      given.removeMember(2);
      given.pod(2).down();
      given.pod(2).started = false;
      given.templateClass = "fsat";
      given.claim(2, claim -> claim.capacity = 0);
      assertEquals(new Step.RenewStatefulSet(), given.step());
      given.templateClass = given.wantedClass;
      assertEquals(2, deletedClaim(given));
      given.claim(2, claim -> claim.origin = Origin.OTHER);
      assertFalse(given.step() instanceof Step.DeleteClaim);
      given.claims.remove(2);
      assertEquals(2, assertInstanceOf(Step.DeletePod.class, given.step()).ordinal());
    }
  }

  @Test
  void aVolumeThatCannotGrowIsReplaced() {
    var given = Given.cluster(3);
    given.wantedBytes = 20;
    given.volumeBytes = 20;
    given.claims.replaceAll((o, _) -> Given.claim(o, given.marked, 10, false));
    begin(given);
    assertEquals(TRIAL, given.step());
  }

  @Test
  void aSmallerSizeMovesTheMembersIfTheStoreCanDouble() {
    var given = Given.cluster(1);
    given.wantedBytes = 6;
    stores(given, 3);
    assertEquals("DataDoesNotFit", given.waits());
    assertTrue(given.condition(Condition.Type.STALLED).holds());
    stores(given, 2);
    assertEquals(new Step.MarkOversized(new ClaimId(0, "claim-0"), 10), given.step());
    given.claim(0, claim -> claim.oversized = true);
    assertEquals(new Step.RenewStatefulSet(), given.step());
    given.volumeBytes = 6;
    begin(given);
    assertEquals(TRIAL, given.step());
    stores(given, 3);
    assertEquals("DataDoesNotFit", given.waits());
  }

  @Test
  void aClaimThatAPersonHasExpandedStays() {
    var given = Given.cluster(3);
    given.claims.replaceAll((o, _) -> Given.claim(o, given.marked, 50, true));
    assertEquals("AsSpecified", given.waits());
    given.wantedClass = "fast";
    given.templateClass = "fast";
    stores(given, 20);
    assertEquals("DataDoesNotFit", given.waits());
  }

  @Test
  void aClaimThatAPolicyHasAlteredIsNotReplacedAgainAndAgain() {
    var given = moving(1);
    given.claim(0, claim -> claim.origin = Origin.TEMPLATE);
    assertEquals("VolumeNotAsSpecified", given.waits());
    assertTrue(given.condition(Condition.Type.STALLED).holds());
  }
}
