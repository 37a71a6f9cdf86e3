package dev.kelvin.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.bench.TinyServer;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Against a KV service in this process. */
class PacedPutsTest {
  private static final Duration LENGTH = Duration.ofMillis(500);

  private TinyServer server;
  private Connections connections;

  @BeforeEach
  void start() throws IOException {
    server = new TinyServer();
    connections = server.connect(2);
  }

  @AfterEach
  void stop() {
    connections.close();
    server.close();
  }

  private void awaitTenPuts() {
    long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (server.data.size() < 10 && System.nanoTime() < deadline) {
      Pause.until(System.nanoTime() + Duration.ofMillis(5).toNanos());
    }
  }

  @Test
  void eachPutIsAcknowledgedOrFailed() throws InterruptedException {
    server.putsToRefuse.set(3);
    var result = PacedPuts.run(connections, 200, this::awaitTenPuts);
    assertEquals(3, result.failed());
    assertEquals(server.data.size(), result.latency().getTotalCount());
    assertTrue(result.millis(50) > 0 && result.millis(50) <= result.millis(99));
  }

  @Test
  void withoutAcknowledgementsThereIsNoLatencyAndOneGap() throws InterruptedException {
    server.putsToRefuse.set(Integer.MAX_VALUE);
    var result =
        PacedPuts.run(connections, 200, () -> Pause.until(System.nanoTime() + LENGTH.toNanos()));
    assertTrue(Double.isNaN(result.millis(99)));
    assertTrue(result.longestGap().compareTo(LENGTH) >= 0, result.longestGap()::toString);
  }
}
