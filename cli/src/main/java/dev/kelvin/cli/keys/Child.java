package dev.kelvin.cli.keys;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Runs the program that a user gives to {@code lock} or {@code watch}. */
@NullMarked
public final class Child {
  private Child() {}

  /**
   * Runs it with the output of this process, no input and more variables. Returns its exit code.
   */
  public static int run(List<String> command, Map<String, String> variables) {
    var builder =
        new ProcessBuilder(command).inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE);
    builder.environment().putAll(variables);
    try {
      var process = builder.start();
      process.getOutputStream().close();
      return process.onExit().join().exitValue();
    } catch (IOException e) {
      throw new FailedException(Exit.FAILURE, e.getMessage());
    }
  }
}
