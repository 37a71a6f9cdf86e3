package dev.kelvin.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MemoryTrimmerTest {
  /** Returns the periods, from 0, after which the memory is trimmed. */
  private static List<Integer> trims(int... collectionsByPeriod) {
    var collections = new AtomicLong(100);
    var period = new AtomicInteger();
    var trims = new ArrayList<Integer>();
    var trimmer = new MemoryTrimmer(collections::get, () -> trims.add(period.get()));
    for (int recent : collectionsByPeriod) {
      collections.addAndGet(recent);
      trimmer.look();
      period.incrementAndGet();
    }
    return trims;
  }

  @Test
  void eachBurstIsFollowedByOneTrim() {
    assertEquals(List.of(2, 6), trims(40, 30, 1, 2, 0, 9, 0, 0));
  }

  @Test
  void neitherAQuietNodeNorABusyOneIsPaused() {
    assertEquals(List.of(), trims(0, 1, 0, 4, 0));
    assertEquals(List.of(), trims(40, 2, 3, 40, 2));
  }
}
