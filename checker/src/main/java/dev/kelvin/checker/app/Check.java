package dev.kelvin.checker.app;

import dev.kelvin.checker.client.Patience;
import dev.kelvin.cli.session.TlsOptions;
import dev.kelvin.cli.session.UserOptions;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Invocation;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The program {@code kelvin-check}. */
public final class Check {
  private static final Command<Void> PROGRAM =
      Command.<Void>of(
              "kelvin-check",
              "",
              null,
              "Put, get, delete and compare-and-put through failures, until told to end (SIGTERM,",
              "Ctrl-C), and check that all of it is linearizable and no acknowledged write is lost.",
              "Nobody else may write to the servers meanwhile.",
              "",
              "Exit codes: 0 nothing is wrong; 1 something is; 2 wrong options;",
              "3 nothing is wrong, but requests failed until their --timeout.")
          .with(
              Option.value(
                      "--endpoints",
                      "HOST:PORT,...",
                      "127.0.0.1:2379",
                      "Servers, or what is before them.")
                  .or("--endpoint"),
              Option.value("--connections", "NUMBER", "6", "Spread over the endpoints."),
              Option.value("--clients", "NUMBER", "6", "Each with one request at a time."),
              Option.value("--rate", "NUMBER", "200", "Requests a second at most."),
              Option.value(
                  "--timeout", "SECONDS", "5", "How long a client tries the same request."),
              Option.value(
                  "--round", "SECONDS", "10", "Time after which what was seen is checked."),
              Option.value(
                  "--duration", "SECONDS", "Time after which to end without being told to."))
          .with(TlsOptions.ALL.toArray(Option[]::new))
          .with(UserOptions.ALL.toArray(Option[]::new));

  /** The number of rounds whose keys stay in the servers. */
  private static final int KEPT = 60;

  /** The time limit for one try of a request. */
  private static final Duration TRY_PATIENCE = Duration.ofSeconds(2);

  /** The time limit for an answer of the servers after the program was told to end. */
  private static final Duration LAST_PATIENCE = Duration.ofSeconds(60);

  /** Says that Netty's native transport is absent. */
  private static final Logger TCP_METRICS = Logger.getLogger("io.grpc.netty.TcpMetrics");

  private Check() {}

  /** Runs the program and exits with its status. */
  public static void main(String[] args) {
    TCP_METRICS.setLevel(Level.WARNING);
    // Other locales have other digits, in keys and in the report.
    Locale.setDefault(Locale.ROOT);
    int status =
        execute(new PrintWriter(System.out, true), new PrintWriter(System.err, true), args);
    System.out.flush();
    // After a signal, the JVM would otherwise exit with the number of that signal.
    Runtime.getRuntime().halt(status);
  }

  static int execute(PrintWriter out, PrintWriter err, String... args) {
    try {
      var invocation = Invocation.parse(PROGRAM, List.of(args));
      if (invocation.text() == null) {
        return run(invocation.given(), out);
      }
      out.print(invocation.text());
      out.flush();
      return 0;
    } catch (UsageException e) {
      err.println("kelvin-check: " + e.getMessage());
      return 2;
    } catch (InterruptedException | RuntimeException e) {
      e.printStackTrace(err);
      return 1;
    }
  }

  private static int run(Given given, PrintWriter out) throws InterruptedException {
    int clients = given.integer("--clients");
    int connections = given.integer("--connections");
    double rate = given.decimal("--rate");
    var timeout = given.seconds("--timeout");
    var round = given.seconds("--round");
    require(connections > 0 && clients > 0, "--connections and --clients must be at least 1");
    require(
        rate > 0 && timeout.isPositive() && round.isPositive(),
        "--rate, --timeout and --round must be more than 0");
    try (var ways = connections(given, connections)) {
      var plan =
          new CheckRun.Plan(
              "check/" + Long.toString(System.currentTimeMillis(), 36) + "/",
              clients,
              rate,
              round,
              KEPT,
              new Patience(TRY_PATIENCE, timeout),
              LAST_PATIENCE);
      var run = new CheckRun(plan, ways, out);
      endWhenTold(run, given.seconds("--duration"));
      return run.run();
    }
  }

  private static void endWhenTold(CheckRun run, Duration duration) {
    var runner = Thread.currentThread();
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  run.end();
                  try {
                    runner.join();
                  } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                  }
                }));
    if (duration.isPositive()) {
      Thread.ofVirtual()
          .start(
              () -> {
                try {
                  Thread.sleep(duration);
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                }
                run.end();
              });
    }
  }

  private static Connections connections(Given given, int count) {
    var tls = TlsOptions.read(given, System.getenv(), "");
    var credentials = UserOptions.read(given, System.getenv());
    try {
      return new Connections(given.list("--endpoints"), count, tls, credentials);
    } catch (IllegalArgumentException e) {
      throw new UsageException(e.getMessage());
    }
  }

  private static void require(boolean condition, String text) {
    if (!condition) {
      throw new UsageException(text);
    }
  }
}
