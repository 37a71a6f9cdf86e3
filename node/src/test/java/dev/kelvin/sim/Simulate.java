package dev.kelvin.sim;

import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.testing.TestCommand;
import java.util.ArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;

/** The command {@code scripts/simulate}. */
public final class Simulate {
  private static final Command<TestCommand.Action> COMMAND =
      Command.<TestCommand.Action>of(
              "scripts/simulate",
              "",
              Simulate::run,
              "Simulates clusters with faults, or one of them again with its whole trace.")
          .with(
              Option.value("--seeds", "NUMBER", "Clusters to simulate. Needed without --seed."),
              Option.value("--from", "NUMBER", "Seed of the first cluster. Default: random."),
              Option.value("--seed", "NUMBER", "Simulate this cluster, and print its trace."));

  private Simulate() {}

  public static void main(String[] args) throws Exception {
    TestCommand.run(COMMAND, args);
  }

  private static boolean run(Given given) throws InterruptedException {
    if (given.has("--seed")) {
      return replay(given.number("--seed"));
    }
    long seeds = given.number("--seeds");
    if (seeds == 0) {
      throw new UsageException("--seeds or --seed is needed");
    }
    long first =
        given.has("--from")
            ? given.number("--from")
            : ThreadLocalRandom.current().nextLong(1_000_000_000_000L);
    var campaign = new Campaign(System.out);
    campaign.run(LongStream.range(first, first + seeds));
    campaign.report();
    return campaign.failures() == 0 && campaign.never().isEmpty();
  }

  private static boolean replay(long seed) {
    var lines = new ArrayList<String>();
    var result = Simulation.run(seed, Sabotage.NONE, lines);
    lines.forEach(System.out::println);
    System.out.print(result.tally().table());
    System.out.printf("trace hash %016x%n", result.hash());
    if (result.violation() != null) {
      new Campaign(System.out).tell(result);
      return false;
    }
    System.out.printf("seed %d: nothing wrong%n", seed);
    return true;
  }
}
