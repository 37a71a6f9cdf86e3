package dev.kelvin.differential;

import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.testing.TestCommand;

/** The command {@code scripts/differential}. It must run in the directory of the node module. */
public final class Differential {
  private static final Command<TestCommand.Action> COMMAND =
      Command.<TestCommand.Action>of(
              "scripts/differential",
              "",
              Differential::run,
              "Sends the same requests to Kelvin and to etcd, and compares the answers.")
          .with(
              Option.value("--programs", "NUMBER", "2000", "Programs of requests to run."),
              TestCommand.SEED,
              Option.value(
                  "--shrink", "SECONDS", "300", "Time to make a program smaller after a failure."));

  private Differential() {}

  public static void main(String[] args) throws Exception {
    TestCommand.run(COMMAND, args);
  }

  private static boolean run(Given given) throws InterruptedException {
    int programs = given.integer("--programs");
    if (programs == 0) {
      throw new UsageException("--programs must be at least 1");
    }
    if (!Pair.etcdIsThere()) {
      throw new UsageException("needs etcd 3.7 on PATH");
    }
    var shrinking = given.seconds("--shrink");
    return new DifferentialRun(TestCommand.seed(given), programs, shrinking, System.out)
        .run()
        .isEmpty();
  }
}
