package dev.kelvin.kubectl;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The command {@code backup}. It creates a KvBackup. */
@NullMarked
final class BackupCommand {
  static final Option NAME =
      Option.value("--name", "NAME", "Name of the KvBackup. Default: a new one.");

  private BackupCommand() {}

  static int run(Given given, Session session, Kubectl kubectl) throws IOException {
    var cluster = Cluster.named(given.parameter(0), kubectl);
    if (!cluster.resource().has("spec.backup")) {
      throw new FailedException(
          Exit.FAILURE,
          "%1$s has no spec.backup; set it, or save to this machine: kubectl kelvin ctl %1$s -- snapshot save FILE"
              .formatted(cluster.name()));
    }
    cluster.requireUnpaused();
    cluster.requireAwake();
    var metadata =
        given.has(NAME.name())
            ? Map.of("name", given.text(NAME.name()))
            : Map.of("generateName", cluster.name() + "-");
    var backup =
        cluster
            .kubectl()
            .create(
                Tree.of(
                    Map.of(
                        "apiVersion",
                        Cluster.API_VERSION,
                        "kind",
                        "KvBackup",
                        "metadata",
                        metadata,
                        "spec",
                        Map.of("clusterName", cluster.name()))));
    if (cluster.is("Degraded")) {
      session.say(cluster.explain("Degraded"));
    }
    // The first status is a default, which lists requirements that were checked above.
    var unseen = backup.at("status");
    var wait = new Wait(given, session);
    while (!backup.text("status.phase").equals("Completed")) {
      if (Set.of("Failed", "Expired").contains(backup.text("status.phase"))) {
        throw new FailedException(Exit.FAILURE, describe(backup));
      }
      wait.pause(
          backup.at("status").equals(unseen)
              ? "KvBackup %s is created".formatted(backup.name())
              : describe(backup));
      backup = cluster.kubectl().get(Cluster.BACKUP_TYPE, backup.name());
    }
    session.println(session.json() ? backup.toString() : describe(backup));
    return Exit.OK;
  }

  private static String describe(Tree backup) {
    var status = backup.at("status");
    var detail =
        status.has("revision")
            ? "revision %s of %s, %s in %s"
                .formatted(
                    status.text("revision"),
                    status.text("time"),
                    Bytes.size(status.number("bytes")),
                    status.text("target"))
            : status.text("message");
    return "KvBackup %s is %s%s"
        .formatted(backup.name(), status.text("phase"), detail.isEmpty() ? "" : ": " + detail);
  }
}
