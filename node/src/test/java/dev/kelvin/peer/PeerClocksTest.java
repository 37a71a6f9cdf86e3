package dev.kelvin.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerClocksTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final long HOUR = 3_600_000;

  private final PeerClocks clocks = new PeerClocks();

  private long correctionHours() {
    return Math.round((clocks.clusterTimeMillis() - System.currentTimeMillis()) / (double) HOUR);
  }

  @Test
  void theMajorityDecidesWhatTimeItIs() {
    clocks.told(2, NOW, NOW + HOUR, NOW);
    clocks.told(3, NOW, NOW + 900, NOW);
    assertEquals(Map.of(2L, HOUR, 3L, 0L), clocks.offsetsMillis());
    assertEquals(0, correctionHours());
    clocks.told(3, NOW, NOW + HOUR, NOW);
    assertEquals(1, correctionHours());
    clocks.forget(2);
    clocks.forget(3);
    assertEquals(0, correctionHours());
  }

  @Test
  void twoMembersAgreeOnTheLaterClock() {
    clocks.told(2, NOW, NOW - HOUR, NOW);
    assertEquals(0, correctionHours());
    clocks.told(2, NOW, NOW + HOUR, NOW);
    assertEquals(1, correctionHours());
  }

  @Test
  void slowAnswersAndEarlierReleasesTellNothing() {
    clocks.told(2, NOW, NOW, NOW + 5000);
    clocks.told(3, NOW, 0, NOW);
    assertEquals(Map.of(), clocks.offsetsMillis());
  }
}
