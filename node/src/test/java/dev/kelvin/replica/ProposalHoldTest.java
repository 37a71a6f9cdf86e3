package dev.kelvin.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProposalHoldTest {
  private final ProposalHold hold = new ProposalHold();

  /**
   * Returns how many of some batches are held. Each begins with a single proposal.
   *
   * @param sizes the number of proposals that can come within the time of a hold, at most three
   */
  private int held(int batches, IntSupplier sizes) {
    int held = 0;
    for (int i = 0; i < batches; i++) {
      if (hold.keeps(1)) {
        held++;
        int size = sizes.getAsInt();
        assertTrue(hold.keeps(Math.min(size, 2)), "it lasts until a third proposal comes");
        if (size < 3) {
          hold.expire();
        }
        assertFalse(hold.keeps(size));
      }
    }
    return held;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void clientsThatWaitForEachAnswerAreHardlyEverDelayed(int clients) {
    held(1000, () -> 3);
    assertTrue(held(10_000, () -> clients) < 20);
  }

  @Test
  void aSteadyStreamIsGatheredAlsoAfterALongQuietTime() {
    held(10_000, () -> 1);
    held(1100, () -> 3);
    assertEquals(1000, held(1000, () -> 3));
  }

  @Test
  void gapsInAStreamCostFewHolds() {
    held(100, () -> 3);
    int[] holds = {0};
    assertTrue(held(1000, () -> ++holds[0] % 10 == 0 ? 1 : 3) > 850);
  }
}
