package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class FormatSwitchTest {
  private final Given given = Given.cluster(3);

  @Test
  void aClusterKeepsItsFormatUnlessTheSpecNamesOne() {
    given.format = 4;
    assertEquals("AsSpecified", given.waits());
  }

  @Test
  void theSwitchWaitsForMembersThatCannotFollowAndNamesThem() {
    given.wantedFormat = 2;
    assertEquals("MembersOutdated", given.waits());
    assertTrue(given.condition(Condition.Type.READY).message().contains("demo-2 (1.2.3)"));
    given.format = 4;
    assertEquals(new Step.SwitchFormat(Given.CLUSTER, 2), given.step());
    given.clusterFormat = 2;
    assertEquals("AsSpecified", given.waits());
  }

  @Test
  void aRollingUpdateComesFirstBecauseItCanBringAnEarlierVersion() {
    given.wantedFormat = 2;
    given.format = 4;
    given.outdated(0, 1, 2);
    assertInstanceOf(Step.DeletePod.class, given.step());
  }

  @Test
  void aSwitchAgainstTheSpecIsReported() {
    given.wantedFormat = 1;
    given.clusterFormat = 2;
    assertEquals("FormatSwitched", given.condition(Condition.Type.AT_RISK).reason());
  }
}
