package dev.kelvin.fuzz;

import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.testing.TestCommand;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The command {@code scripts/fuzz}. It must run in the directory of the node module. */
public final class Fuzz {
  private static final Command<TestCommand.Action> COMMAND =
      Command.<TestCommand.Action>of(
              "scripts/fuzz",
              "",
              Fuzz::run,
              "Sends random and broken requests to real nodes, or one session of them again.")
          .with(
              Option.value("--frames", "NUMBER", "Frames to send. Needed without --session."),
              TestCommand.SEED,
              Option.value("--nodes", "NUMBER", "3", "Nodes of the cluster."),
              Option.value(
                  "--protocols", "PROTOCOL,...", "CACHE,JSON,HTTP", "Protocols of the requests."),
              Option.value("--session", "NUMBER", "Send only this session of the seed."),
              Option.value("--prefix", "NUMBER", "Send only so many frames of the session."));

  private Fuzz() {}

  public static void main(String[] args) throws Exception {
    TestCommand.run(COMMAND, args);
  }

  private static boolean run(Given given) throws Exception {
    long frames = given.number("--frames");
    int nodes = given.integer("--nodes");
    if (frames == 0 && !given.has("--session")) {
      throw new UsageException("--frames or --session is needed");
    }
    if (nodes == 0) {
      throw new UsageException("--nodes must be at least 1");
    }
    var plan =
        new FuzzRun.Plan(
            TestCommand.seed(given),
            frames,
            protocols(given.list("--protocols")),
            nodes,
            given.has("--session") ? given.number("--session") : -1,
            given.has("--prefix") ? given.integer("--prefix") : -1,
            false,
            Path.of("target", "fuzz"));
    return new FuzzRun(plan, System.out).run().isEmpty();
  }

  private static Set<Protocol> protocols(List<String> names) {
    var protocols = EnumSet.noneOf(Protocol.class);
    for (var name : names) {
      try {
        protocols.add(Protocol.valueOf(name));
      } catch (IllegalArgumentException e) {
        throw new UsageException("no such protocol: " + name);
      }
    }
    return protocols;
  }
}
