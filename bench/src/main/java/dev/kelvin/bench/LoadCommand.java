package dev.kelvin.bench;

import dev.kelvin.bench.load.Load;
import dev.kelvin.bench.load.LoadResult;
import dev.kelvin.bench.load.Op;
import dev.kelvin.bench.load.Template;
import dev.kelvin.bench.report.Table;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;

/** The command {@code load}. It puts load on any etcd v3 endpoints, with one kind of operation. */
final class LoadCommand {
  static final Command<Bench.Action> COMMAND =
      Command.<Bench.Action>of(
              "load",
              "OP",
              LoadCommand::run,
              "Load any etcd v3 endpoints with one kind of operation and measure.",
              "OP: put, get (linearizable), sget (serializable), cas, or fill (every key once).")
          .with(Servers.options())
          .with(
              Bench.CLIENTS,
              Bench.CONNECTIONS,
              Option.value(
                  "--rate", "NUMBER", "0", "Requests a second of an open loop. 0: a closed loop."),
              Bench.KEYS,
              Option.value("--key-size", "BYTES", "16", "Size of a key."),
              Bench.VALUE_SIZE,
              Bench.WARM_UP,
              Option.value("--duration", "SECONDS", "10", "Time measured."),
              Option.value(
                  "--server-pids",
                  "PID,...",
                  "Processes on this machine whose CPU and memory are measured."),
              Option.flag("--json", "Print one JSON object instead of a table."));

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private LoadCommand() {}

  private static int run(Given given, PrintWriter out) throws InterruptedException {
    int keys = Bench.atLeast(given, "--keys", 1);
    double rate = given.decimal("--rate");
    var plan =
        new Load.Plan(
            op(given.parameter(0)),
            keys,
            Bench.atLeast(given, "--key-size", Template.shortestKeyBytes(keys)),
            given.integer("--value-size"),
            Bench.atLeast(given, "--clients", rate > 0 ? 0 : 1),
            rate,
            given.seconds("--warm-up"),
            given.seconds("--duration"),
            given.list("--server-pids").stream().map(LoadCommand::pid).toList());
    LoadResult result;
    try (var open = Servers.read(given).connect(Bench.atLeast(given, "--connections", 1))) {
      // Otherwise the start of this program would count as latency of the servers.
      open.awaitOpen(CONNECT_TIMEOUT);
      result = Load.run(plan, open);
    }
    out.print(given.flag("--json") ? result.json() + "\n" : table(result).text());
    return result.done() == 0 ? 1 : 0;
  }

  private static long pid(String text) {
    long pid = Given.number("--server-pids", text);
    if (ProcessHandle.of(pid).isEmpty()) {
      throw new UsageException("--server-pids: this machine has no process " + pid);
    }
    return pid;
  }

  private static Op op(String text) {
    return Arrays.stream(Op.values())
        .filter(op -> op.name().equalsIgnoreCase(text))
        .findFirst()
        .orElseThrow(
            () ->
                new UsageException("OP must be put, get, sget, cas or fill, got \"" + text + "\""));
  }

  static Table table(LoadResult result) {
    var table =
        new Table("what", "value")
            .row("operation", result.op().name().toLowerCase(Locale.ROOT))
            .row("seconds", Table.plain(result.seconds(), 2))
            .row("operations", Long.toString(result.done()))
            .row("a second", Table.plain(result.perSecond(), 0))
            .row("p50 ms", Table.plain(result.millis(50), 2))
            .row("p90 ms", Table.plain(result.millis(90), 2))
            .row("p99 ms", Table.plain(result.millis(99), 2))
            .row("p99.9 ms", Table.plain(result.millis(99.9), 2))
            .row("max ms", Table.plain(result.latency().getMaxValue() / 1e6, 2))
            .row("server CPU µs/op", Table.plain(result.serverCpuMicros(), 1))
            .row("generator CPU µs/op", Table.plain(result.ownCpuMicros(), 1));
    for (long bytes : result.residentBytes()) {
      table.row("server resident MiB", Table.mib(bytes));
    }
    if (result.lost() > 0) {
      table.row("comparisons lost", Long.toString(result.lost()));
    }
    result.errors().forEach((code, count) -> table.row("error " + code, Long.toString(count)));
    if (result.unanswered() > 0) {
      table.row("unanswered at the end", Long.toString(result.unanswered()));
    }
    return table;
  }
}
