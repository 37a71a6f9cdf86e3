package dev.kelvin.app.command;

import dev.kelvin.cli.command.BackupCommands;
import dev.kelvin.cli.command.Commands;
import dev.kelvin.cli.command.MigrateCommands;
import dev.kelvin.cli.command.StandbyCommands;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Completion;
import dev.kelvin.commandline.Given;
import java.util.ArrayList;

/**
 * The command {@code kelvin completion SHELL}. It prints a script that completes commands, options
 * and their values.
 */
final class CompletionCommand {
  static final Command<Action> COMMAND =
      Command.of(
          "completion",
          "bash|zsh",
          CompletionCommand::run,
          "Prints a script that completes commands, options and their values. In this shell:",
          "  source <(kelvin completion bash)",
          "For all new shells, add this line to ~/.bashrc, or to ~/.zshrc with zsh.");

  private CompletionCommand() {}

  private static ParsedCommandLine run(Given given, Console console) {
    var foreign = new ArrayList<Command<?>>(CommandLineParser.KELVIN.commands());
    // Only the build uses the command `train`.
    foreign.remove(TrainCommand.COMMAND);
    foreign.add(MigrateCommands.declare(verb -> verb));
    foreign.add(BackupCommands.declare(verb -> verb));
    foreign.add(StandbyCommands.declare(verb -> verb));
    console.out().print(Completion.script(given.parameter(0), Commands.KELVIN, foreign));
    console.out().flush();
    return ParsedCommandLine.exit(Exit.OK);
  }
}
