package dev.kelvin.api.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.store.model.Effort;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LaneTest {
  @Test
  void theReadsOfAFloodNeitherComeFirstNorFillTheQueue() throws Exception {
    try (var pool = new ReadPool(1, 100)) {
      var release = new Semaphore(0);
      var order = new LinkedBlockingQueue<String>();
      var flood = pool.share();
      flood.offer(Effort.SHORT, release::acquireUninterruptibly);
      int taken = 0;
      while (flood.offer(Effort.SHORT, () -> order.add("flood"))) {
        taken++;
      }
      assertEquals(50, taken);
      assertTrue(pool.share().offer(Effort.SHORT, () -> order.add("other")));
      release.release();
      assertEquals("other", order.poll(10, TimeUnit.SECONDS));
      for (; taken > 0; taken--) {
        assertEquals("flood", order.poll(10, TimeUnit.SECONDS));
      }
    }
  }
}
