package dev.kelvin.backup.command;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.WorkDirectory;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.backup.writer.Cluster;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import dev.kelvin.proto.history.Guard;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * The command {@code standby drill}. The copy is a cluster of its own, at another address. So no
 * client of production can write to it, and the standby never stops following.
 */
@NullMarked
final class Drill {
  private Drill() {}

  static int run(Given given, Session session, Output output) throws IOException {
    var standby = Standing.of(session.client());
    if (standby.isPrimary() || !standby.hasData()) {
      throw new BackupException(
          Reason.CLUSTER_REFUSED,
          standby.isPrimary()
              ? "this cluster is no standby; give the --endpoints of the standby"
              : "this standby has no copy of the data yet; kelvin standby follow makes it");
    }
    try (var work = new WorkDirectory(new Options(given, session.environment()).workParent())) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> end(work, output)));
      var snapshot = work.file().path();
      var state = new Cluster(session.client()).download(snapshot, session::progress).state();
      session.progress("");
      output.note(
          "a copy of revision %d starts at %s; Ctrl-C deletes it with all that is written to it"
              .formatted(state.getNow().getPosition().getRevision(), given.text("--listen")));
      var command = command(given, snapshot, work.directory().path());
      // The copy would lack the standby's certificates, and its own password for root.
      if (state.getGuard() != Guard.UNGUARDED) {
        command.environment().put("KELVIN_ROOT_PASSWORD", rootPassword(session, output));
      }
      int exit = command.start().onExit().join().exitValue();
      // After a signal, this waits for the hook, which ends the process.
      synchronized (Drill.class) {
        return exit;
      }
    }
  }

  private static String rootPassword(Session session, Output output) {
    return Options.rootPassword(session)
        .orElseGet(
            () -> {
              var password = UUID.randomUUID().toString();
              output.note(
                  "clients of the copy have to log in, and root has the password " + password);
              return password;
            });
  }

  private static ProcessBuilder command(Given given, Path snapshot, Path data) throws IOException {
    var words = new ArrayList<>(List.of(System.getProperty("kelvin.launcher"), "server"));
    words.addAll(given.parameters());
    words.addAll(List.of("--bootstrap", "--from-snapshot=" + snapshot, "--data-dir=" + data));
    var command = new ProcessBuilder(words).inheritIO();
    // The variables of this host can name the files and the members of the standby.
    var variables = command.environment();
    variables
        .keySet()
        .removeIf(name -> name.startsWith("KELVIN_") && !name.equals("KELVIN_JAVA_OPTS"));
    variables.put("KELVIN_NAME", "drill");
    variables.put("KELVIN_LISTEN_CLIENT", given.text("--listen"));
    variables.put("KELVIN_LISTEN_HTTP", "127.0.0.1:0");
    try (var unused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      variables.put("KELVIN_LISTEN_PEER", "127.0.0.1:" + unused.getLocalPort());
    }
    return command;
  }

  private static synchronized void end(WorkDirectory work, Output output) {
    ProcessHandle.current()
        .children()
        .filter(ProcessHandle::destroy)
        .forEach(server -> server.onExit().join());
    work.close();
    output.note("the drill is over, and its copy is deleted");
    // The exit code would be that of the signal.
    Runtime.getRuntime().halt(Exit.OK);
  }
}
