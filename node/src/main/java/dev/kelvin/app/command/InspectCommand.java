package dev.kelvin.app.command;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.datadir.Inspection;
import dev.kelvin.datadir.StartException;
import java.nio.file.Path;

/**
 * The command {@code kelvin inspect DIR}. It shows what is in a data directory and what a start
 * would do with it.
 */
final class InspectCommand {
  static final Command<Action> COMMAND =
      Command.of(
          "inspect",
          "DIR",
          InspectCommand::run,
          "Shows what is in the data directory of a member that does not run, verifies its",
          "checksums, and says what a start would do. Changes nothing.",
          "Exit code: 0 if all is well, 1 if data are damaged or a start would be refused.");

  private InspectCommand() {}

  private static ParsedCommandLine run(Given given, Console console) {
    var directory = Path.of(given.parameter(0)).toAbsolutePath().normalize();
    boolean well = false;
    try {
      well = Inspection.run(directory, console.out());
    } catch (StartException e) {
      console.say(e.getMessage());
    }
    return ParsedCommandLine.exit(well ? Exit.OK : Exit.FAILURE);
  }
}
