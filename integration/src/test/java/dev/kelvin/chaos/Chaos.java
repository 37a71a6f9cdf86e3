package dev.kelvin.chaos;

import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.testing.TestCommand;
import java.io.IOException;
import java.nio.file.Path;

/** The command {@code scripts/chaos}. It must run in the directory of the node module. */
public final class Chaos {
  private static final Command<TestCommand.Action> COMMAND =
      Command.<TestCommand.Action>of(
              "scripts/chaos",
              "",
              Chaos::run,
              "Injects faults into a cluster of real nodes, and checks what its clients saw.")
          .with(
              Option.value(
                  "--seconds",
                  "SECONDS",
                  "60",
                  "Time of faults. Kinds that it has left out follow."),
              Option.value(
                  "--round-trip", "MILLISECONDS", "0", "Added to each round trip between nodes."),
              TestCommand.SEED,
              Option.flag("--keep", "Keep logs and data even if nothing is wrong."));

  private Chaos() {}

  public static void main(String[] args) throws Exception {
    TestCommand.run(COMMAND, args);
  }

  private static boolean run(Given given) throws IOException, InterruptedException {
    int seconds = given.integer("--seconds");
    if (seconds == 0) {
      throw new UsageException("--seconds must be at least 1");
    }
    var directory = Path.of("target", "chaos");
    return new ChaosRun(
            TestCommand.seed(given),
            seconds,
            given.integer("--round-trip"),
            directory,
            given.flag("--keep"),
            System.out)
        .run()
        .isEmpty();
  }
}
