package dev.kelvin.e2e;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A KvCluster as its status tells of it. */
final class Cluster {
  /** Some changes take almost a minute, and other machines can be five times slower. */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private static final ResourceDefinitionContext TYPE =
      new ResourceDefinitionContext.Builder()
          .withGroup("kelvin.dev")
          .withVersion("v1alpha1")
          .withKind("KvCluster")
          .withPlural("kvclusters")
          .withNamespaced(true)
          .build();

  private static final Pattern TERM = Pattern.compile("\"raftTerm\":(\\d+)");

  /** On everything that belongs to a cluster. */
  static final String INSTANCE = "app.kubernetes.io/instance";

  private final Scenario scenario;
  private final String name;
  private final KubernetesClient client;

  Cluster(Scenario scenario, String name) {
    this.scenario = scenario;
    this.name = name;
    this.client = scenario.kubernetes().client();
  }

  /** As {@link #applyWithDefaults}, but TLS and authentication are off unless the spec has them. */
  void apply(String spec) {
    var off =
        Stream.of("tls", "auth")
            .filter(field -> !spec.contains(field + ":"))
            .map(field -> field + ": {enabled: false}, ")
            .collect(Collectors.joining());
    applyWithDefaults(spec.replaceFirst("^\\{", "{" + off));
  }

  /**
   * Creates or changes it. Unless the spec has {@code pod}, a pod that stops goes on answering for
   * 2 s instead of 5 s. Unless it has {@code resources}, many members fit on two cores.
   */
  void applyWithDefaults(String spec) {
    var pod = spec.contains("pod:") ? "" : "pod: {terminationGracePeriodSeconds: 10}, ";
    var cpu = spec.contains("resources:") ? "" : "resources: {requests: {cpu: 50m}}, ";
    scenario.kubectl(
        """
        apply -f - <<'END'
        apiVersion: kelvin.dev/v1alpha1
        kind: KvCluster
        metadata:
          name: %s
        spec: %s
        END
        """
            .formatted(name, spec.replaceFirst("^\\{", "{" + pod + cpu)));
  }

  /** Changes a part of its spec. */
  void patch(String spec) {
    scenario.kubectl("patch kv/%s --type merge -p '{\"spec\": %s}'".formatted(name, spec));
  }

  /** As if nobody had ever written a status. */
  void wipeStatus() {
    scenario.kubectl(
        "patch kv/%s --subresource status --type json -p '[{\"op\": \"remove\", \"path\": \"/status\"}]'"
            .formatted(name));
  }

  /** Waits until all that was wanted is so: that many healthy voters, and nothing under way. */
  void awaitSettled(int members) {
    long generation = resource().getMetadata().getGeneration();
    await(
        members + " healthy members, and nothing is under way",
        status ->
            status.observedGeneration >= generation
                && status.members.size() == members
                && status.readyReplicas == members
                && status.replicas == members
                && status.operation == null
                && status.is("Available")
                && !status.is("Degraded")
                && status.condition("Progressing").reason.equals("AsSpecified"));
  }

  /** Waits until its status is as described. */
  Status await(String what, Predicate<Status> enough) {
    return Await.until(name + ": " + what, PATIENCE, this::status, enough);
  }

  /** Returns what tells the fewest voters that any status has listed since now. */
  IntSupplier watchVoters() {
    var fewest = new AtomicInteger(Integer.MAX_VALUE);
    var informer =
        client
            .genericKubernetesResources(TYPE)
            .inNamespace(scenario.namespace())
            .withName(name)
            .inform();
    informer.addEventHandler(
        new ResourceEventHandler<GenericKubernetesResource>() {
          @Override
          public void onAdd(GenericKubernetesResource resource) {
            long voters =
                list(resource, "members").stream()
                    .filter(m -> !m.get("role").equals("Learner"))
                    .count();
            fewest.accumulateAndGet((int) voters, Math::min);
          }

          @Override
          public void onUpdate(GenericKubernetesResource before, GenericKubernetesResource after) {
            onAdd(after);
          }

          @Override
          public void onDelete(GenericKubernetesResource resource, boolean unknownState) {}
        });
    return () -> {
      informer.close();
      return fewest.get();
    };
  }

  /** Waits until a condition has a reason, and a text in its message. */
  Status awaitSaid(String type, String reason, String text) {
    return await(
        "%s says %s: %s".formatted(type, reason, text),
        status ->
            status.condition(type).reason.equals(reason)
                && status.condition(type).message.contains(text));
  }

  /**
   * Waits until the operator has asked for larger volumes, and answers in place of their driver.
   */
  void growVolumes(String size) {
    awaitSaid("Ready", "VolumeNotGrown", "have not grown");
    for (var pod : pods().keySet()) {
      scenario.kubectl(
          "patch pvc data-%s --subresource status -p '{\"status\": {\"capacity\": {\"storage\": \"%s\"}}}'"
              .formatted(pod, size));
    }
  }

  String rootPassword() {
    return password("root");
  }

  String password(String user) {
    return scenario.kubectl(
        "get secret %s-%s --output go-template='{{.data.password | base64decode}}'"
            .formatted(name, user));
  }

  /** A field of its status as text, such as {@code migration.phase}; empty if it is not there. */
  String field(String path) {
    return Objects.toString(resource().get((Object[]) ("status." + path).split("\\.")), "");
  }

  void awaitField(String path, String value) {
    Await.until(
        "%s: %s is %s".formatted(name, path, value), PATIENCE, () -> field(path), value::equals);
  }

  /** Runs the command line in the first pod, which has the certificates. */
  Shell.Said kelvin(String user, String arguments) {
    return scenario.attempt(
        "exec %s-0 -c kelvin -- kelvin %s --timeout 30s --user=%s"
            .formatted(name, arguments, user));
  }

  /** One of a status' conditions. */
  record Condition(String status, String reason, String message) {}

  /**
   * What is looked at in a status.
   *
   * @param members their IDs by their pods
   */
  record Status(
      long observedGeneration,
      int replicas,
      int readyReplicas,
      Map<String, String> members,
      Object operation,
      Map<String, Condition> conditions,
      String clusterId,
      String leader) {
    /** Whether a condition holds; it does not while nothing is said of it. */
    boolean is(String type) {
      return condition(type).status.equals("True");
    }

    Condition condition(String type) {
      return conditions.getOrDefault(type, new Condition("Unknown", "", ""));
    }
  }

  Status status() {
    var resource = resource();
    return new Status(
        number(resource.get("status", "observedGeneration")),
        (int) number(resource.get("status", "replicas")),
        (int) number(resource.get("status", "readyReplicas")),
        list(resource, "members").stream()
            .collect(Collectors.toMap(m -> m.get("pod"), m -> m.get("id"))),
        resource.get("status", "operation"),
        list(resource, "conditions").stream()
            .collect(
                Collectors.toMap(
                    c -> c.get("type"),
                    c -> new Condition(c.get("status"), c.get("reason"), c.get("message")))),
        resource.get("status", "clusterId"),
        resource.get("status", "leader"));
  }

  private static long number(Object value) {
    return value instanceof Number n ? n.longValue() : 0;
  }

  private static List<Map<String, String>> list(GenericKubernetesResource resource, String field) {
    return Objects.requireNonNullElse(
        resource.<List<Map<String, String>>>get("status", field), List.of());
  }

  private GenericKubernetesResource resource() {
    return client
        .genericKubernetesResources(TYPE)
        .inNamespace(scenario.namespace())
        .withName(name)
        .require();
  }

  /** Raft's term, as the leader tells it: each election and each transfer begins one. */
  long term() {
    return termAt(status().leader);
  }

  long termAt(String pod) {
    var said = etcdctlAt(pod, "endpoint status --write-out json");
    var term = TERM.matcher(said);
    if (!term.find()) {
      throw new AssertionError("no term: " + said);
    }
    return Long.parseLong(term.group(1));
  }

  /** Hands leadership to a pod. */
  void moveLeader(String pod) {
    if (!status().leader.equals(pod)) {
      etcdctl("move-leader " + status().members.get(pod));
      await(pod + " leads", status -> pod.equals(status.leader));
    }
  }

  /** Asks the leader. */
  String etcdctl(String arguments) {
    return etcdctlAt(status().leader, arguments);
  }

  /** Asks the node of a pod. */
  String etcdctlAt(String pod, String arguments) {
    return Etcdctl.at(scenario, "pod/" + pod, etcdctl -> etcdctl.run(arguments));
  }

  /** What the node of a pod tells of itself. */
  String care(String pod) {
    return scenario.kubectl(
        "exec %s -- env KELVIN_JAVA_OPTS=-Xmx64m kelvin admin status".formatted(pod));
  }

  /** The last recovery: its outcome, name, survivor, and the clusters before and after. */
  String recovery() {
    return scenario.kubectl(
        "get kv/%s -o jsonpath='{.status.recovery.outcome} {.status.recovery.name} {.status.recovery.survivor} {.status.recovery.from} {.status.recovery.to}'"
            .formatted(name));
  }

  /** Waits until it is said that a quorum is lost. */
  Status awaitLostQuorum() {
    return await("a lost quorum is said", s -> s.condition("Degraded").reason.equals("QuorumLost"));
  }

  /** Waits until the node of a pod has been started again in it. */
  void awaitRestart(String pod) {
    Await.until(
        pod + " is started again",
        PATIENCE,
        () ->
            scenario.kubectl(
                "get pod %s -o jsonpath={.status.containerStatuses[0].restartCount}"
                    .formatted(pod)),
        count -> !count.equals("0"));
  }

  /** Deletes it, and waits until its pods are gone. */
  void delete() {
    scenario.kubectl("delete kv/" + name);
    Await.until(name + " has no pods", PATIENCE, this::pods, Map::isEmpty);
  }

  /** Deletes pods together with their volumes, and waits until others are in their place. */
  void loseVolumes(String... pods) {
    var before = pods();
    for (var pod : pods) {
      scenario.kubectl("delete pvc data-%s --wait=false".formatted(pod));
    }
    // Not waited for by kubectl, which can miss a deletion when a pod of the name is there again at
    // once.
    scenario.kubectl("delete pod --wait=false " + String.join(" ", pods));
    for (var pod : pods) {
      Await.until(
          "another " + pod,
          PATIENCE,
          () -> pods().get(pod),
          uid -> uid != null && !uid.equals(before.get(pod)));
    }
  }

  /** Messages of the events of this reason, in no order. */
  List<String> events(String reason) {
    return client
        .v1()
        .events()
        .inNamespace(scenario.namespace())
        .withField("involvedObject.name", name)
        .list()
        .getItems()
        .stream()
        .filter(e -> reason.equals(e.getReason()))
        .map(Event::getMessage)
        .toList();
  }

  /** UIDs of its pods by their names. */
  Map<String, String> pods() {
    return pods(p -> p.getMetadata().getUid());
  }

  /** The nodes that its pods run on, by the pods' names. */
  Map<String, String> nodes() {
    return pods(p -> p.getSpec().getNodeName());
  }

  private Map<String, String> pods(Function<Pod, String> what) {
    return client
        .pods()
        .inNamespace(scenario.namespace())
        .withLabel(INSTANCE, name)
        .list()
        .getItems()
        .stream()
        .collect(Collectors.toMap(p -> p.getMetadata().getName(), what));
  }

  /** The UID of a pod that runs and is ready, or null. */
  String readyPod(String pod) {
    Pod found = client.pods().inNamespace(scenario.namespace()).withName(pod).get();
    return found != null && PodWatch.ready(found) ? found.getMetadata().getUid() : null;
  }

  /**
   * Waits until a pod is ready.
   *
   * @return its UID
   */
  String awaitReadyPod(String pod) {
    return Await.until(pod + " is ready", PATIENCE, () -> readyPod(pod), Objects::nonNull);
  }

  /** Waits until a pod of that name is ready that is not the one with this UID. */
  void awaitOtherPod(String pod, String uid) {
    Await.until(
        "another " + pod + " is ready",
        PATIENCE,
        () -> readyPod(pod),
        now -> now != null && !now.equals(uid));
  }

  int claims() {
    return client
        .persistentVolumeClaims()
        .inNamespace(scenario.namespace())
        .list()
        .getItems()
        .size();
  }
}
