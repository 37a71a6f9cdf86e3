package dev.kelvin.kubectl;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.cli.session.Terminal;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** The commands {@code switchover} and {@code failover}. They only change the specs, and wait. */
@NullMarked
final class SwitchCommands {
  static final Option TO_CONTEXT =
      Option.value("--to-context", "CONTEXT", "That of the standby. Required.");
  static final Option TO_NAMESPACE =
      Option.value(
          "--to-namespace",
          "NAMESPACE",
          "That of the standby. Default: --namespace, or that of its context.");
  static final Option TO_CLUSTER =
      Option.value("--to-cluster", "NAME", "The standby. Default: the same name.");
  static final Option YES = Option.flag("--yes", "Does not ask.");

  private static final Set<String> USERS_PENDING =
      Set.of("UsersUnknown", "LoginRefused", "PasswordMissing");

  private SwitchCommands() {}

  static int switchOver(Given given, Session session, Kubectl kubectl) throws IOException {
    if (given.text(TO_CONTEXT.name()).isEmpty()) {
      throw new UsageException(
          "--to-context must name the context of the standby; kubectl config get-contexts lists them");
    }
    var primary = Cluster.named(given.parameter(0), kubectl);
    var namespace =
        given.text(given.has(TO_NAMESPACE.name()) ? TO_NAMESPACE.name() : "--namespace");
    var standby =
        Cluster.named(
            given.has(TO_CLUSTER.name()) ? given.text(TO_CLUSTER.name()) : primary.name(),
            kubectl.at(given.text(TO_CONTEXT.name()), namespace));
    requirePair(primary, standby);

    // The standby gets ready first, so that writes pause only for the handover itself.
    var wait = new Wait(given, session);
    standby.patchSpec("{\"standby\":false}");
    await(
        standby,
        wait,
        now ->
            isPrimary(now)
                || now.resource().condition("Progressing").text("reason").equals("AwaitsDemotion"));
    primary.patchSpec("{\"standby\":true}");
    await(primary, wait, now -> !isPrimary(now));
    return finish(
        standby, session, wait, "set spec.standby in the manifests of both clusters as it is now");
  }

  /** A switchover that was interrupted passes, too. */
  private static void requirePair(Cluster primary, Cluster standby) {
    for (var cluster : List.of(primary, standby)) {
      requireSteered(cluster);
      if (cluster.is("Degraded") && !primary.resource().is("spec.standby")) {
        throw refusal("%s is degraded: %s".formatted(where(cluster), cluster.explain("Degraded")));
      }
    }
    if (primary.resource().text("metadata.uid").equals(standby.resource().text("metadata.uid"))) {
      throw refusal(
          "both are the same KvCluster; --to-context, --to-namespace and --to-cluster name the standby");
    }
    if (!standby.resource().text("status.standby.timeline").equals(timeline(primary))) {
      throw refusal(
          "%s is no standby of %s, or has no copy of it yet"
              .formatted(where(standby), where(primary)));
    }
  }

  private static String timeline(Cluster cluster) {
    var resource = cluster.resource();
    return resource.text(
        resource.has("status.standby") ? "status.standby.timeline" : "status.clusterId");
  }

  static int failOver(Given given, Session session, Kubectl kubectl) throws IOException {
    var standby = Cluster.named(given.parameter(0), kubectl);
    requireSteered(standby);
    var status = standby.resource().at("status.standby");
    if (!status.has("revision")) {
      throw refusal(where(standby) + " is no standby, or has no copy of the data yet");
    }
    session.say(
        "%s has revision %d, which is %d s old; a failover loses all later writes, and fences the primary"
            .formatted(where(standby), status.number("revision"), status.number("lagSeconds")));
    if (!given.flag(YES.name())) {
      if (!Terminal.isThere()) {
        throw new UsageException(
            "nothing was changed, because there is no terminal to ask; add --yes");
      }
      if (!Terminal.confirms("Fail over?")) {
        throw refusal("not confirmed");
      }
    }
    long epoch = status.number("epoch") + 1;
    standby.patchSpec("{\"standby\":false,\"failover\":%d}".formatted(epoch));
    var wait = new Wait(given, session);
    if (isPrimary(await(standby, wait, now -> isPrimary(now) || hasFollowedInto(epoch, now)))) {
      return finish(standby, session, wait, "remove spec.standby from its manifest");
    }
    // The operator ignores this epoch. The standby goes on as before while the user decides again.
    standby.patchSpec("{\"standby\":%b}".formatted(standby.resource().is("spec.standby")));
    session.say("that was out of date: the standby has followed a promotion of another cluster");
    return failOver(given, session, kubectl);
  }

  private static boolean hasFollowedInto(long epoch, Cluster cluster) {
    var resource = cluster.resource();
    return resource.text("status.role").equals("Standby")
        && resource.number("status.standby.epoch") >= epoch;
  }

  private static void requireSteered(Cluster cluster) {
    cluster.requireUnpaused();
    cluster.requireAwake();
    if (cluster.isStale()) {
      throw refusal("no operator has confirmed the status of %s lately".formatted(where(cluster)));
    }
  }

  private static int finish(Cluster standby, Session session, Wait wait, String advice)
      throws IOException {
    var opened = await(standby, wait, SwitchCommands::isPrimary);
    session.say(where(opened) + " takes writes");
    var ready = await(opened, wait, SwitchCommands::admitsClients);
    if (!ready.is("Ready")) {
      session.say(where(ready) + " is degraded: " + ready.explain("Degraded"));
    }
    session.println(
        session.json()
            ? ready.resource().toString()
            : "%s is the primary. Point the clients to it, and %s."
                .formatted(where(ready), advice));
    return Exit.OK;
  }

  /**
   * A new primary has the passwords of the other site until the operator has set its own. One that
   * is degraded, such as by its backup, never gets ready, so the operator must have no step left.
   */
  private static boolean admitsClients(Cluster cluster) {
    return cluster.is("Ready")
        || (cluster.is("Available")
            && cluster.is("Degraded")
            && !cluster.is("Progressing")
            && !USERS_PENDING.contains(cluster.resource().condition("Progressing").text("reason")));
  }

  private static Cluster await(Cluster cluster, Wait wait, Predicate<Cluster> done) {
    while (true) {
      var now = cluster.reread();
      if (now.isObserved() && done.test(now)) {
        return now;
      }
      now.requireUnstalled();
      wait.pause(where(now) + ": " + now.progress());
    }
  }

  private static boolean isPrimary(Cluster cluster) {
    return cluster.resource().text("status.role").equals("Primary");
  }

  private static String where(Cluster cluster) {
    return cluster.namespace() + "/" + cluster.name() + " at " + cluster.kubectl().context();
  }

  private static FailedException refusal(String why) {
    return new FailedException(Exit.FAILURE, why + "; nothing was changed");
  }
}
