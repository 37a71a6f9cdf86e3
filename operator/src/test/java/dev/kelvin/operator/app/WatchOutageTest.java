package dev.kelvin.operator.app;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class WatchOutageTest {
  private final WatchOutage outage = new WatchOutage();

  private boolean isReady(boolean watches, int second) {
    return outage.isReady(watches, Instant.ofEpochSecond(second));
  }

  @Test
  void anOperatorThatHasNeverWatchedIsNotReady() {
    assertFalse(isReady(false, 0));
    assertTrue(isReady(true, 2));
  }

  @Test
  void onlyAnOutageOfThirtySecondsEndsTheReadiness() {
    assertTrue(isReady(true, 0));
    assertTrue(isReady(false, 300));
    assertTrue(isReady(true, 302));
    assertTrue(isReady(false, 600));
    assertTrue(isReady(false, 629));
    assertFalse(isReady(false, 630));
    assertTrue(isReady(true, 632));
  }
}
