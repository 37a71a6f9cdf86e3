package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.decide.Condition.Type;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Operation;
import dev.kelvin.operator.facts.Operation.Kind;
import dev.kelvin.operator.facts.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ConditionsTest {
  private static final Refusal TAKEN =
      new Refusal(
          "", Refusal.Reason.PODS_NAME_TAKEN, "ServiceAccount demo is there already", 1, true);

  private static final Auth LOCKED_OUT =
      new Auth(
          Optional.of(new Auth.Grants(Map.of(), Map.of())),
          Optional.of(new Auth.Present(true, Optional.empty(), Set.of())),
          "",
          "demo-root",
          Map.of(),
          Set.of(),
          Set.of());

  /** Somebody may be about to delete the KvCluster, and go by this. */
  @Test
  void aClusterIsReadyOnlyWhenItsVolumesHaveTheSpecifiedOwner() {
    var given = Given.cluster(3);
    assertTrue(of(given, Type.READY).holds());
    given.claims.replaceAll((o, c) -> Given.claim(c, false, false));
    assertEquals("VolumesPending", of(given, Type.READY).reason());
    given.paused = true;
    assertFalse(of(given, Type.READY).holds());
  }

  /** Scripts wait for this condition, and connect at once. */
  @Test
  void aClusterIsAvailableOnlyWhenItsClientServiceHasAPod() {
    var given = Given.cluster(3);
    given.pods.values().forEach(p -> p.ready = false);
    assertFalse(of(given, Type.AVAILABLE).holds());
    assertEquals("NoPodReady", of(given, Type.AVAILABLE).reason());
    given.pods.get(1).ready = true;
    assertTrue(of(given, Type.AVAILABLE).holds());
  }

  private static Condition of(Given given, Type type) {
    return given.decision().conditions().stream()
        .filter(c -> c.type() == type)
        .findFirst()
        .orElseThrow();
  }

  /** What can be the matter with a cluster, up to four things at a time, in every combination. */
  @Test
  void conditionsAgreeWhateverComesTogether() {
    var troubles =
        List.<Consumer<Given>>of(
            g -> g.replicas = 5,
            g -> g.lose(0),
            g -> g.lose(1),
            g -> g.pods.values().forEach(p -> p.unreachable()),
            g -> g.pods.values().forEach(p -> p.ready = false),
            g -> g.leader = -1,
            g -> g.paused = true,
            g -> g.outdated(2),
            g -> g.refusals.add(TAKEN),
            g -> g.refusals.add(refusedChildren(g, 1)),
            g -> g.refusals.add(refusedChildren(g, 3)),
            g -> g.uncreated = "exceeded quota",
            g -> g.set = false,
            g -> g.ours = false,
            g -> g.leaving = Optional.of(Given.NOW),
            g -> g.pods.values().stream().findFirst().ifPresent(p -> p.trouble = "ErrImagePull"),
            g -> g.upgrade = "another version waits",
            g -> g.alarms.add(new NodeStatus.Alarm(100, "NOSPACE")),
            g -> g.auth = LOCKED_OUT,
            g ->
                g.operation =
                    Optional.of(
                        new Operation(
                            Kind.ROLLOUT,
                            "revision new",
                            3,
                            "x",
                            Given.NOW.minusSeconds(9000),
                            Given.NOW.minusSeconds(60))));
    int ready = 0;
    for (int picked = 0; picked < 1 << troubles.size(); picked++) {
      if (Integer.bitCount(picked) > 4) {
        continue;
      }
      for (var given : List.of(Given.cluster(3), Given.unfounded(3))) {
        for (int i = 0; i < troubles.size(); i++) {
          if ((picked >> i & 1) == 1) {
            troubles.get(i).accept(given);
          }
        }
        var conditions = given.decision().conditions();
        Agreement.check(conditions);
        ready += conditions.getFirst().holds() ? 1 : 0;
      }
    }
    assertTrue(ready > 0);
  }

  private static Refusal refusedChildren(Given given, int times) {
    return new Refusal(
        Given.applyChildren(given.replicas, 10).toString(),
        Refusal.Reason.REFUSED,
        "limits are below requests",
        times,
        false);
  }

  @Test
  void aClusterIsReadyWhenItServesAndIsAsTheSpecSays() {
    assertTrue(of(Given.cluster(3), Type.READY).holds());
    var paused = Given.cluster(3);
    paused.paused = true;
    assertTrue(of(paused, Type.READY).holds());
    paused.replicas = 5;
    assertFalse(of(paused, Type.READY).holds());
    var waits = Given.cluster(3);
    waits.upgrade = "another version waits";
    assertTrue(of(waits, Type.READY).holds());
    assertEquals("UpgradeWaits", of(waits, Type.PROGRESSING).reason());
    waits.unwritten.add("Service demo-client");
    assertEquals("ChildrenPending", of(waits, Type.READY).reason());
  }

  @Test
  void aClusterWithoutAnAnsweringMemberIsDegraded() {
    var given = Given.cluster(3);
    given.pods.values().forEach(p -> p.down());
    assertEquals("NoMemberAnswers", of(given, Type.DEGRADED).reason());
    assertTrue(of(given, Type.DEGRADED).holds());
  }

  @Test
  void aRefusalIsReportedAndALostMemberIsStillReplaced() {
    var given = Given.cluster(3);
    given.children = "of the spec before";
    given.refusals.add(refusedChildren(given, 3));
    given.pod(2).blank(77);
    given.inactive(2);
    var decision = given.decision();
    assertTrue(decision.step() instanceof Step.Remove, decision::toString);
    assertTrue(of(given, Type.DEGRADED).message().contains("limits are below requests"));
    assertFalse(of(given, Type.STALLED).holds(), "a member is being replaced");
  }

  /** Helm gives up as soon as a cluster is stalled. */
  @Test
  void aSingleRefusalIsReportedButDoesNotStallTheCluster() {
    var given = Given.cluster(3);
    given.children = "of the spec before";
    given.refusals.add(refusedChildren(given, 1));
    assertEquals("Refused", of(given, Type.DEGRADED).reason());
    assertFalse(of(given, Type.READY).holds());
    assertFalse(of(given, Type.STALLED).holds());
    given.refusals.set(0, refusedChildren(given, 3));
    assertEquals("Refused", of(given, Type.STALLED).reason());
  }

  @Test
  void aRefusedStepIsRetriedAfterItsBackOff() {
    var given = Given.cluster(3);
    given.children = "of the spec before";
    var refused = refusedChildren(given, 3);
    given.refusals.add(refused);
    assertTrue(of(given, Type.STALLED).holds());
    assertTrue(given.step() instanceof Step.Wait);
    given.refusals.set(
        0, new Refusal(refused.step(), refused.reason(), refused.message(), 3, true));
    assertEquals(Given.applyChildren(3, 10), given.step());
    assertTrue(of(given, Type.STALLED).holds(), "until it is known to be settled");
  }

  @Test
  void noStatefulSetIsMadeWhileANameThatPodsNeedIsTaken() {
    var given = Given.unfounded(3);
    given.set = false;
    given.pods.clear();
    given.claims.clear();
    given.refusals.add(TAKEN);
    assertEquals("NameTaken", given.waits());
    assertTrue(of(given, Type.STALLED).holds());
    var running = Given.cluster(3);
    running.refusals.add(TAKEN);
    assertEquals("AsSpecified", running.waits());
    assertEquals("NameTaken", of(running, Type.DEGRADED).reason());
    running.set = false;
    assertEquals(Given.applyChildren(3, 10), running.step(), "it is founded, and needs its pods");
  }

  @Test
  void aVolumeExpansionInProgressCanBeReduced() {
    var given = Given.cluster(1);
    given.claims.put(
        0,
        new Claim(
            0,
            "claim-0",
            given.marked,
            100_000,
            10,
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
    given.wantedBytes = 100;
    given.operation = given.decision().operation();
    assertEquals(new Step.GrowVolume(new Step.ClaimId(0, "claim-0"), 100), given.step());
  }
}
