package dev.kelvin.kubectl;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The command {@code restart}. Like {@code kubectl rollout restart}, it annotates the pods'
 * template.
 */
@NullMarked
final class RestartCommand {
  private RestartCommand() {}

  static int run(Given given, Session session, Kubectl kubectl) throws IOException {
    var cluster = Cluster.named(given.parameter(0), kubectl);
    cluster.requireUnpaused();
    cluster.requireAwake();
    cluster.requireUnstalled();
    if (cluster.losesDataWithItsPod()) {
      throw new FailedException(
          Exit.FAILURE,
          "the data of %s would end with its only pod; set spec.replicas to 3 first"
              .formatted(cluster.name()));
    }
    var oldUids = cluster.pods().stream().map(Pod::uid).toList();
    cluster.patchSpec(
        "{\"pod\":{\"annotations\":{\"kubectl.kubernetes.io/restartedAt\":\"%s\"}}}"
            .formatted(Instant.now()));
    var wait = new Wait(given, session);
    for (cluster = cluster.reread(); !isRestarted(cluster, oldUids); cluster = cluster.reread()) {
      cluster.requireUnstalled();
      wait.pause(cluster.progress());
    }
    session.println(
        session.json()
            ? cluster.resource().toString()
            : "%s is restarted, and %s leads"
                .formatted(cluster.name(), cluster.resource().text("status.leader")));
    return Exit.OK;
  }

  /** Does not ask for Ready, which an alarm or a failing backup would prevent. */
  private static boolean isRestarted(Cluster cluster, List<String> oldUids) {
    return cluster.is("Available")
        && !cluster.resource().has("status.operation")
        && cluster.pods().stream()
                .filter(pod -> pod.isReady() && !oldUids.contains(pod.uid()))
                .count()
            == cluster.resource().number("spec.replicas");
  }
}
