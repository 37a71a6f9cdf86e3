package dev.kelvin.bench;

import dev.kelvin.bench.load.Ledger;
import dev.kelvin.bench.load.Reader;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.UsageException;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The command {@code verify}. It looks for every acknowledged write of a ledger. */
final class VerifyCommand {
  static final Command<Bench.Action> COMMAND =
      Command.<Bench.Action>of(
              "verify",
              "FILE",
              VerifyCommand::run,
              "Look for every write that FILE, made by ledger, has as acknowledged.",
              "Each endpoint is asked for everything.")
          .with(Servers.options());

  private VerifyCommand() {}

  private static int run(Given given, PrintWriter out) throws IOException {
    var file = Path.of(given.parameter(0));
    if (!Files.isReadable(file)) {
      throw new UsageException("cannot read " + file + "; the command ledger writes such a file");
    }
    var servers = Servers.read(given);
    Map<String, Ledger.Entry> acknowledged = Ledger.read(file);
    if (acknowledged.isEmpty()) {
      throw new UsageException(file + " has no acknowledged write");
    }
    String key = acknowledged.keySet().iterator().next();
    String prefix = key.substring(0, key.indexOf('/', Ledger.ROOT.length()) + 1);
    boolean holds = true;
    try (var connections = servers.connect()) {
      for (int i = 0; i < connections.size(); i++) {
        var verdict =
            Ledger.verify(acknowledged, Ledger.held(new Reader(connections.get(i)), prefix));
        holds &= verdict.holds();
        out.printf(
            "%s: acknowledged %d, missing %d, different %d, of unknown outcome %d%s%n",
            servers.endpoints().get(i),
            verdict.acknowledged(),
            verdict.missing(),
            verdict.different(),
            verdict.unrecorded(),
            verdict.holds() ? "" : "; for example " + verdict.example());
        out.flush();
      }
    } catch (StatusRuntimeException e) {
      System.err.println("kelvin-bench: cannot read the keys: " + e.getMessage());
      return 1;
    }
    return holds ? 0 : 1;
  }
}
