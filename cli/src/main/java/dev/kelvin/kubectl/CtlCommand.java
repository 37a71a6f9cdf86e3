package dev.kelvin.kubectl;

import dev.kelvin.cli.CommandLine;
import dev.kelvin.cli.command.Commands;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.UsageException;
import java.util.ArrayList;
import org.jspecify.annotations.NullMarked;

/** The command {@code ctl}. It runs the command line in this process. */
@NullMarked
final class CtlCommand {
  private CtlCommand() {}

  static int run(Given given, Session session, Kubectl kubectl) {
    var words = new ArrayList<>(given.parameters().subList(1, given.parameters().size()));
    if (Commands.KELVIN.command(words.getFirst()).filter(Command::isForeign).isPresent()) {
      throw new UsageException(
          "ctl runs only the commands of clients; use: kubectl exec %s-0 -- kelvin %s"
              .formatted(given.parameter(0), words.getFirst()));
    }
    if (session.json()) {
      words.add(words.getFirst().equals("etcdctl") ? 1 : 0, "-w=json");
    }
    try (var tunnel = new PodTunnel(Cluster.named(given.parameter(0), kubectl), given)) {
      try (var inner = session.through(tunnel)) {
        return CommandLine.execute(Commands.KELVIN, words.toArray(String[]::new), inner);
      }
    }
  }
}
