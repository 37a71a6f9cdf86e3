package dev.kelvin.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.cli.Main;
import dev.kelvin.cli.command.Commands;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Runs {@code kelvin} in this process, which saves the start of a JVM. */
@NullMarked
final class InProcessCommand {
  private InProcessCommand() {}

  /** Checks the exit code and parts of the output, and returns all of it. */
  static String run(Map<String, String> environment, int exit, String line, String... parts) {
    var out = new ByteArrayOutputStream();
    int actual =
        Main.run(
            Commands.KELVIN,
            line.split(" ", -1),
            environment,
            InputStream.nullInputStream(),
            out,
            new PrintStream(out, true, UTF_8));
    var text = out.toString(UTF_8);
    assertEquals(exit, actual, text);
    for (var part : parts) {
      assertTrue(text.contains(part), text);
    }
    return text;
  }
}
