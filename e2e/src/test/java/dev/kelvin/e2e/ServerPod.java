package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.condition.OS;

/**
 * A server from this machine's PATH, in a pod with a service. It must be linked statically, as Go
 * does.
 */
final class ServerPod {
  private final Scenario scenario;
  private final String program;
  private final int port;
  private final String address;

  /** Creates the service. Skips the test if the program is not there. */
  ServerPod(Scenario scenario, String program, int port) {
    assumeTrue(
        OS.LINUX.isCurrentOs()
            && scenario.kubernetes().shell().attempt("command -v " + program).exit() == 0,
        "needs Linux and " + program);
    this.scenario = scenario;
    this.program = program;
    this.port = port;
    this.address =
        scenario.kubectl(
            "create service clusterip %s --tcp %d -o jsonpath={.spec.clusterIP}"
                .formatted(program, port));
  }

  /** The IP address of the service. */
  String address() {
    return address;
  }

  /**
   * Starts the server. It has a volume claim of its name at {@code /data}.
   *
   * @param secret mounted at {@code /secret}
   */
  void start(String arguments, String secret) {
    scenario.kubectl(
        """
        apply -f - <<'END'
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: %1$s}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: %1$s, labels: {app: %1$s}}
        spec:
          terminationGracePeriodSeconds: 0
          securityContext: {runAsNonRoot: true, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
          containers:
          - name: server
            image: %2$s
            command: [sh, -c, 'until [ -e /tmp/copied ]; do sleep 1; done; exec /tmp/server %3$s']
            readinessProbe: {tcpSocket: {port: %4$d}, periodSeconds: 1}
            securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
            volumeMounts: [{name: data, mountPath: /data}, {name: secret, mountPath: /secret}]
          volumes:
          - {name: data, persistentVolumeClaim: {claimName: %1$s}}
          - {name: secret, secret: {secretName: %5$s}}
        END
        """
            .formatted(program, Kubernetes.image("client"), arguments, port, secret));
    scenario.kubectl("wait --timeout=5m --for=jsonpath={.status.phase}=Running pod/" + program);
    scenario.kubectl(
        "cp \"$(realpath \"$(command -v %1$s)\")\" %1$s:/tmp/server".formatted(program));
    scenario.kubectl("exec %s -- touch /tmp/copied".formatted(program));
    scenario.kubectl("wait --timeout=5m --for=condition=Ready pod/" + program);
  }
}
