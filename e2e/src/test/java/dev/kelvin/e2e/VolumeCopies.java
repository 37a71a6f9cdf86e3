package dev.kelvin.e2e;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Copies the volumes of a cluster and sets them back. Each new pod waits in an init container with
 * its volume until {@link #start}.
 */
@NullMarked
final class VolumeCopies {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final Scenario scenario;
  private final Path directory;

  VolumeCopies(Scenario scenario, Path directory) {
    this.scenario = scenario;
    this.directory = directory;
  }

  /** What the cluster needs as {@code spec.pod}. */
  static String podSpec() {
    return """
    {terminationGracePeriodSeconds: 10, initContainers: [{name: gate, image: "%s",
      command: [sh, -c, "until test -e /gate/open; do sleep 0.2; done"],
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}},
      volumeMounts: [{name: data, mountPath: /data}, {name: gate, mountPath: /gate}]}],
      volumes: [{name: gate, emptyDir: {}}]}
    """
        .formatted(Kubernetes.image("node"))
        .replace('\n', ' ');
  }

  /** Replaces these pods by ones that wait. */
  void stop(List<String> pods) {
    scenario.kubectl("delete pod --wait=false " + String.join(" ", pods));
    awaitWaiting(pods);
  }

  void awaitWaiting(List<String> pods) {
    for (var pod : pods) {
      Await.until(
          pod + " waits with its volume",
          PATIENCE,
          () -> scenario.attempt(inGate(pod, "test ! -e /gate/open")),
          said -> said.exit() == 0);
    }
  }

  void start(List<String> pods) {
    // The container can exit before the command has its result.
    pods.forEach(
        pod -> scenario.kubectl(inGate(pod, "(sleep 1; touch /gate/open) >/dev/null 2>&1 &")));
  }

  /** Copies the volume of a pod that waits. */
  void copy(String pod, String name) {
    scenario.kubectl(inGate(pod, "cd /data; tar czf - *") + " > " + file(pod, name));
  }

  /** Sets the volume of a pod that waits back to one of its copies. */
  void restore(String pod, String name) {
    scenario.kubectl(
        "exec -i %s -c gate -- sh -ec 'cd /data; rm -rf *; tar xzf -' < %s"
            .formatted(pod, file(pod, name)));
  }

  private String file(String pod, String name) {
    return "'%s'".formatted(directory.resolve(pod + "-" + name + ".tgz"));
  }

  private static String inGate(String pod, String script) {
    return "exec %s -c gate -- sh -ec '%s'".formatted(pod, script);
  }
}
