package dev.kelvin.kubectl;

import dev.kelvin.cli.output.Table;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The command {@code status}. It needs neither a Secret nor a node that answers. */
@NullMarked
final class StatusCommand {
  private static final String UNKNOWN = "unknown";

  private StatusCommand() {}

  static int run(Given given, Session session, Kubectl kubectl) throws IOException {
    var cluster = Cluster.named(given.parameter(0), kubectl);
    var status = ClusterStatus.of(cluster, cluster.pods());
    session.print(session.json() ? Tree.of(status) + "\n" : text(cluster, status));
    return status.ready() ? Exit.OK : Exit.FAILURE;
  }

  static String text(Cluster cluster, ClusterStatus status) {
    var text =
        new StringBuilder(
            "%s/%s %s.\n".formatted(status.namespace(), status.name(), verdict(cluster, status)));
    status
        .problems()
        .forEach(
            problem -> text.append("  %s: %s\n".formatted(problem.reason(), problem.message())));
    text.append("\n").append(facts(cluster));
    if (cluster.is("Hibernated")) {
      return text.toString();
    }
    text.append("\n").append(members(cluster, status));
    return isRemembered(cluster) ? text + "These are the last known members.\n" : text.toString();
  }

  /** Whether the status has members that no leader confirms now. */
  private static boolean isRemembered(Cluster cluster) {
    var members = cluster.resource().list("status.members");
    return !members.isEmpty()
        && (cluster.isHealthUnknown()
            || (!cluster.resource().condition("Available").is("status")
                && members.stream().noneMatch(member -> member.is("healthy"))));
  }

  private static String verdict(Cluster cluster, ClusterStatus status) {
    if (cluster.isStale()) {
      return "is in an unknown state";
    }
    if (status.ready()) {
      return (cluster.is("Hibernated") ? "hibernates" : "is ready")
          + (status.problems().isEmpty() ? "" : ", but needs attention");
    }
    if (!cluster.isObserved() || cluster.is("Ready")) {
      return "is not ready";
    }
    return switch (cluster.resource().condition("Available").text("status")) {
      case "True" -> "serves, but is not ready";
      case "False" -> "does not serve";
      case "Unknown" -> "may serve, but the operator cannot tell";
      default -> "is not ready";
    };
  }

  private static Table facts(Cluster read) {
    var cluster = read.resource();
    var status = cluster.at("status");
    var storage = read.effective().at("spec.storage");
    var table =
        new Table(
                "Members:",
                read.isHealthUnknown()
                    ? UNKNOWN
                    : "%d of %d are healthy"
                        .formatted(
                            status.number("readyReplicas"),
                            Math.max(cluster.number("spec.replicas"), read.voters())))
            .row("Cluster ID:", cell(status.text("clusterId")))
            .row(
                "Storage:",
                cell(storage.text("size"))
                    + " for each member"
                    + (storage.has("ephemeral") ? ", ends with its pod" : ""))
            .row(
                "TLS:",
                read.enabled("tls")
                    .map(
                        tls ->
                            (tls.is("optional") ? "optional" : "required")
                                + ", certificates valid until "
                                + cell(status.text("certificatesExpireAt")))
                    .orElse("off"))
            .row(
                "Users:",
                read.enabled("auth")
                    .map(
                        _ ->
                            status.list("auth.users").stream()
                                .map(Tree::text)
                                .filter(user -> !user.equals("kelvin-operator"))
                                .collect(Collectors.joining(", ")))
                    .orElse("none in the spec"));
    if (status.text("security").equals("Open")) {
      table.row("Security:", "open: everybody who can connect may read and write");
    }
    var backup = status.at("backup");
    var target =
        backup.has("target") ? backup.text("target") : cluster.text("spec.backup.target.url");
    table.row(
        "Backup:",
        cluster.has("spec.backup")
            ? (read.isStale() ? UNKNOWN : backupState(cluster)) + ", " + cell(target)
            : "none");
    if (backup.has("restorableTo")) {
      table.row(
          "Restorable:",
          point(backup.at("restorableFrom")) + " to " + point(backup.at("restorableTo")));
    }
    if (backup.has("lastTest")) {
      table.row(
          "Backup test:",
          (backup.is("lastTest.ok") ? "passed at " : "failed at ") + backup.text("lastTest.time"));
    }
    if (status.has("restored")) {
      table.row("Restored:", point(status.at("restored")));
    }
    if (status.has("standby.revision")) {
      table.row(
          status.text("role") + ":",
          "revision %d, %d s old"
              .formatted(status.number("standby.revision"), status.number("standby.lagSeconds")));
    }
    if (status.has("migration")) {
      table.row("Migration:", status.text("migration.phase"));
    }
    if (status.has("operation")) {
      table.row("In progress:", cluster.condition("Progressing").text("message"));
    }
    if (status.has("confirmedAt")) {
      table.row("Confirmed:", status.text("confirmedAt"));
    }
    return table;
  }

  private static String backupState(Tree cluster) {
    if (cluster.condition("Hibernated").is("status")) {
      return "stopped";
    }
    if (List.of("Standby", "Fenced").contains(cluster.text("status.role"))) {
      return "up to the primary";
    }
    if (!cluster.is("status.backup.healthy")) {
      return "not healthy";
    }
    return cluster.has("status.backup.restorableTo") ? "healthy" : "nothing to restore yet";
  }

  private static String point(Tree point) {
    return "%s (revision %s)".formatted(point.text("time"), point.text("revision"));
  }

  /** A member can lack its pod, and a pod need not be a member. */
  private static Table members(Cluster cluster, ClusterStatus status) {
    var table =
        new Table(
            "POD", "MEMBER", "ROLE", "HEALTHY", "LAG", "VERSION", "STATE", "RESTARTS", "NODE");
    var pods = new LinkedHashMap<String, ClusterStatus.PodStatus>();
    status.pods().forEach(pod -> pods.put(pod.name(), pod));
    for (var member : cluster.resource().list("status.members")) {
      var name = member.text("pod");
      table.row(
          row(
              member,
              Objects.requireNonNullElse(
                  pods.remove(name), new ClusterStatus.PodStatus(name, "NoPod", 0, "")),
              cluster));
    }
    pods.values().forEach(pod -> table.row(row(Tree.of(Map.of()), pod, cluster)));
    return table;
  }

  private static String[] row(Tree member, ClusterStatus.PodStatus pod, Cluster cluster) {
    boolean remembered = isRemembered(cluster);
    var healthy = member.is("healthy") ? "yes" : "no";
    return Stream.of(
            pod.name(),
            member.text("id"),
            remembered && member.text("role").equals("Leader") ? "was Leader" : member.text("role"),
            cluster.isHealthUnknown() ? UNKNOWN : healthy,
            remembered ? "" : member.text("lag"),
            member.text("version"),
            pod.state(),
            Long.toString(pod.restarts()),
            pod.node())
        .map(StatusCommand::cell)
        .toArray(String[]::new);
  }

  private static String cell(String text) {
    return text.isEmpty() ? "-" : text;
  }
}
