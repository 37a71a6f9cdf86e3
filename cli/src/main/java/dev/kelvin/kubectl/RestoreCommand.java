package dev.kelvin.kubectl;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import java.io.IOException;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The commands {@code restore} and {@code drill}. They change no cluster that exists. */
@NullMarked
final class RestoreCommand {
  static final Option DRY_RUN =
      Option.flag("--dry-run", "Prints the new KvCluster, and creates nothing.");

  private RestoreCommand() {}

  static int run(Given given, Session session, Kubectl kubectl) throws IOException {
    return create(RestoreManifest.of(given, session, kubectl), given, session, kubectl);
  }

  static int drill(Given given, Session session, Kubectl kubectl) throws IOException {
    var standby = Cluster.named(given.parameter(0), kubectl);
    if (!standby.resource().text("status.role").equals("Standby")
        || !standby.resource().has("status.standby.revision")) {
      throw new FailedException(
          Exit.FAILURE, standby.name() + " is no standby, or has no copy of the data yet");
    }
    var name = Kubectl.checkedName(standby.name() + "-drill");
    if (kubectl.find(Cluster.TYPE, name).isPresent()) {
      throw new FailedException(
          Exit.FAILURE, "an earlier drill goes on; end it with: kubectl delete kv " + name);
    }
    var manifest = RestoreManifest.ofDrill(name, standby, session);
    session.say(
        "applications reach the copy with the Secret %1$s-app; end the drill with: kubectl delete kv %1$s"
            .formatted(name));
    return create(manifest, given, session, kubectl);
  }

  private static int create(Tree manifest, Given given, Session session, Kubectl kubectl)
      throws IOException {
    requireUnused(manifest.name(), kubectl.beside(manifest));
    if (given.flag(DRY_RUN.name())) {
      session.println(manifest.toString());
      return Exit.OK;
    }
    var cluster = new Cluster(kubectl, kubectl.create(manifest));
    var wait = new Wait(given, session);
    for (; !cluster.is("Ready"); cluster = cluster.reread()) {
      cluster.requireUnstalled();
      if (cluster.resource().condition("Ready").text("reason").equals("AwaitsDemotion")) {
        throw new FailedException(Exit.FAILURE, cluster.name() + ": " + cluster.explain("Ready"));
      }
      wait.pause(cluster.progress());
    }
    var restored = cluster.resource().at("status.restored");
    if (!restored.has("revision")) {
      throw new FailedException(
          Exit.FAILURE, cluster.name() + " reports no restore: " + cluster.explain("Ready"));
    }
    // The operator reports these fields as a risk. An ephemeral pod has them in its template.
    if (!cluster.losesDataWithItsPod()) {
      cluster.patchSpec("{\"bootstrap\":{\"fromBackup\":{\"at\":null,\"timeline\":null}}}");
      for (cluster = cluster.reread(); !cluster.isObserved(); cluster = cluster.reread()) {
        wait.pause(cluster.progress());
      }
    }
    session.println(
        session.json()
            ? cluster.resource().toString()
            : "%s is ready, with revision %s of %s"
                .formatted(cluster.name(), restored.text("revision"), restored.text("time")));
    return Exit.OK;
  }

  /**
   * The operator marks a claim before a node puts data on it. One of its own claims without the
   * mark is what a failed restore has left.
   */
  private static boolean mayHaveData(Tree claim) {
    var manager = claim.at("metadata.labels").field("app.kubernetes.io/managed-by").text();
    return !manager.equals("kelvin-operator")
        || !claim.at("metadata.annotations").field("kelvin.dev/founding").text().isEmpty()
        || claim.has("spec.dataSourceRef");
  }

  private static void requireUnused(String name, Kubectl kubectl) {
    if (kubectl.find(Cluster.TYPE, name).isPresent()) {
      throw new FailedException(
          Exit.FAILURE, name + " exists, and a restore creates a new cluster; choose another name");
    }
    var claims =
        kubectl.list("persistentvolumeclaims", "").stream()
            .filter(RestoreCommand::mayHaveData)
            .map(Tree::name)
            .filter(claim -> claim.matches("data-" + Pattern.quote(name) + "-[0-9]+"))
            .toList();
    if (!claims.isEmpty()) {
      throw new FailedException(
          Exit.FAILURE,
          "%s would continue with the data in %s; choose another name"
              .formatted(name, String.join(", ", claims)));
    }
  }
}
