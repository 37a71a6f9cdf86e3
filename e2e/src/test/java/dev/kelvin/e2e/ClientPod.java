package dev.kelvin.e2e;

import org.jspecify.annotations.NullMarked;

/** The pod {@code client}, which has the command line and knows only the Secret of one user. */
@NullMarked
final class ClientPod {
  static final String NO_PASSWORD = "env -u KELVIN_USER -u KELVIN_PASSWORD ";
  static final String NO_CERTIFICATE = "env -u KELVIN_CERT -u KELVIN_KEY ";

  private final Scenario scenario;

  /** Starts the pod, which waits for its Secret. */
  ClientPod(Scenario scenario, String secret) {
    this.scenario = scenario;
    scenario.kubectl(
        """
        apply -f - <<'END'
        apiVersion: v1
        kind: Pod
        metadata: {name: client}
        spec:
          automountServiceAccountToken: false
          terminationGracePeriodSeconds: 1
          securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
          containers:
          - name: client
            image: %1$s
            command: [tail, -f, /dev/null]
            securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
            env:
            - {name: KELVIN_ENDPOINTS, valueFrom: {secretKeyRef: {name: %2$s, key: endpoints}}}
            - {name: KELVIN_USER, valueFrom: {secretKeyRef: {name: %2$s, key: username}}}
            - {name: KELVIN_PASSWORD, valueFrom: {secretKeyRef: {name: %2$s, key: password}}}
            - {name: PREFIX, valueFrom: {secretKeyRef: {name: %2$s, key: prefix}}}
            - {name: KELVIN_CACERT, value: /secret/ca.crt}
            - {name: KELVIN_CERT, value: /secret/tls.crt}
            - {name: KELVIN_KEY, value: /secret/tls.key}
            volumeMounts: [{name: secret, mountPath: /secret}]
          volumes: [{name: secret, secret: {secretName: %2$s}}]
        END
        """
            .formatted(Kubernetes.image("node"), secret));
  }

  void awaitReady() {
    scenario.kubectl("wait pod/client --for=condition=Ready --timeout=3m");
  }

  /** Runs a command with the absolute form of the name in the Secret. */
  Shell.Said attempt(String command) {
    return shell(
        command
            + " --timeout 30s --endpoints ${KELVIN_ENDPOINTS%:*}.cluster.local.:${KELVIN_ENDPOINTS##*:}");
  }

  Shell.Said shell(String command) {
    return scenario.attempt("exec client -- sh -c '%s'".formatted(command));
  }
}
