package dev.kelvin.cli.progress;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ProgressLineTest {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final PrintStream err = new PrintStream(bytes, false, UTF_8);

  private String longStep(boolean terminal) throws InterruptedException {
    var line = new ProgressLine(err, terminal, Duration.ofMillis(5));
    line.show("Checking");
    while (bytes.toString(UTF_8).lastIndexOf("Checking")
        <= bytes.toString(UTF_8).indexOf("Checking")) {
      Thread.sleep(1);
    }
    line.show("");
    return bytes.toString(UTF_8);
  }

  @Test
  void aLogGetsPlainLinesWhileAStepLasts() throws InterruptedException {
    var log = longStep(false);
    assertTrue(log.matches("(kelvin: Checking \\(\\d+ s\\)\n)++"), log);
  }

  @Test
  void aTerminalKeepsNothing() throws InterruptedException {
    var shown = longStep(true);
    assertTrue(shown.endsWith(" s)\033[?7h\r\033[K") && !shown.contains("\n"), shown);
  }

  @Test
  void aShortOperationLeavesNothingInALog() {
    var line = new ProgressLine(err, false);
    line.show("Checking");
    line.show("");
    assertEquals(0, bytes.size());
  }
}
