package dev.kelvin.kubectl;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A KvCluster as it was read.
 *
 * @param kubectl for its namespace
 */
@NullMarked
record Cluster(Kubectl kubectl, Tree resource) {
  static final String TYPE = "kvclusters.kelvin.dev";
  static final String BACKUP_TYPE = "kvbackups.kelvin.dev";
  static final String API_VERSION = "kelvin.dev/v1alpha1";

  /** The operator confirms a status within 40 s. The rest is for a takeover, and for clock skew. */
  private static final Duration STATUS_LIFE = Duration.ofSeconds(90);

  Cluster {
    kubectl = kubectl.beside(resource);
  }

  /** Reads the cluster that a user has named. */
  static Cluster named(String name, Kubectl kubectl) {
    var text =
        kubectl.runWithTerminal(
            "get", TYPE, Kubectl.checkedName(name), "--ignore-not-found", "--output=json");
    if (text.isBlank()) {
      throw new FailedException(
          Exit.NOT_FOUND,
          "this namespace has no KvCluster %s; \"kubectl get kv -A\" lists all, and -n chooses a namespace"
              .formatted(name));
    }
    return new Cluster(kubectl, Tree.parse(text));
  }

  Cluster reread() {
    return new Cluster(kubectl, kubectl.get(TYPE, name()));
  }

  void patchSpec(String json) {
    kubectl.run("patch", TYPE, name(), "--type=merge", "--patch={\"spec\":" + json + "}");
  }

  /** Sets an annotation, or removes it if the value is null. Returns the cluster afterwards. */
  Cluster annotate(String key, @Nullable String value) {
    kubectl.run(
        "annotate", TYPE, name(), value == null ? key + "-" : key + "=" + value, "--overwrite");
    return reread();
  }

  String name() {
    return resource.name();
  }

  String namespace() {
    return resource.text("metadata.namespace");
  }

  /**
   * The resource, with the access and the volumes that the operator has on record, because the spec
   * can lack fields. What is off on record stays as the spec has it.
   */
  Tree effective() {
    var copy = new Tree(resource.json().deepCopy());
    var recorded = Tree.parse(resource.text("status.access"));
    for (var name : List.of("tls", "auth", "network")) {
      var kept = recorded.field(name);
      if (kept.is("enabled") || kept.has("from")) {
        copy.at("spec").json().getAsJsonObject().add(name, kept.json());
      }
    }
    for (var name : List.of("size", "storageClassName")) {
      if (resource.has("status.kept." + name) && copy.has("spec.storage")) {
        copy.at("spec.storage")
            .json()
            .getAsJsonObject()
            .addProperty(name, resource.text("status.kept." + name));
      }
    }
    return copy;
  }

  /** Returns {@code tls} or {@code auth} of the {@link #effective} spec, if it is on. */
  Optional<Tree> enabled(String name) {
    return Optional.of(effective().at("spec"))
        .filter(spec -> spec.has(name) && !spec.text(name + ".enabled").equals("false"))
        .map(spec -> spec.field(name));
  }

  /** The pods of the nodes. */
  List<Pod> pods() {
    return kubectl
        .list("pods", "app.kubernetes.io/name=kelvin,app.kubernetes.io/instance=" + name())
        .stream()
        .map(Pod::new)
        .filter(this::isNode)
        .toList();
  }

  boolean isNode(Pod pod) {
    return pod.name().matches(Pattern.quote(name()) + "-[0-9]+");
  }

  /** Whether the status describes the present spec. */
  boolean isObserved() {
    return resource.number("status.observedGeneration") >= resource.number("metadata.generation");
  }

  /** Whether no operator has confirmed the status for too long. */
  boolean isStale() {
    var confirmed = resource.text("status.confirmedAt");
    return !confirmed.isEmpty()
        && Instant.parse(confirmed).plus(STATUS_LIFE).isBefore(Instant.now());
  }

  boolean is(String condition) {
    return isObserved() && resource.condition(condition).is("status");
  }

  /** Whether the operator cannot tell if the cluster serves, or no operator is there. */
  boolean isHealthUnknown() {
    return isStale() || resource.condition("Available").text("status").equals("Unknown");
  }

  long voters() {
    return resource.list("status.members").stream()
        .filter(member -> !member.text("role").equals("Learner"))
        .count();
  }

  /** A condition in words. */
  String explain(String type) {
    var condition = resource.condition(type);
    return condition.text("reason") + ": " + condition.text("message");
  }

  /** What the operator does or waits for, and what is wrong meanwhile. */
  String progress() {
    if (!isObserved()) {
      return "waiting for the operator";
    }
    var progress = resource.condition(is("Progressing") ? "Progressing" : "Ready").text("message");
    return is("Degraded") && !progress.contains(resource.condition("Degraded").text("message"))
        ? progress + "; " + explain("Degraded")
        : progress;
  }

  boolean losesDataWithItsPod() {
    return resource.has("spec.storage.ephemeral") && resource.number("spec.replicas") == 1;
  }

  void requireUnpaused() {
    if (resource.is("spec.paused")) {
      throw new FailedException(
          Exit.FAILURE, name() + " is paused; set spec.paused to false first");
    }
  }

  void requireAwake() {
    if (resource.is("spec.hibernate")) {
      throw new FailedException(
          Exit.FAILURE, name() + " hibernates; set spec.hibernate to false first");
    }
  }

  void requireUnstalled() {
    if (is("Stalled")) {
      throw new FailedException(
          Exit.FAILURE,
          "%s is stalled until you correct this: %s".formatted(name(), explain("Stalled")));
    }
  }
}
