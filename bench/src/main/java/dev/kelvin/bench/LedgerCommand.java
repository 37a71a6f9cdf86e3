package dev.kelvin.bench;

import dev.kelvin.bench.load.Ledger;
import dev.kelvin.bench.load.SteadyWriters;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/** The command {@code ledger}. It writes while nodes fail, and records the acknowledged writes. */
final class LedgerCommand {

  static final Command<Bench.Action> COMMAND =
      Command.<Bench.Action>of(
              "ledger",
              "FILE",
              LedgerCommand::run,
              "Write through failures, and record every acknowledged write in FILE.")
          .with(Servers.options())
          .with(
              Option.value("--writers", "NUMBER", "8", "Each with one write at a time."),
              Option.value("--interval", "MILLIS", "0", "Time between a writer's writes."),
              Option.value("--attempt", "MILLIS", "500", "Time that one call may take."),
              Option.value("--patience", "MILLIS", "5000", "Time that one write is tried."),
              Option.value("--duration", "SECONDS", "30", "Time to write."));

  private LedgerCommand() {}

  private static int run(Given given, PrintWriter out) throws IOException, InterruptedException {
    var servers = Servers.read(given);
    var acknowledged = new LongAdder();
    var plan =
        new SteadyWriters.Plan(
            Ledger.ROOT + Long.toString(System.currentTimeMillis(), 36) + "/",
            Bench.atLeast(given, "--writers", 1),
            Duration.ofMillis(given.number("--interval")),
            Duration.ofMillis(given.number("--attempt")),
            Duration.ofMillis(given.number("--patience")));
    try (var connections = servers.connect();
        var ledger = new Ledger(Path.of(given.parameter(0)))) {
      var writing =
          new SteadyWriters(
              plan,
              connections,
              (key, value, revision, _) -> {
                ledger.acknowledged(key, value, revision);
                acknowledged.increment();
              });
      try (writing) {
        Thread.sleep(given.seconds("--duration"));
      }
      out.printf("acknowledged  %d%n", acknowledged.sum());
      out.printf("given up      %d (outcome unknown)%n", writing.givenUp());
      out.printf(
          "longest gap   %d ms without an acknowledgement%n", writing.longestGap().toMillis());
    }
    return 0;
  }
}
