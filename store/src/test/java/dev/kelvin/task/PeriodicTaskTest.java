package dev.kelvin.task;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PeriodicTaskTest {
  @Test
  void aTaskThatFailsRunsAgain() throws InterruptedException {
    var runs = new CountDownLatch(3);
    try (var timer = Executors.newSingleThreadScheduledExecutor()) {
      PeriodicTask.start(
          timer,
          1,
          "a test",
          () -> {
            runs.countDown();
            throw new IllegalStateException("broken, as the test wants it");
          });
      assertTrue(runs.await(10, TimeUnit.SECONDS));
      timer.shutdownNow();
    }
  }
}
