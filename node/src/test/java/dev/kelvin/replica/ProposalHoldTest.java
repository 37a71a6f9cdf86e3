package dev.kelvin.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class ProposalHoldTest {
  private final ProposalHold hold = new ProposalHold();

  /**
   * Returns how many of some single proposals are held.
   *
   * @param followed whether the next proposal comes during a hold
   */
  private int held(int proposals, BooleanSupplier followed) {
    int held = 0;
    for (int i = 0; i < proposals; i++) {
      if (hold.keeps(true)) {
        held++;
        assertTrue(hold.keeps(true), "other work of the loop does not end it");
        boolean alone = !followed.getAsBoolean();
        if (alone) {
          hold.expire();
        }
        assertFalse(hold.keeps(alone));
      }
    }
    return held;
  }

  @Test
  void aClientThatWaitsForEachAnswerIsHardlyEverDelayed() {
    held(1000, () -> true);
    assertTrue(held(10_000, () -> false) < 20);
  }

  @Test
  void aSteadyStreamIsPairedAlsoAfterALongQuietTime() {
    held(10_000, () -> false);
    held(1100, () -> true);
    assertEquals(1000, held(1000, () -> true));
  }

  @Test
  void gapsInAStreamCostFewPairs() {
    held(100, () -> true);
    int[] holds = {0};
    assertTrue(held(1000, () -> ++holds[0] % 10 != 0) > 850);
  }
}
