package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Operation.Kind;
import dev.kelvin.operator.facts.Placement.Outage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The member of pod 2 is lost with the Kubernetes node c. */
class EvacuationTest {
  private static final Instant DUE = Given.NOW.minus(Duration.ofMinutes(10));
  private static final ClaimId CLAIM = new ClaimId(2, "claim-2");
  private static final Step MARK = new Step.MarkAbandoned(CLAIM, Given.CLUSTER);
  private static final String WHY = "its Kubernetes node is unreachable";
  private static final Step REMOVE = new Step.Remove(Given.CLUSTER, 102, 2, WHY);
  private static final Step FORCE = new Step.ForceDeletePod(2, "pod-2");

  private static Given stranded(int size) {
    var given = Given.cluster(size);
    given.lose(2);
    given.pod(2).unreachable = DUE;
    given.pod(2).deleting = true;
    given.outages.put(2, new Outage(DUE, false));
    return given;
  }

  /** A spare has shown that a pod and a volume can be had, and the member is removed. */
  private static Given removed(boolean provisioned) {
    var given = stranded(3);
    given.place("a b c", "a b d");
    assertEquals(Given.applyChildren(4, 10), given.step());
    assertEquals(Kind.REPLACE, given.decision().operation().orElseThrow().kind());
    given.addSpare();
    given.claim(3, claim -> claim.provisioned = provisioned);
    given.place("a b c d", "a b d");
    assertEquals(MARK, given.step());
    given.claim(2, claim -> claim.abandonedBy = Given.CLUSTER);
    assertEquals(REMOVE, given.step());
    given.removeMember(2);
    return given;
  }

  private static void assertWaits(Given given, String text) {
    assertInstanceOf(Step.Wait.class, given.step());
    var degraded = given.condition(Condition.Type.DEGRADED);
    assertTrue(degraded.message().contains("node of demo-2 is unreachable: "), degraded.message());
    assertTrue(degraded.message().contains(text), degraded.message());
  }

  @Test
  void theSpareMakesRoomThenTheClaimGoesThenThePod() {
    var given = removed(true);
    assertEquals(Given.applyChildren(3, 10), given.step());
    given.setSize = 3;
    assertWaits(given, "when the spare pod has joined or ended");
    given.pods.remove(3);
    assertEquals(3, assertInstanceOf(Step.DeleteClaim.class, given.step()).claim().ordinal());
    given.claims.remove(3);
    assertEquals(new Step.DeleteClaim(CLAIM, WHY), given.step());
    given.claim(2, claim -> claim.deleting = true);
    assertEquals(FORCE, given.step());
  }

  @Test
  void aSpareWithAStaticVolumeJoinsAndStaysUntilThereIsAnotherPlace() {
    var given = removed(false);
    assertEquals(3, assertInstanceOf(Step.Join.class, given.step()).ordinal());
    given.addPod(3);
    given.members.add(Given.member(3, false));
    assertWaits(given, "needs a Kubernetes node without a member");
    given.place("a b c d", "a b d e");
    assertEquals(new Step.DeleteClaim(CLAIM, WHY), given.step());
  }

  @Test
  void withoutVolumesOnlyThePodGoes() {
    var given = stranded(3);
    given.ephemeral = true;
    given.addSpare();
    assertEquals(REMOVE, given.step());
    given.removeMember(2);
    given.pods.remove(3);
    given.setSize = 3;
    assertEquals(FORCE, given.step());
  }

  @Test
  void bothTheOutageAndTheSilenceMustHaveLasted() {
    var given = stranded(3);
    given.pod(2).unreachable = DUE.plusSeconds(1);
    assertWaits(given, "until 2026-01-01T12:00:01Z");
    given = stranded(3);
    given.outages.put(2, new Outage(DUE.plusSeconds(2), false));
    assertWaits(given, "until 2026-01-01T12:00:02Z");
  }

  @Test
  void aMemberOnACordonedKubernetesNodeIsWaitedForUnlessSomebodyAsks() {
    var given = stranded(3);
    given.outages.put(2, new Outage(DUE, true));
    assertWaits(given, "it is cordoned");
    given.replacedMember = 102;
    assertEquals(Given.applyChildren(4, 10), given.step());
  }

  @Test
  void aMemberThatTheLeaderHearsStays() {
    var given = stranded(3);
    given.members.set(2, Given.member(2, false));
    assertEquals("PodNotReady", given.waits());
  }

  @Test
  void aMemberStaysIfNothingIsKnownOfItsKubernetesNode() {
    var given = stranded(3);
    given.outages.clear();
    assertEquals("PodNotReady", given.waits());
  }

  @Test
  void theSpecSwitchesItOff() {
    var given = stranded(3);
    given.replaceUnreachableAfter = Optional.empty();
    assertWaits(given, "spec.replaceUnreachableAfter is never");
  }

  @Test
  void theOtherVotersMustBeAHealthyQuorum() {
    var given = stranded(3);
    given.addSpare();
    given.pod(1).unreachable();
    assertWaits(given, "once the other voters are a healthy quorum");
  }

  @Test
  void oneSpareStandsInForOneMember() {
    var given = stranded(5);
    given.removeMember(4);
    given.pod(4).down();
    given.addSpare();
    assertEquals(5, assertInstanceOf(Step.Join.class, given.step()).ordinal());
    given.addPod(5);
    given.members.add(Given.member(5, false));
    assertWaits(given, "when the other pods have joined");
  }

  @Test
  void nothingIsGivenUpWithoutAPlaceForTheNewPod() {
    var given = stranded(3);
    given.place("a b c", "a b");
    assertWaits(given, "needs a Kubernetes node without a member");
    given.removeMember(2);
    assertWaits(given, "needs a Kubernetes node without a member");
  }

  @Test
  void nothingIsGivenUpForASpareThatIsPendingOrBesideAMember() {
    var given = stranded(3);
    given.addSpare();
    given.place("a b c b", "a b d");
    assertWaits(given, "its Kubernetes node b has a member");
    given.place("a b c", "a b d");
    given.pod(3).down();
    given.pod(3).trouble = "unbound claim";
    assertWaits(given, "demo-3 runs (unbound claim)");
  }

  @Test
  void aVolumeThatARecoveryHasLeftBehindStays() {
    var given = stranded(3);
    given.ancestors = List.of(6L);
    given.removeMember(2);
    given.claim(2, claim -> claim.abandonedBy = 6);
    assertWaits(given, "data-demo-2 can hold writes that this cluster lacks");
    given.claim(2, claim -> claim.abandonedBy = Given.CLUSTER);
    assertEquals(new Step.DeleteClaim(CLAIM, WHY), given.step());
  }

  @Test
  void aRollingUpdateThatWaitsForThePodDoesNotHoldItUp() {
    var given = stranded(3);
    given.outdated(0, 1);
    given.replaceUnreachableAfter = Optional.empty();
    given.operation = given.decision().operation();
    assertEquals("PodRestarts", given.waits());
    given.replaceUnreachableAfter = Optional.of(Duration.ofMinutes(10));
    given.addSpare();
    assertEquals(MARK, given.step());
  }

  @Test
  void aPodThatWasScaledAwayGoesAndItsClaimStays() {
    var given = stranded(3);
    given.replicas = 1;
    given.setSize = 1;
    given.removeMember(1);
    given.removeMember(2);
    assertEquals(FORCE, given.step());
  }

  @Test
  void anEmptyPodLeavesTheKubernetesNodeOfARestartingVoter() {
    var given = stranded(3);
    given.exclusive = true;
    given.leader = -1;
    given.addSpare();
    given.pod(1).down();
    given.pod(1).started = false;
    given.place("a b c b", "a b d");
    assertEquals(3, assertInstanceOf(Step.DeleteClaim.class, given.step()).claim().ordinal());
    given.claim(3, claim -> claim.deleting = true);
    assertEquals(3, assertInstanceOf(Step.DeletePod.class, given.step()).ordinal());
  }
}
