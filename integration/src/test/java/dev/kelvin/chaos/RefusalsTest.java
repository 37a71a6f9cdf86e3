package dev.kelvin.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.Refusal;
import dev.kelvin.error.ApiError;
import org.junit.jupiter.api.Test;

/** What clients take for a certain refusal is what a node says. */
class RefusalsTest {
  @Test
  void onlyAnErrorThatProvesItLetsAClientSendARequestAgain() {
    assertTrue(ApiError.isNotCarriedOut(ApiError.STARTING.text()));
    assertTrue(ApiError.isNotCarriedOut(ApiError.NO_LEADER.text()));
    assertFalse(ApiError.isNotCarriedOut(ApiError.TIMEOUT.text()));
    assertFalse(ApiError.isNotCarriedOut(null));
  }

  @Test
  void aStoreRefusesWithTheTextsThatHistoriesKnow() {
    assertEquals(Refusal.COMPACTED, Refusal.of(ApiError.COMPACTED.text()));
    assertEquals(Refusal.FUTURE_REVISION, Refusal.of(ApiError.FUTURE_REVISION.text()));
  }
}
