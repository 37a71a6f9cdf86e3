package dev.kelvin.server.check;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.kelvin.memory.MemoryPlan;
import org.junit.jupiter.api.Test;

class LongKeyQuotaTest {
  private static final long LIMIT_BYTES = MemoryPlan.PROCESS.heapBytes() / 32;

  @Test
  void anOwnerWithFewLongKeysGoesOnWhenAnotherHasOverfilledTheStore() {
    var greedy = new LongKeyQuota();
    assertNull(greedy.refusal(LIMIT_BYTES / 2, 0, 0));

    assertNotNull(greedy.refusal(1000, 2 * LIMIT_BYTES, 0));
    assertNull(new LongKeyQuota().refusal(1000, 2 * LIMIT_BYTES, 0));
    assertNotNull(new LongKeyQuota().refusal(1000, 5 * LIMIT_BYTES, 0));
  }
}
