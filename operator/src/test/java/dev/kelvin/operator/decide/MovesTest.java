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
import dev.kelvin.operator.facts.VolumeSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that work get new volumes. */
class MovesTest {
  private static final Step SPARE = Given.applyChildren(4, 10);

  /** The template has the new class, and the status has the operation. */
  private static Given moving(int size) {
    var given = Given.cluster(size);
    given.wantedClass = "fast";
    given.templateClass = "fast";
    given.operation = given.decision().operation();
    assertEquals(Kind.MOVE, given.operation.orElseThrow().kind());
    return given;
  }

  private static Given withSpare(int size) {
    var given = moving(size);
    given.addSpare();
    joined(given, size);
    return given;
  }

  private static void joined(Given given, int ordinal) {
    boolean spare = ordinal == given.replicas;
    given.addPod(ordinal);
    given.removeMember(ordinal);
    given.members.add(Given.member(ordinal, false));
    given.claim(
        ordinal,
        claim -> {
          claim.storageClass = "fast";
          claim.origin = Origin.TEMPLATE;
          claim.spare = spare;
        });
  }

  private static void removed(Given given, int ordinal) {
    given.removeMember(ordinal);
    given.pod(ordinal).state = State.REMOVED;
  }

  private static void assertRemoves(int ordinal, Given given) {
    var claim = new ClaimId(ordinal, "claim-" + ordinal);
    assertEquals(new Step.MarkAbandoned(claim, Given.CLUSTER), given.step());
    given.claim(ordinal, marked -> marked.abandonedBy = Given.CLUSTER);
    assertEquals(ordinal, assertInstanceOf(Step.Remove.class, given.step()).ordinal());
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

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 7})
  void theSpareComesFirstAndLeavesLastWithItsClaim(int size) {
    var given = moving(size);
    assertEquals(Given.applyChildren(size + 1, 10), given.step());
    given.addSpare();
    given.claim(size, claim -> claim.spare = false);
    assertEquals(new Step.MarkSpare(new ClaimId(size, "claim-" + size), true), given.step());
    given.claim(size, claim -> claim.spare = true);
    assertEquals(size, assertInstanceOf(Step.Join.class, given.step()).ordinal());
    joined(given, size);
    for (int ordinal = size - 1; ordinal >= 0; ordinal--) {
      if (ordinal == 0) {
        given.leader = assertInstanceOf(Step.Transfer.class, given.step()).ordinal();
        assertEquals(1, given.leader);
      }
      assertRemoves(ordinal, given);
      removed(given, ordinal);
      assertEquals(ordinal, deletedClaim(given));
      given.claim(ordinal, claim -> claim.deleting = true);
      assertEquals(ordinal, assertInstanceOf(Step.DeletePod.class, given.step()).ordinal());
      assertEquals("AllWell", given.condition(Condition.Type.DEGRADED).reason());
      joined(given, ordinal);
    }
    given.leader = 0;
    assertEquals(size, assertInstanceOf(Step.Remove.class, given.step()).ordinal());
    removed(given, size);
    assertEquals(Given.applyChildren(size, 10), given.step());
    given.setSize = size;
    given.pods.remove(size);
    assertEquals(size, deletedClaim(given));
    given.claim(size, claim -> claim.spare = false);
    assertEquals("AsSpecified", given.waits(), "a claim that was there before is retained");
    assertEquals(
        Optional.of(new VolumeSpec(10, "fast", Set.of())), given.decision().summary().volumes());
  }

  @Test
  void aMemberSendsItsClientsAwayBeforeItIsRemovedAndOnlyOneAtATime() {
    var given = withSpare(3);
    given.drainsAtOnce = false;
    assertEquals(new Step.Drain(2, 102), given.step());
    given.pod(2).drain = NodeStatus.Drain.BEGUN;
    given.pod(2).ready = false;
    assertEquals("Draining", given.waits());
    assertFalse(given.condition(Condition.Type.DEGRADED).holds());
    given.pod(2).drain = NodeStatus.Drain.DONE;
    assertRemoves(2, given);
    given.leader = 2;
    assertInstanceOf(Step.Transfer.class, given.step());
  }

  @Test
  void aSpareThatIsPendingCostsNothingAndGoesWithItsCause() {
    var given = moving(3);
    given.addSpare().down();
    given.pod(3).trouble = "unbound claim";
    given.claim(3, claim -> claim.capacity = 0);
    assertEquals("SparePending", given.waits());
    assertTrue(given.condition(Condition.Type.READY).message().contains("unbound claim"));
    assertFalse(given.condition(Condition.Type.DEGRADED).holds());
    assertEquals(2, given.decision().budget());
    assertEquals(given.volumes, given.decision().summary().volumes(), "the class is not kept");
    given.wantedClass = "";
    assertEquals(Given.applyChildren(3, 10), given.step());
  }

  @Test
  void aSpreadClusterMovesOnlyWithAFreeKubernetesNode() {
    var given = moving(3);
    given.place("a b c", "a b c");
    assertEquals("NoFreeNode", given.waits());
    assertTrue(given.condition(Condition.Type.STALLED).holds());
    assertEquals(Optional.empty(), given.decision().operation());
    given.place("a a c", "a b c");
    assertEquals(SPARE, given.step());
    given.place("a b c", "a b c d");
    assertEquals(SPARE, given.step());
    given.addSpare();
    given.place("a b c b", "a b c d");
    assertEquals("NoFreeNode", given.waits());
    var said = given.condition(Condition.Type.STALLED).message();
    assertTrue(said.endsWith("kubectl delete pvc/data-demo-3 pod/demo-3"), said);
    given.place("a b c d", "a b c d");
    assertInstanceOf(Step.Join.class, given.step());
  }

  @Test
  void aMemberOnACordonedKubernetesNodeStaysUnlessAnotherIsFree() {
    var given = withSpare(3);
    joined(given, 1);
    joined(given, 0);
    given.place("a b c d", "a b d");
    assertEquals("NoFreeNode", given.waits());
    given.place("a b c d", "a b d e");
    assertRemoves(2, given);
  }

  @Test
  void aRollingUpdateGoesBeforeAMoveWhoseSpareHasNotJoined() {
    var given = moving(3);
    given.outdated(0, 1, 2);
    assertEquals(Kind.ROLLOUT, given.decision().operation().orElseThrow().kind());
    given = withSpare(3);
    given.outdated(0, 1, 2, 3);
    assertRemoves(2, given);
  }

  @Test
  void theSpareBecomesAnOrdinaryMemberIfTheClusterGrows() {
    var given = withSpare(3);
    given.replicas = 5;
    given.setSize = 5;
    assertEquals(new Step.MarkSpare(new ClaimId(3, "claim-3"), false), given.step());
  }

  @Test
  void volumesStayIfNoEditHasAskedForOthers() {
    var given = Given.cluster(3);
    given.claim(1, claim -> claim.storageClass = "slow");
    assertEquals("AsSpecified", given.waits());
    given.wantedClass = "slow";
    given.templateClass = "slow";
    given.volumes = Optional.of(new VolumeSpec(10, "slow", Set.of()));
    assertEquals("AsSpecified", given.waits());
    var risk = given.condition(Condition.Type.AT_RISK);
    assertEquals("VolumesKept", risk.reason());
    assertTrue(risk.message().contains("demo-0, demo-2"), risk.message());
  }

  @Test
  void aRequestReplacesOnlyTheMemberThatItNames() {
    var given = Given.cluster(3);
    given.replacedMember = 999;
    assertEquals("AsSpecified", given.waits());
    given.replacedMember = 101;
    assertEquals(SPARE, given.step());
    assertEquals("demo-1", given.decision().operation().orElseThrow().target());
    given.addSpare();
    joined(given, 3);
    assertRemoves(1, given);
    given.replacedMember = 0;
    assertEquals(new Step.MarkAbandoned(new ClaimId(1, "claim-1"), 0), given.step());
  }

  @Test
  void aRequestGivesAMemberWithoutAVolumeANewPod() {
    var given = Given.cluster(3);
    given.ephemeral = true;
    given.replacedMember = 101;
    given.addSpare();
    joined(given, 3);
    assertEquals(1, assertInstanceOf(Step.Remove.class, given.step()).ordinal());
    removed(given, 1);
    assertEquals(1, assertInstanceOf(Step.DeletePod.class, given.step()).ordinal());
  }

  @Test
  void aMoveThatHasRemovedAMemberWithoutASpareGoesOnAndSaysWhatIsLacking() {
    var given = moving(3);
    given.removeMember(2);
    assertEquals("PodsStarting", given.waits());
    assertEquals("TooFewVoters", given.condition(Condition.Type.DEGRADED).reason());
    assertEquals(
        "2 of 2 voters are healthy, and the spec asks for 3",
        given.condition(Condition.Type.AVAILABLE).message());
    given.pod(2).state = State.REMOVED;
    assertEquals(2, deletedClaim(given));
    given.runs.put(Task.VOLUME, new TaskRun(TaskRun.State.SUCCEEDED, false, ""));
    assertEquals(new Step.DeleteTask(Task.VOLUME), given.step());
  }

  @Test
  void aVolumeWithDataOfAnotherClusterStays() {
    var given = moving(3);
    removed(given, 2);
    given.pod(2).cluster = 8;
    assertEquals("ForeignData", given.waits());
  }

  @Test
  void aVolumeWithAnotherHistoryStaysInAMoveAndInAScaleDown() {
    var given = withSpare(1);
    given.pod(0).otherHistories = List.of("revisions 5 to 9 are in a folder");
    assertEquals("OtherHistory", given.waits());
    given = Given.cluster(3);
    given.replicas = 1;
    given.removeMember(2);
    given.setSize = 2;
    given.pod(1).otherHistories = List.of("revisions 5 to 9 are in a folder");
    assertInstanceOf(Step.Remove.class, given.step());
    given.deleteClaims = true;
    assertEquals("OtherHistory", given.waits());
  }

  @Test
  void noClaimGoesWhileThatOfAMemberIsBeingDeleted() {
    var given = moving(3);
    removed(given, 2);
    given.claim(1, claim -> claim.deleting = true);
    assertEquals(new Step.SetAside(2, 102), given.step());
  }

  @Test
  void nobodyMovesWhileAnyVoterIsUnwellAlthoughAQuorumWouldStay() {
    var given = withSpare(5);
    given.lose(1);
    assertEquals("QuorumAtRisk", given.waits());
    given = withSpare(5);
    given.pod(5).ready = false;
    assertEquals("QuorumAtRisk", given.waits());
  }

  @Test
  void membersWhoseClaimsAreBeingDeletedCanBeReplacedAndHoldUpTheOthers() {
    var given = withSpare(3);
    given.claim(1, claim -> claim.deleting = true);
    given.claim(0, claim -> claim.deleting = true);
    assertEquals("DataWouldBeLost", given.waits());
    given.replacedMember = 101;
    assertEquals(1, assertInstanceOf(Step.Remove.class, given.step()).ordinal());
    removed(given, 1);
    assertEquals(1, assertInstanceOf(Step.DeletePod.class, given.step()).ordinal());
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
    assertEquals(Given.applyChildren(4, 20), given.step());
  }

  @Test
  void aSmallerSizeMovesTheMembersIfTheStoreCanDouble() {
    var given = Given.cluster(1);
    given.wantedBytes = 6;
    stores(given, 3);
    assertEquals("DataDoesNotFit", given.waits());
    assertTrue(given.condition(Condition.Type.STALLED).holds());
    stores(given, 2);
    assertEquals(new Step.RenewStatefulSet(), given.step());
    given.volumeBytes = 6;
    assertEquals(Given.applyChildren(2, 6), given.step());
    stores(given, 3);
    assertEquals("DataDoesNotFit", given.waits());
  }

  @Test
  void aClaimThatAPersonHasExpandedDoesNotShrinkUnasked() {
    var given = Given.cluster(3);
    given.claims.replaceAll((o, _) -> Given.claim(o, given.marked, 50, true));
    assertEquals("AsSpecified", given.waits());
    given.wantedClass = "fast";
    given.templateClass = "fast";
    assertEquals("VolumeWouldShrink", given.waits());
    given.allowShrink = true;
    assertEquals(SPARE, given.step());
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
