package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.format.Feature;
import org.junit.jupiter.api.Test;

class OldReleaseTest {
  private final Given given = Given.cluster(3);

  @Test
  void membersBeforeTheLastReleaseAreStoppedTogetherOrLeftAlone() {
    given.outdated(0, 1, 2);
    assertInstanceOf(Step.DeletePod.class, given.step());

    given.format = Feature.OLDEST_COMMAND_VERSION - 1;
    assertEquals("MembersOutdated", given.waits());
    assertTrue(given.condition(Condition.Type.STALLED).message().contains("spec.hibernate"));

    given.ephemeral = true;
    assertTrue(given.condition(Condition.Type.STALLED).message().contains("operator of 0.6.0"));

    given.ephemeral = false;
    given.hibernate = true;
    assertEquals(new Step.StopPod(2, 3), given.step());
  }
}
