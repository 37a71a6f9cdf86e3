package dev.kelvin.app.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OldSpaceCollectorTest {
  private static final long PAUSE_NANOS = 100;

  private long nanos;
  private int collections;
  private final OldSpaceCollector collector =
      new OldSpaceCollector(
          () -> nanos,
          () -> {
            collections++;
            nanos += PAUSE_NANOS;
          });

  @ParameterizedTest
  @CsvSource({"90, 0, 0", "100, 0, 1", "140, 50, 0", "150, 50, 1", "390, 200, 0", "410, 200, 1"})
  void collectsWhenOldSpaceHasDoubledAndGrownMuch(long usedMib, long liveMib, int expected) {
    collector.look(usedMib << 20, liveMib << 20);
    assertEquals(expected, collections);
  }

  @Test
  void pausesTakeASmallPartOfTheTimeHoweverFastGarbageComes() {
    for (; nanos < 1000 * PAUSE_NANOS; nanos++) {
      collector.look(1 << 30, 0);
    }
    assertEquals(125, collections);
  }
}
