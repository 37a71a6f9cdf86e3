package dev.kelvin.app.command;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.datadir.EtcdLockout;
import dev.kelvin.datadir.StartException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** The command {@code kelvin revert-import DIR}. */
@NullMarked
final class RevertImportCommand {
  static final Command<Action> COMMAND =
      Command.of(
          "revert-import",
          "DIR",
          RevertImportCommand::run,
          "Gives the data directory of a stopped member back to the etcd that it was imported",
          "from. etcd then has the data from before the import. Deletes nothing.",
          "To take later writes along, use etcdctl snapshot save and etcd's etcdutl instead.");

  private RevertImportCommand() {}

  private static ParsedCommandLine run(Given given, Console console) {
    var directory = Path.of(given.parameter(0)).toAbsolutePath().normalize();
    try {
      console.say(
          "etcd can start on %s again, with the data from before the import. Later writes are only in Kelvin's files in %s. etcd will use their revisions again, so restart all clients"
              .formatted(directory, EtcdLockout.lift(directory)));
      return ParsedCommandLine.exit(Exit.OK);
    } catch (StartException e) {
      console.say(e.getMessage());
      return ParsedCommandLine.exit(Exit.FAILURE);
    }
  }
}
