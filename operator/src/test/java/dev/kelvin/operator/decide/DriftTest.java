package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Somebody has changed the cluster, or its volumes are from a KvCluster with another name. */
class DriftTest {
  private final Given given = Given.cluster(3);

  private void listElsewhere(int ordinal) {
    given.members.set(
        ordinal,
        new Member(
            100 + ordinal, -1, "old-" + ordinal + ":2380", false, 1000 + ordinal, 500, true));
  }

  private void assertServesBut(String reason, String text) {
    assertEquals("AsSpecified", given.waits());
    assertEquals(reason, given.condition(Condition.Type.AT_RISK).reason());
    var ready = given.condition(Condition.Type.READY);
    assertTrue(
        ready.holds() && ready.message().startsWith("the cluster serves, but " + text),
        ready::toString);
  }

  @Test
  void authenticationThatAClientHasEnabledIsReportedAndLeftAlone() {
    var present = new Auth.Present(true, Optional.empty(), Set.of());
    given.auth =
        new Auth(Optional.empty(), Optional.of(present), "", "", Map.of(), Set.of(), Set.of());
    assertServesBut("AuthEnabledOutsideSpec", "somebody has enabled authentication");
  }

  @Test
  void aMemberThatAClientHasAddedIsReportedAndLeftAlone() {
    given.members.add(new Member(9, -1, "elsewhere:2380", false, 9, 500, true));
    assertServesBut(
        "OutsideMembers", "it has more members than the spec says: member 0000000000000009");
  }

  @Test
  void aMemberWhoseAddressWasChangedIsNoStranger() {
    listElsewhere(2);
    assertEquals("AddressDiffers", given.waits());
    assertEquals(2, given.decision().summary().members().getLast().ordinal());
    assertEquals("NoRisk", given.condition(Condition.Type.AT_RISK).reason());
  }

  @Test
  void membersWithOldAddressesAndNoLeaderAreIntroduced() {
    given.leader = -1;
    assertEquals("NoLeader", given.waits());
    List.of(0, 1, 2).forEach(this::listElsewhere);
    assertEquals(new Step.Introduce(List.of(0, 1, 2)), given.step());
    given.pod(1).cluster = 8;
    assertEquals(new Step.Introduce(List.of(0, 2)), given.step());
    given.pod(2).down();
    assertEquals("QuorumLost", given.waits());
  }
}
