package dev.kelvin.server.etcd.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientErrorLogTest {
  private static final InetSocketAddress CLIENT = new InetSocketAddress("127.0.0.1", 5);

  private long now = -1;

  @Test
  void logLinesPerMinuteAreLimitedAndTheRestIsCounted() {
    var lines = new ArrayList<String>();
    var mistakes = new ClientErrorLog(() -> now, lines::add);
    for (int i = 0; i < ClientErrorLog.LINES_A_MINUTE + 7; i++) {
      mistakes.tell(CLIENT, "says\nnothing");
    }
    assertEquals(ClientErrorLog.LINES_A_MINUTE, lines.size());
    assertEquals("client /127.0.0.1:5: says?nothing", lines.getFirst());
    now += TimeUnit.MINUTES.toNanos(1);
    mistakes.tell(CLIENT, "x".repeat(10_000));
    assertEquals(ClientErrorLog.LINES_A_MINUTE + 1, lines.size());
    assertEquals(
        "client /127.0.0.1:5: " + "x".repeat(200) + " (and 7 such lines left out before)",
        lines.getLast());
  }
}
