package dev.kelvin.operator.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.tenant.ClusterName;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class TenantQueueTest {
  private static final ClusterName SLOW = new ClusterName("infra", "slow");
  private static final ClusterName OTHER = new ClusterName("infra", "other");

  @Test
  void aRequestDuringARoundGetsAnotherOneAfterIt() throws InterruptedException {
    var begun = new LinkedBlockingQueue<ClusterName>();
    var ends = new Semaphore(0);
    try (var queue =
        new TenantQueue(
            cluster -> {
              begun.add(cluster);
              ends.acquireUninterruptibly();
              return Optional.empty();
            },
            Duration.ofDays(1))) {
      queue.request(SLOW);
      assertEquals(SLOW, begun.poll(1, TimeUnit.MINUTES));
      queue.request(SLOW);
      queue.request(OTHER);
      assertEquals(OTHER, begun.poll(1, TimeUnit.MINUTES));
      ends.release(3);
      assertEquals(SLOW, begun.poll(1, TimeUnit.MINUTES));
    }
  }

  @Test
  void aRoundThatFailsIsRepeated() throws InterruptedException {
    var rounds = new Semaphore(0);
    try (var queue =
        new TenantQueue(
            _ -> {
              rounds.release();
              throw new IllegalStateException("says the test");
            },
            Duration.ofMillis(50))) {
      queue.request(SLOW);
      assertTrue(rounds.tryAcquire(2, 1, TimeUnit.MINUTES));
    }
  }
}
