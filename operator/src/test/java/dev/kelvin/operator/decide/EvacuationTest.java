package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Operation.Kind;
import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Placement.Outage;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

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
    outage(given, new Outage(DUE, true));
    return given;
  }

  private static void outage(Given given, Outage outage) {
    given.placement =
        new Placement(Placement.UNKNOWN.nodes(), Placement.UNKNOWN.zones(), Map.of(2, outage));
  }

  private static void assertWaits(Given given, String text) {
    assertInstanceOf(Step.Wait.class, given.step());
    var degraded = given.condition(Condition.Type.DEGRADED);
    assertEquals("NodeUnreachable", degraded.reason());
    assertTrue(degraded.message().contains(text), degraded.message());
  }

  @Test
  void theMemberGoesFirstThenTheClaimThenThePod() {
    var given = stranded(3);
    assertEquals(MARK, given.step());
    assertEquals(Kind.REPLACE, given.decision().operation().orElseThrow().kind());
    given.claim(2, claim -> claim.abandonedBy = Given.CLUSTER);
    assertEquals(REMOVE, given.step());
    given.removeMember(2);
    assertEquals(new Step.DeleteClaim(CLAIM, WHY), given.step());
    given.claim(2, claim -> claim.deleting = true);
    assertEquals(FORCE, given.step());
  }

  @Test
  void withoutVolumesOnlyThePodGoes() {
    var given = stranded(3);
    given.ephemeral = true;
    assertEquals(REMOVE, given.step());
    given.removeMember(2);
    assertEquals(FORCE, given.step());
  }

  @Test
  void bothTheOutageAndTheSilenceMustHaveLasted() {
    var given = stranded(3);
    given.pod(2).unreachable = DUE.plusSeconds(1);
    assertWaits(given, "from 2026-01-01T12:00:01Z on");
    given = stranded(3);
    outage(given, new Outage(DUE.plusSeconds(2), true));
    assertWaits(given, "from 2026-01-01T12:00:02Z on");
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
    given.placement = Placement.UNKNOWN;
    assertEquals("PodNotReady", given.waits());
  }

  @Test
  void theSpecSwitchesItOff() {
    var given = stranded(3);
    given.replaceUnreachableAfter = Optional.empty();
    assertWaits(given, "spec.replaceUnreachableAfter is never");
  }

  @Test
  void allOtherVotersMustBeHealthyAlthoughAQuorumWouldDo() {
    var given = stranded(5);
    given.lose(4);
    assertWaits(given, "as soon as all other members are healthy voters");
  }

  @Test
  void oneMemberIsReplacedAtATime() {
    var given = stranded(5);
    given.removeMember(4);
    given.pod(4).down();
    assertWaits(given, "as soon as the other pods have become members");
  }

  @Test
  void nothingIsGivenUpWithoutAPlaceForTheNewPod() {
    var given = stranded(3);
    outage(given, new Outage(DUE, false));
    assertWaits(given, "as soon as another Kubernetes node can take the pod");
    given.removeMember(2);
    assertWaits(given, "as soon as another Kubernetes node can take the pod");
  }

  @Test
  void nothingIsGivenUpWhileNewVolumesFail() {
    var given = stranded(3);
    given.wantedClass = "fsat";
    given.templateClass = "fsat";
    given.runs.put(Task.VOLUME, new TaskRun(TaskRun.State.WAITING, true, "unbound claim"));
    assertWaits(given, "as soon as a volume can be had");
  }

  @Test
  void aVolumeThatARecoveryHasLeftBehindStays() {
    var given = stranded(3);
    given.ancestors = List.of(6L);
    given.removeMember(2);
    given.claim(2, claim -> claim.abandonedBy = 6);
    assertWaits(given, "as soon as you delete the volume claim data-demo-2");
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
}
