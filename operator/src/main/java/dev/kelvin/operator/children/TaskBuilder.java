package dev.kelvin.operator.children;

import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Task;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Builds Deployments and Jobs that run a command as a client of the cluster, with the operator's
 * user.
 *
 * @param tls whether all nodes take connections with TLS
 * @param secrets finds a Secret by its name
 */
@NullMarked
public record TaskBuilder(
    KvCluster cluster, String image, boolean tls, Function<String, Optional<Secret>> secrets) {
  /**
   * Annotation of a pod: digests of its Secrets. A process reads its variables only when it starts.
   */
  private static final String SECRET_DIGESTS = "kelvin.dev/secrets";

  /** What follows when the command of a Job fails. */
  enum OnFailure {
    REPEAT,
    STOP
  }

  TaskObject deployment(Task task, TaskCommand command) {
    var missing = missing(command);
    var template = template(task.word(), command, "Always");
    var deployment =
        new DeploymentBuilder()
            .withMetadata(meta(names().task(task), template))
            .withNewSpec()
            .withReplicas(1)
            .withRevisionHistoryLimit(0)
            .withNewSelector()
            .withMatchLabels(labels(task.word()))
            .endSelector()
            // Unlike Recreate, this does not wait for a pod whose machine is gone.
            .withNewStrategy()
            .withNewRollingUpdate()
            .withMaxSurge(new IntOrString(0))
            .withMaxUnavailable(new IntOrString(1))
            .endRollingUpdate()
            .endStrategy()
            .withTemplate(template)
            .endSpec()
            .build();
    return new TaskObject(deployment, missing);
  }

  TaskObject job(String name, String component, TaskCommand command, OnFailure onFailure) {
    // The default is meant for people, who can try again.
    command.option("timeout", "30s");
    boolean repeats = onFailure == OnFailure.REPEAT;
    var missing = missing(command);
    return new TaskObject(
        job(name, template(component, command, repeats ? "OnFailure" : "Never")), missing);
  }

  /** The Job is repeated after a failure, unless its pod never restarts. */
  Job job(String name, PodTemplateSpec template) {
    return new JobBuilder()
        .withMetadata(meta(name, template))
        .withNewSpec()
        .withBackoffLimit(
            template.getSpec().getRestartPolicy().equals("Never") ? 0 : Integer.MAX_VALUE)
        .withTemplate(template)
        .endSpec()
        .build();
  }

  Names names() {
    return Children.names(cluster);
  }

  boolean has(String secret, String key) {
    return secrets.apply(secret).filter(found -> found.getData().containsKey(key)).isPresent();
  }

  /** Must come before {@link #connect}, whose Secrets the operator has yet to make at first. */
  Optional<String> missing(TaskCommand command) {
    return command.secrets().entrySet().stream()
        .flatMap(needed -> missing(needed.getKey(), needed.getValue()).stream())
        .findFirst();
  }

  private Optional<String> missing(String secret, Set<String> keys) {
    return secrets.apply(secret).isEmpty()
        ? Optional.of("there is no Secret %s that the operator can read".formatted(secret))
        : keys.stream()
            .filter(key -> !has(secret, key))
            .findFirst()
            .map(key -> "Secret %s has no %s".formatted(secret, key));
  }

  /** Marks the object and its pods with the same digest. */
  private ObjectMeta meta(String name, PodTemplateSpec template) {
    var digest = Children.digest(template);
    template.getMetadata().getAnnotations().put(Names.CHILDREN, digest);
    return new ObjectMetaBuilder(Children.meta(cluster, name))
        .addToAnnotations(Names.CHILDREN, digest)
        .build();
  }

  Map<String, String> labels(String component) {
    var labels = new HashMap<>(names().taskSelector());
    labels.put(Names.COMPONENT, component);
    return labels;
  }

  private PodTemplateSpec template(String component, TaskCommand command, String restartPolicy) {
    var effective = Effective.of(cluster);
    connect(command, effective);
    var digests =
        command.secrets().keySet().stream()
            .flatMap(name -> secrets.apply(name).stream())

            // With the UID in it, those who can read only the pod cannot try out passwords.
            .map(
                secret -> Children.digest(List.of(secret.getMetadata().getUid(), secret.getData())))
            .collect(Collectors.joining(","));
    return template(
        component,
        command.container(Names.CONTAINER, image, effective),
        command.volumes(),
        restartPolicy,
        digests);
  }

  PodTemplateSpec template(
      String component,
      Container container,
      List<Volume> volumes,
      String restartPolicy,
      String digests) {
    var effective = Effective.of(cluster);
    var affinity = effective.pod().affinity();
    var pod = Workload.anyPod(names(), effective);
    // A cutover is not interrupted, and its Kubernetes node may have lost only the API server.
    if (!component.equals(Task.CUTOVER.word())) {
      var own = Objects.requireNonNullElse(effective.pod().tolerations(), List.<Toleration>of());
      pod.addAllToTolerations(Relocation.tolerations(own));
    }
    return new PodTemplateSpec(
        Workload.podMeta(effective)
            .addToLabels(labels(component))
            .addToAnnotations(SECRET_DIGESTS, digests)
            .build(),
        pod.withRestartPolicy(restartPolicy)
            .withNewAffinity()
            .withNodeAffinity(affinity == null ? null : affinity.getNodeAffinity())
            .endAffinity()
            .withContainers(container)
            .withVolumes(volumes)
            .build());
  }

  private void connect(TaskCommand command, Effective effective) {
    var names = names();
    // A certificate from the spec is the only one, and may have no names but those of the pods.
    boolean provided = effective.certificate().isPresent();
    var hosts =
        provided
            ? IntStream.range(0, effective.replicas()).mapToObj(names::pod).map(names::host)
            : Stream.of("%s.%s.svc".formatted(names.clientService(), names.namespace()));
    command.option(
        "endpoints",
        hosts
            .map(host -> (tls ? "https://" : "http://") + host + ":" + Names.CLIENT_PORT)
            .collect(Collectors.joining(",")));
    if (tls) {
      var secret = provided ? names.nodeCertificate() : names.clientCertificate();
      command
          .file("cacert", secret, "ca.crt")
          .file("cert", secret, "tls.crt")
          .file("key", secret, "tls.key");
    }
    if (effective.auth().isPresent()) {
      var user = command.isRoot() ? Auth.ROOT : Auth.OPERATOR;
      var secret =
          effective.rootSecret().filter(_ -> command.isRoot()).orElse(names.password(user));
      command.option("user", user).variable("KELVIN_PASSWORD", secret, "password");
    }
  }
}
