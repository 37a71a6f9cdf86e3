package dev.kelvin.testing;

import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Invocation;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** The command line of tests that can run for long, such as {@code make chaos}. */
public final class TestCommand {
  public static final Option SEED =
      Option.value("--seed", "NUMBER", "Seed of an earlier run, to repeat it. Default: random.");

  /** The code of a command. */
  @FunctionalInterface
  public interface Action {
    /** Returns whether the test succeeded. */
    boolean run(Given given) throws Exception;
  }

  private TestCommand() {}

  /**
   * Runs a command and ends the process: with exit code 0 if the test succeeded, 1 if it failed,
   * and 2 if the command line is wrong.
   */
  public static void run(Command<Action> command, String... args) throws Exception {
    int status;
    try {
      var invocation = Invocation.parse(command, List.of(args));
      if (invocation.text() == null) {
        status = invocation.action().run(invocation.given()) ? 0 : 1;
      } else {
        System.out.print(invocation.text());
        status = 0;
      }
    } catch (UsageException e) {
      System.err.println(command.name() + ": " + e.getMessage());
      status = 2;
    }
    System.exit(status);
  }

  /** Returns the value of {@link #SEED}, or a random seed. */
  public static long seed(Given given) {
    return given.has(SEED.name())
        ? given.number(SEED.name())
        : ThreadLocalRandom.current().nextLong(1_000_000_000L);
  }
}
