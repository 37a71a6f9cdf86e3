package dev.kelvin.cli.etcdctl;

import dev.kelvin.cli.command.Commands;
import dev.kelvin.cli.keys.EtcdctlEvents;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.session.Action;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Node;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Completion;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Invocation;
import dev.kelvin.commandline.Option;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The command line of etcdctl, with all its commands. A link to {@code kelvin} that has the name
 * etcdctl starts it.
 */
public final class Etcdctl {
  public static final String NAME = "etcdctl";

  /** The version of etcd that nodes report. Scripts choose their options by it. */
  private static final String VERSION = "3.6.7";

  private static final Command<Action> GET =
      changed(Commands.GET, "KEY [END]", StreamedGet::run)
          .with(
              StreamedGet.OPTION,
              Option.value("--min-create-rev", "REVISION", "Only keys created then or later."),
              Option.value("--max-create-rev", "REVISION", "Only keys created then or earlier."),
              Option.value("--min-mod-rev", "REVISION", "Only keys last changed then or later."),
              Option.value("--max-mod-rev", "REVISION", "Only keys last changed then or earlier."));

  private static final Command<Action> WATCH = shared("watch").with(EtcdctlEvents.PROGRESS);

  private static final Command<Action> LOCK =
      Command.<Action>of(
              "lock",
              "NAME [COMMAND]...",
              Locking::run,
              "Holds a lock while a command runs, or until Ctrl-C.",
              "A command with options goes after --.")
          .with(
              Option.value(
                  "--ttl", "SECONDS", "10", "How long the lock outlasts a crash of this program."));

  private static final Command<Action> COMPACTION =
      Command.<Action>of(
              "compaction", "REVISION", Keys::compact, shared("compact").help().getFirst())
          .with(shared("compact").options().toArray(Option[]::new));

  /** The commands besides {@code endpoint} and {@code snapshot}. */
  private static final List<Command<Action>> COMMANDS =
      List.of(
          lenient(GET),
          Commands.PUT,
          lenient(Commands.DEL)
              .with(Option.flag("--range", "Confirms that END is meant. It can be left out.")),
          lenient(shared("txn"))
              .with(Option.flag("--interactive", "Asks for each of the three parts.").or("-i")),
          changed(
                  WATCH,
                  "[KEY] [END]",
                  (given, session) -> InteractiveWatches.run(WATCH, given, session))
              .with(EtcdctlEvents.COMMAND, InteractiveWatches.OPTION),
          COMPACTION,
          Command.<Action>of(
                  "defrag", "", Defragmentation::run, "Gives free space back to the file system.")
              .with(Node.CLUSTER),
          Command.<Action>group(
              "alarm",
              "Shows and disarms alarms.",
              Command.of("list", "", Alarms::list, "Shows all alarms."),
              Command.of("disarm", "", Alarms::disarm, "Disarms all alarms.")),
          shared("lease"),
          LOCK,
          Elect.COMMAND,
          Mirror.COMMAND,
          Checks.COMMAND,
          Downgrade.COMMAND,
          shared("member"),
          shared("move-leader"),
          shared("auth"),
          shared("user"),
          shared("role"),
          Command.of(
              "completion",
              "bash|zsh",
              Etcdctl::completion,
              "Prints a script that completes commands and options."),
          Command.of("options", "", Etcdctl::options, "Shows the options of all commands."),
          Command.of(
              "version",
              "",
              Etcdctl::version,
              "Shows the version of etcdctl that this one stands for."));

  private static final Command<Action> STATUS =
      Command.<Action>of("status", "", EndpointStatus::run, "Shows the status of members.")
          .with(Node.CLUSTER);

  private static final Command<Action> HASH =
      Command.<Action>of(
              "hashkv", "", EndpointHash::run, "Shows a hash of the keys of each member.")
          .with(
              Node.CLUSTER,
              Option.value(
                  "--rev", "REVISION", "The last revision to hash. Default: the current one."));

  private static final Command<Action> HEALTH =
      Command.<Action>of(
              "health",
              "",
              EndpointHealth::run,
              "Shows whether members can serve requests.",
              "Exit code 1 if one cannot.")
          .with(Node.CLUSTER);

  static final Command<Action> PROGRAM =
      new Command<>(
          List.of(NAME),
          List.of(),
          List.of("The commands of etcd's etcdctl."),
          EtcdctlOptions.ALL,
          Stream.concat(
                  COMMANDS.stream(),
                  Stream.of(
                      Command.group(
                          "endpoint",
                          "Shows the health and the status of members.",
                          HEALTH,
                          STATUS,
                          HASH),
                      Command.group("snapshot", "Saves snapshots.", Commands.SAVE)))
              .toList(),
          null);

  private Etcdctl() {}

  private static Command<Action> shared(String name) {
    return Commands.KELVIN.command(name).orElseThrow();
  }

  private static Command<Action> changed(
      Command<Action> command, String parameters, Action action) {
    return Command.of(command.name(), parameters, action, command.help().toArray(String[]::new))
        .with(command.options().toArray(Option[]::new));
  }

  /** Takes the exit codes 3 and 4 out of the help of a command. */
  private static Command<Action> lenient(Command<Action> command) {
    var help = command.help().stream().filter(line -> !line.startsWith("Exit code")).toList();
    return new Command<>(
        command.names(),
        command.parameters(),
        help,
        command.options(),
        List.of(),
        command.action());
  }

  private static int completion(Given given, Session session) throws IOException {
    session.print(Completion.script(given.parameter(0), PROGRAM, List.of()));
    return Exit.OK;
  }

  private static int options(Given given, Session session) throws IOException {
    session.print(Invocation.parse(PROGRAM, List.of("options", "--help")).text());
    return Exit.OK;
  }

  private static int version(Given given, Session session) throws IOException {
    session.println("etcdctl version: " + VERSION);
    session.println("API version: " + VERSION.substring(0, VERSION.lastIndexOf('.')));
    return Exit.OK;
  }

  /** Runs the command that the words after {@code etcdctl} name, and returns its exit code. */
  public static int run(List<String> typed, Session session) throws IOException {
    var words = EtcdctlWords.of(PROGRAM, typed);
    var invocation = Invocation.parse(PROGRAM, words.with(List.of()));
    if (invocation.text() != null) {
      session.print(invocation.text());
      return Exit.OK;
    }
    var variables = EtcdctlOptions.ofVariables(invocation.given(), session);
    var given = Invocation.parse(PROGRAM, words.with(variables)).given();
    if (List.of("version", "completion", "options").contains(words.command())) {
      // Installers ask for these before the certificates exist that the variables name.
      session.configureOutput(given);
    } else {
      variables.addAll(EndpointDiscovery.options(given, session));
      given = Invocation.parse(PROGRAM, words.with(variables)).given();
      session.configure(given, true);
    }
    EtcdctlOptions.warnOfThoseWithoutEffect(given, session);
    EtcdctlFormats.check(words.command(), given, session);
    int code = invocation.action().run(given, session);
    // The code of lock is that of the user's command.
    return words.command().equals(LOCK.name()) ? code : exit(code);
  }

  /**
   * Translates an exit code of {@code kelvin}. For etcdctl, it is no failure that a key does not
   * exist, or that a comparison does not hold.
   */
  private static int exit(int code) {
    return code == Exit.NOT_FOUND || code == Exit.COMPARE_FAILED ? Exit.OK : code;
  }
}
