package dev.kelvin.operator.children;

import dev.kelvin.operator.crd.Tls.ClientCertificates;
import dev.kelvin.operator.facts.Tls.Mode;
import dev.kelvin.proto.users.User;
import io.fabric8.generator.annotation.Required;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The part of a pod template that gives its node TLS. An annotation has the mode, because the
 * operator has to know how to connect to a pod.
 */
public final class PodTls {
  private static final String ANNOTATION = "kelvin.dev/tls";
  private static final String VOLUME = "kelvin-tls";
  private static final String PATH = "/etc/kelvin-tls";

  private static final String NAMES_USERS = "KELVIN_CLIENT_CERT_AUTH";
  private static final String CLIENTS_CA = "KELVIN_TRUSTED_CA_FILE";

  private PodTls() {}

  /** The TLS that the node of a pod has. */
  public static Mode of(Pod pod) {
    return of(pod.getMetadata());
  }

  /** The TLS that pods get from the present template. */
  public static Mode of(StatefulSet set) {
    return of(set.getSpec().getTemplate().getMetadata());
  }

  /** The TLS of a pod or a template with this metadata. */
  public static Mode of(ObjectMeta meta) {
    return Optional.ofNullable(meta)
        .map(ObjectMeta::getAnnotations)
        .map(a -> a.get(ANNOTATION))
        .map(Mode::valueOf)
        .orElse(Mode.OFF);
  }

  /** What a pod with TLS and without a record of its {@link Access} asks of clients. */
  public static ClientCertificates demands(PodSpec pod) {
    var variables =
        pod.getContainers().stream()
            .filter(container -> container.getName().equals(Names.CONTAINER))
            .flatMap(container -> container.getEnv().stream())
            .toList();
    if (variables.stream().noneMatch(variable -> CLIENTS_CA.equals(variable.getName()))) {
      return ClientCertificates.None;
    }
    return variables.contains(new EnvVar(NAMES_USERS, "false", null))
        ? ClientCertificates.Required
        : ClientCertificates.User;
  }

  static Map<String, String> annotations(Mode mode) {
    return mode == Mode.OFF ? Map.of() : Map.of(ANNOTATION, mode.name());
  }

  /** The options of the node, and of the command line in the pod. */
  static Map<String, String> variables(Names names, Mode mode, ClientCertificates clients) {
    var variables = new TreeMap<String, String>();
    if (mode != Mode.OFF) {
      for (var port : new String[] {"", "PEER_"}) {
        variables.put("KELVIN_" + port + "CERT_FILE", PATH + "/tls.crt");
        variables.put("KELVIN_" + port + "KEY_FILE", PATH + "/tls.key");
        variables.put("KELVIN_" + port + "TRUSTED_CA_FILE", PATH + "/ca.crt");
      }
      switch (clients) {
        case Optional -> variables.put("OPTIONAL_KELVIN_CLIENT_CERT_OPTIONAL", "true");
        case User -> {}
        case Required -> variables.put(NAMES_USERS, "false");
        case None -> variables.remove(CLIENTS_CA);
      }
      // Applications have certificates of the same CA. They must not change the cluster.
      variables.put("KELVIN_PEER_CERT_ALLOWED_HOSTNAME", names.host(names.pod(0)));
      variables.put("KELVIN_CACERT", PATH + "/ca.crt");
      variables.put("KELVIN_CERT", PATH + "/tls.crt");
      variables.put("KELVIN_KEY", PATH + "/tls.key");
    }
    if (mode == Mode.OPTIONAL) {
      variables.put("KELVIN_TLS_OPTIONAL", "true");
    }
    if (mode != Mode.REQUIRED || clients == ClientCertificates.None) {
      // This only lets a node start with an empty disk. It gets its users from the operator.
      variables.put("OPTIONAL_KELVIN_OPEN", "true");
    }
    return variables;
  }

  static Volume volume(Names names) {
    return new VolumeBuilder()
        .withName(VOLUME)
        .withNewSecret()
        .withSecretName(names.nodeCertificate())
        .endSecret()
        .build();
  }

  static VolumeMount mount() {
    return new VolumeMountBuilder().withName(VOLUME).withMountPath(PATH).withReadOnly(true).build();
  }
}
