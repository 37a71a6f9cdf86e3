package dev.kelvin.cli;

import dev.kelvin.cli.command.Commands;
import dev.kelvin.cli.session.Action;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Command;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The main class of the command line, {@code kelvin}. {@code bin/kelvin} starts the program of the
 * node instead for the commands that need it.
 */
public final class Main {
  private static final int OUT_BUFFER = 1 << 16;

  private Main() {}

  public static void main(String[] args) {
    int exit = run(args, System.getenv());
    // All output is flushed and nothing is left to clean up, so the JVM can end at once.
    Runtime.getRuntime().halt(exit);
  }

  /**
   * Runs a command with the standard streams of this process.
   *
   * @return the exit code
   */
  public static int run(String[] args, Map<String, String> environment) {
    return run(Commands.KELVIN, args, environment);
  }

  /**
   * Runs a command of another program with the standard streams of this process.
   *
   * @param program the root of its commands, with {@link Session#OPTIONS}
   * @return the exit code
   */
  public static int run(Command<Action> program, String[] args, Map<String, String> environment) {
    return run(
        program,
        args,
        environment,
        new FileInputStream(FileDescriptor.in),
        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), OUT_BUFFER),
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8));
  }

  static int run(
      String[] args,
      Map<String, String> environment,
      InputStream in,
      OutputStream out,
      PrintStream err) {
    return run(Commands.KELVIN, args, environment, in, out, err);
  }

  /** Like {@link #run(Command, String[], Map)}, with other streams. */
  public static int run(
      Command<Action> program,
      String[] args,
      Map<String, String> environment,
      InputStream in,
      OutputStream out,
      PrintStream err) {
    try (var session = new Session(environment, in, out, err)) {
      return CommandLine.execute(program, args, session);
    }
  }
}
