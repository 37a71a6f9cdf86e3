package dev.kelvin.kubectl;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The command {@code replace}. It names the member in an annotation of the KvCluster, and the
 * operator does the rest.
 */
@NullMarked
final class ReplaceCommand {
  static final Option CANCEL =
      Option.flag("--cancel", "Withdraws the request, unless the member is removed already.");
  static final Option FORCE =
      Option.flag(
          "--force",
          "Deletes the volume claim and the pod first. The cluster lacks a voter meanwhile.");

  private static final String ANNOTATION = "kelvin.dev/replace";
  private static final Pattern POD_NAME = Pattern.compile("(.+)-(0|[1-9][0-9]{0,8})");
  private static final int MIN_VOTERS = 3;

  /** How long after its grace period a pod may stay. Then its Kubernetes node counts as gone. */
  private static final Duration DELETION_SLACK = Duration.ofSeconds(30);

  private final String pod;
  private final int ordinal;
  private final Session session;
  private final Wait wait;
  private Cluster cluster;

  private ReplaceCommand(String pod, int ordinal, Cluster cluster, Session session, Wait wait) {
    this.pod = pod;
    this.ordinal = ordinal;
    this.cluster = cluster;
    this.session = session;
    this.wait = wait;
  }

  static int run(Given given, Session session, Kubectl kubectl) throws IOException {
    if (given.flag(CANCEL.name()) && given.flag(FORCE.name())) {
      throw new UsageException("give either --cancel or --force");
    }
    var pod = Kubectl.checkedName(given.parameter(0));
    var name = POD_NAME.matcher(pod);
    if (!name.matches()) {
      throw new UsageException(
          "needs the pod of a member, such as demo-0, got \"%s\"".formatted(pod));
    }
    var cluster = Cluster.named(name.group(1), kubectl);
    var command =
        new ReplaceCommand(
            pod, Integer.parseInt(name.group(2)), cluster, session, new Wait(given, session));
    var result =
        given.flag(CANCEL.name()) ? command.cancel() : command.replace(given.flag(FORCE.name()));
    session.println(session.json() ? command.cluster.resource().toString() : result);
    return Exit.OK;
  }

  private String cancel() {
    if (request().isEmpty()) {
      throw refusal("nobody has asked for a replacement in " + cluster.name());
    }
    requireNoOtherRequest();
    boolean inTime = requested().isPresent();
    withdraw();
    return inTime
        ? "the request is withdrawn; %s keeps its member, unless the operator has just removed it"
            .formatted(pod)
        : "the request is withdrawn, but its member is removed already, and gets a successor";
  }

  private String replace(boolean force) {
    cluster.requireUnpaused();
    cluster.requireAwake();
    if (cluster.isStale()) {
      throw refusal("no operator has confirmed the status of %s lately".formatted(cluster.name()));
    }
    if (ordinal >= cluster.resource().number("spec.replicas")) {
      throw refusal(
          "the pods of %1$s are %1$s-0 to %1$s-%2$d"
              .formatted(cluster.name(), cluster.resource().number("spec.replicas") - 1));
    }
    var old =
        member()
            .orElseThrow(() -> refusal("%s has no member (%s)".formatted(pod, cluster.progress())))
            .text("id");
    requireNoOtherRequest();
    if (force) {
      replaceByForce(old);
    } else {
      replaceWithSpare(old);
    }
    return "%s has the new member %s".formatted(pod, member().orElseThrow().text("id"));
  }

  /** A command that was interrupted finds its own request, and only waits. */
  private void replaceWithSpare(String old) {
    if (!request().equals(old)) {
      if (isReplacing()) {
        throw refusal("another replacement is in progress (%s)".formatted(cluster.progress()));
      }
      cluster.requireUnstalled();
      cluster = cluster.annotate(ANNOTATION, old);
    }
    for (; !isReplaced(old); cluster = cluster.reread()) {
      if (!request().equals(old) && hasMember(old)) {
        throw new FailedException(Exit.FAILURE, "somebody has withdrawn the request");
      }
      if (cluster.is("Stalled")) {
        throw new FailedException(
            Exit.FAILURE,
            "%s is stalled: %s; the operator goes on when that is corrected, or see --cancel and --force"
                .formatted(cluster.name(), cluster.explain("Stalled")));
      }
      pause();
    }
    if (request().equals(old)) {
      withdraw();
    }
  }

  private void replaceByForce(String old) {
    var pods = cluster.pods();
    requireDispensable(pods);
    if (!request().isEmpty()) {
      withdraw();
    }
    if (!cluster.resource().has("spec.storage.ephemeral")) {
      delete("persistentvolumeclaim", "data-" + pod, false);
    }
    delete("pod", pod, false);
    var uids = pods.stream().filter(one -> one.name().equals(pod)).map(Pod::uid).toList();
    for (; !isReplaced(old); cluster = cluster.reread()) {
      if (cluster.pods().stream().anyMatch(one -> uids.contains(one.uid()) && isStuck(one))) {
        session.say("the Kubernetes node of %s does not stop it".formatted(pod));
        delete("pod", pod, true);
      }
      pause();
    }
  }

  /** Refuses unless the cluster keeps its quorum and all its data without the member. */
  private void requireDispensable(List<Pod> pods) {
    var resource = cluster.resource();
    if (!resource.has("status.confirmedAt") || !cluster.isObserved()) {
      throw refusal("the operator has not seen the last change of " + cluster.name());
    }
    if (!cluster.is("Available")) {
      throw refusal(
          "%s may not serve (%s)".formatted(cluster.name(), cluster.explain("Available")));
    }
    if (cluster.voters() < MIN_VOTERS) {
      throw refusal(
          "--force needs at least %d voters, and %s has %d"
              .formatted(MIN_VOTERS, cluster.name(), cluster.voters()));
    }
    // The pods are newer than the status.
    var ready = pods.stream().filter(Pod::isReady).map(Pod::name).toList();
    for (var other : members()) {
      var name = other.text("pod");
      if (!name.equals(pod) && !(other.is("healthy") && (name.isEmpty() || ready.contains(name)))) {
        throw refusal(
            "--force needs all other members, and %s is not healthy"
                .formatted(name.isEmpty() ? other.text("id") : name));
      }
    }
    var storageClass = resource.text("spec.storage.storageClassName");
    if (!storageClass.isEmpty()
        && !storageClass.equals(resource.text("status.kept.storageClassName"))
        && cluster.kubectl().find("storageclass", storageClass).isEmpty()) {
      throw refusal(
          "there is no storage class %s for the new volume: correct spec.storage.storageClassName"
              .formatted(storageClass));
    }
    var risks = resource.condition("AtRisk").text("message");
    if (risks.contains(pod + " keeps writes that the cluster lacks")) {
      throw refusal("the volume of %s has the only copy of some writes (%s)".formatted(pod, risks));
    }
  }

  /** The time of a deletion is the end of the grace period. */
  private static boolean isStuck(Pod pod) {
    var deletion = pod.resource().text("metadata.deletionTimestamp");
    return !deletion.isEmpty()
        && !pod.resource().condition("Ready").is("status")
        && Instant.parse(deletion).plus(DELETION_SLACK).isBefore(Instant.now());
  }

  private void delete(String type, String name, boolean force) {
    session.say("deleting %s %s%s".formatted(type, name, force ? " by force" : ""));
    cluster
        .kubectl()
        .run("delete", type, name, "--ignore-not-found", "--wait=false", "--force=" + force);
  }

  private void pause() {
    if (ordinal >= cluster.resource().number("spec.replicas")) {
      if (!request().isEmpty()) {
        withdraw();
      }
      throw new FailedException(
          Exit.FAILURE,
          "%s gets no new member, because the cluster was scaled down".formatted(pod));
    }
    wait.pause(cluster.is("Ready") ? "waiting for the operator" : cluster.progress());
  }

  private boolean isReplaced(String old) {
    return !hasMember(old)
        && member().filter(member -> member.is("healthy")).isPresent()
        && !cluster.resource().has("status.operation");
  }

  private boolean isReplacing() {
    return cluster.resource().text("status.operation.kind").equals("Replace");
  }

  private void requireNoOtherRequest() {
    var other = requested().map(member -> member.text("pod")).filter(name -> !name.equals(pod));
    if (other.isPresent()) {
      throw refusal(
          "%1$s is being replaced: wait for that, or run kubectl kelvin replace %1$s --cancel"
              .formatted(other.get()));
    }
  }

  private void withdraw() {
    cluster = cluster.annotate(ANNOTATION, null);
  }

  /** The ID in the annotation, or an empty text. */
  private String request() {
    return cluster.resource().at("metadata.annotations").field(ANNOTATION).text();
  }

  /** The member that the annotation names, until it is removed. */
  private Optional<Tree> requested() {
    return members().stream().filter(member -> member.text("id").equals(request())).findFirst();
  }

  private boolean hasMember(String id) {
    return members().stream().anyMatch(member -> member.text("id").equals(id));
  }

  private Optional<Tree> member() {
    return members().stream().filter(member -> member.text("pod").equals(pod)).findFirst();
  }

  private List<Tree> members() {
    return cluster.resource().list("status.members");
  }

  private static FailedException refusal(String why) {
    return new FailedException(Exit.FAILURE, why + "; nothing was changed");
  }
}
