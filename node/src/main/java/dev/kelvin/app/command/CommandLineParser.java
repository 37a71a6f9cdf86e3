package dev.kelvin.app.command;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Invocation;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.store.snapshot.BadSnapshotFileException;
import java.util.Arrays;
import java.util.List;

/**
 * Parses the command line, before Quarkus starts. The commands for clients are in {@link
 * dev.kelvin.cli.command.Commands}, in a module of their own.
 */
public final class CommandLineParser {
  /** The commands of the node's program. */
  static final Command<Action> KELVIN =
      Command.group(
          "kelvin",
          "A strongly consistent key-value store.",
          ServerCommand.COMMAND,
          EtcdCommand.COMMAND,
          AdminCommand.COMMAND,
          InspectCommand.COMMAND,
          RevertImportCommand.COMMAND,
          SnapshotCommand.COMMAND,
          EtcdutlCommand.COMMAND,
          CompletionCommand.COMMAND,
          TrainCommand.COMMAND);

  private CommandLineParser() {}

  public static ParsedCommandLine parse(String[] args, Console console) {
    if (!isOurs(args)) {
      return ParsedCommandLine.exit(dev.kelvin.cli.Main.run(args, console.environment()));
    }
    try {
      boolean etcd = args[0].equals(EtcdCommand.COMMAND.name());
      if (etcd && args.length > 1) {
        EtcdCommand.refuseProxy(args[1]);
      }
      var words =
          args[0].equals(EtcdutlCommand.COMMAND.name())
              ? EtcdutlCommand.inOrder(List.of(args)).stream()
              : Arrays.stream(args);
      var spelled = etcd ? words.map(EtcdCommand::word) : words.flatMap(ArgumentFile::expand);
      var invocation = Invocation.parse(KELVIN, spelled.toList());
      if (invocation.text() == null) {
        // Of a repeated flag, etcd takes the last value.
        if (!etcd) {
          invocation.given().refuseRepeatedOptions();
        }
        return invocation.action().run(invocation.given(), console);
      }
      console.out().print(invocation.text());
      console.out().flush();
      return ParsedCommandLine.exit(Exit.OK);
    } catch (BadSnapshotFileException e) {
      console.say(e.getMessage());
      return ParsedCommandLine.exit(Exit.FAILURE);
    } catch (UsageException e) {
      console.say(e.getMessage());
      return ParsedCommandLine.exit(Exit.USAGE);
    }
  }

  /** Whether the arguments begin with a command of the node's program. */
  private static boolean isOurs(String[] args) {
    if (args.length == 0 || KELVIN.command(args[0]).isEmpty()) {
      return false;
    }
    // `kelvin snapshot save` is for clients.
    return !args[0].equals("snapshot")
        || args.length > 1 && SnapshotCommand.COMMAND.command(args[1]).isPresent();
  }
}
