package dev.kelvin.server.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.owner.Ledger;
import dev.kelvin.owner.Owner;
import dev.kelvin.store.model.Effort;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReadPoolTest {
  private final Ledger ledger = new Ledger(System::nanoTime);

  @Test
  void theReadsOfAFloodNeitherHoldUpAnotherOwnerNorFillTheQueue() throws Exception {
    try (var pool = new ReadPool(1, 80)) {
      var release = new Semaphore(0);
      var order = new LinkedBlockingQueue<String>();
      var flood = pool.share(ledger.open(new Owner(Owner.Kind.ADDRESS, "10.0.0.1")));
      var other = pool.share(ledger.open(new Owner(Owner.Kind.ADDRESS, "10.0.0.2")));
      flood.offer(Effort.SHORT, release::acquireUninterruptibly);
      int taken = 0;
      while (flood.offer(Effort.SHORT, () -> order.add("flood"))) {
        taken++;
      }
      assertEquals(70, taken);

      assertTrue(other.offer(Effort.SHORT, () -> order.add("other")));
      assertEquals("other", order.poll(10, TimeUnit.SECONDS));

      release.release();
      for (; taken > 0; taken--) {
        assertEquals("flood", order.poll(10, TimeUnit.SECONDS));
      }
    }
  }
}
