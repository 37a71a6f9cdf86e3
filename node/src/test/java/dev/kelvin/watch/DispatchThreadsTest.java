package dev.kelvin.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.kelvin.store.Feed;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Small batches are dispatched by the applying thread, and large ones by another. */
@Timeout(120)
class DispatchThreadsTest extends WatchFixture {
  @Test
  void eventsOfSmallAndLargeBatchesKeepTheirOrder() throws InterruptedException {
    var failure = new AtomicReference<Throwable>();
    try (var watches = new Watches(store, WatchLimits.STANDARD)) {
      store.listen(watches);
      watches.start(failure::set);
      var client = new Client(watches);
      client.keepsUp = true;
      client.watch(0);
      var random = new Random(1);
      int puts = 0;
      while (puts < 10_000) {
        for (int left = 1 + random.nextInt(12); left > 0; left--) {
          feed.add(Feed.put("k", Integer.toString(puts++)));
        }
        feed.apply();
      }
      while (watches.events() < puts && failure.get() == null) {
        Thread.sleep(1);
      }
      assertNull(failure.get());
      assertEquals(puts, client.events.size());
      for (int i = 1; i < puts; i++) {
        assertEquals(client.events.get(i - 1).getKv(), client.events.get(i).getPrevKv());
      }
    }
  }
}
