package dev.kelvin.bench;

import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Invocation;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The program {@code kelvin-bench}. */
public final class Bench {
  /** The code of a command. */
  @FunctionalInterface
  interface Action {
    /** Returns the exit code. */
    int run(Given given, PrintWriter out) throws IOException, InterruptedException;
  }

  // Options that `load` and `compare` share.
  static final Option CLIENTS =
      Option.value("--clients", "NUMBER", "256", "Requests under way in a closed loop.");
  static final Option CONNECTIONS =
      Option.value("--connections", "NUMBER", "6", "Spread over the servers.");
  static final Option KEYS = Option.value("--keys", "NUMBER", "100000", "Keys to choose from.");
  static final Option VALUE_SIZE = Option.value("--value-size", "BYTES", "128", "Size of a value.");
  static final Option WARM_UP =
      Option.value("--warm-up", "SECONDS", "3", "Time before each measure.");

  /** Says that Netty's native transport is absent. */
  private static final Logger TCP_METRICS = Logger.getLogger("io.grpc.netty.TcpMetrics");

  private Bench() {}

  /** Runs the command and exits with its status. */
  public static void main(String[] args) {
    TCP_METRICS.setLevel(Level.WARNING);
    // Other locales have other digits, in keys and in tables.
    Locale.setDefault(Locale.ROOT);
    System.exit(execute(new PrintWriter(System.out, true), args));
  }

  public static int execute(PrintWriter out, String... args) {
    try {
      var invocation = Invocation.parse(program(), List.of(args));
      if (invocation.text() == null) {
        return invocation.action().run(invocation.given(), out);
      }
      out.print(invocation.text());
      return args.length == 0 ? 2 : 0;
    } catch (UsageException e) {
      System.err.println("kelvin-bench: " + e.getMessage());
      return 2;
    } catch (IOException | InterruptedException | RuntimeException e) {
      e.printStackTrace();
      return 1;
    } finally {
      out.flush();
    }
  }

  private static Command<Action> program() {
    return Command.group(
        "kelvin-bench",
        "Load, check and compare etcd v3 servers.",
        LoadCommand.COMMAND,
        LedgerCommand.COMMAND,
        VerifyCommand.COMMAND,
        CompareCommand.COMMAND,
        DiskUseCommand.COMMAND);
  }

  /** Reads an option whose number has a lower limit. */
  static int atLeast(Given given, String option, int least) {
    int number = given.integer(option);
    if (number < least) {
      throw new UsageException(option + ": must be at least " + least + ", got " + number);
    }
    return number;
  }

  /** Removes a shutdown hook whose work is done. */
  static void forget(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // After Ctrl-C the hook runs already, and finds nothing left to do.
      return;
    }
  }
}
