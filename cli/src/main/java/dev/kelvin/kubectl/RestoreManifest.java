package dev.kelvin.kubectl;

import com.google.gson.JsonObject;
import dev.kelvin.cli.history.Moment;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Derives the KvCluster that a restore creates from the one that has written the backups. */
@NullMarked
final class RestoreManifest {
  private static final Option FROM =
      Option.value("--from", "CLUSTER", "The cluster whose backups and spec to take.");
  private static final Option FILENAME =
      Option.value("--filename", "FILE", "The manifest of that cluster, if it is gone.").or("-f");
  private static final Option AT =
      Option.value(
          "--at",
          "TIME|REVISION",
          "A time needs a zone: 2027-01-02T14:02:00Z. Default: the newest state.");
  private static final Option BACKUP =
      Option.value("--backup", "KVBACKUP", "Restores this snapshot, in place of --at.");
  private static final Option TIMELINE =
      Option.value(
          "--timeline",
          "ID",
          "ID of the cluster that has written the backups. Needed if several have the moment.");
  private static final Option IDENTITY =
      Option.value(
          "--identity-secret",
          "SECRET",
          "Has the private key for encrypted backups. Default: as in spec.backup.");
  private static final Option REPLICAS =
      Option.choice(
          "--replicas", List.of("1", "3", "5", "7"), "Number of members. Default: as in the spec.");
  static final List<Option> OPTIONS =
      List.of(FROM, FILENAME, AT, BACKUP, TIMELINE, IDENTITY, REPLICAS);

  /** With these, a copy could get the clients of its original, or write where that writes. */
  private static final List<String> ONLY_FOR_THE_ORIGINAL =
      List.of(
          "spec.backup",
          "spec.services",
          "spec.tls.secretName",
          "spec.tls.extraNames",
          "spec.pod.labels",
          "spec.pod.containers",
          "spec.inheritedMetadata");

  private RestoreManifest() {}

  static Tree of(Given given, Session session, Kubectl kubectl) {
    var name = Kubectl.checkedName(given.parameter(0));
    var source = source(given, kubectl);
    if (!source.resource().has("spec.backup.target")) {
      throw new FailedException(
          Exit.FAILURE,
          source.name() + " has no spec.backup; give a manifest that has it with --filename");
    }
    var manifest = of(name, source, fromBackup(given, source), session);
    if (given.has(REPLICAS.name())) {
      manifest
          .at("spec")
          .json()
          .getAsJsonObject()
          .addProperty("replicas", given.integer(REPLICAS.name()));
    }
    return manifest;
  }

  /** A copy of a standby's state, whose volumes end with it. */
  static Tree ofDrill(String name, Cluster standby, Session session) {
    var from = origin(standby);
    from.addProperty("at", standby.resource().text("status.standby.revision"));
    from.addProperty("timeline", standby.resource().text("status.standby.timeline"));
    var manifest = of(name, standby, from, session);
    manifest.at("spec.storage").json().getAsJsonObject().addProperty("whenDeleted", "Delete");
    return manifest;
  }

  private static Tree of(String name, Cluster source, JsonObject from, Session session) {
    var spec = source.effective().at("spec").json().getAsJsonObject();
    List.of("recovery", "paused", "hibernate", "standby", "standbyTimeline", "failover")
        .forEach(spec::remove);
    spec.add("bootstrap", Tree.of(Map.of("fromBackup", from)).json());
    if (!name.equals(source.name())) {
      new Placement(source, name).adapt(new Tree(spec).at("pod"));
      var owned = ONLY_FOR_THE_ORIGINAL.stream().filter(source.effective()::has).toList();
      session.say(
          "%s does not take over from %s: %s"
              .formatted(name, source.name(), String.join(", ", owned)));
      for (var field : owned) {
        var path = field.split("\\.", -1);
        (path.length == 2 ? spec : spec.getAsJsonObject(path[1])).remove(path[path.length - 1]);
      }
    }
    return Tree.of(
        new TreeMap<>(
            Map.of(
                "apiVersion",
                Cluster.API_VERSION,
                "kind",
                "KvCluster",
                "metadata",
                Map.of("name", name, "namespace", source.namespace()),
                "spec",
                spec)));
  }

  private static Cluster source(Given given, Kubectl kubectl) {
    if (given.has(FROM.name()) == given.has(FILENAME.name())) {
      throw new UsageException("restore needs either --from CLUSTER or --filename FILE");
    }
    if (given.has(FROM.name())) {
      return Cluster.named(given.text(FROM.name()), kubectl);
    }

    var read =
        Tree.parseAll(
            kubectl.runWithTerminal(
                "create",
                "--dry-run=client",
                "--filename=" + given.text(FILENAME.name()),
                "--output=json"));
    var clusters = read.stream().filter(object -> object.text("kind").equals("KvCluster")).toList();
    if (clusters.size() != 1) {
      throw new UsageException("--filename: must have one KvCluster, and has " + clusters.size());
    }
    return new Cluster(kubectl, clusters.getFirst());
  }

  private static JsonObject origin(Cluster source) {
    var from = new JsonObject();
    from.add("target", source.resource().at("spec.backup.target").json());
    from.add("identitySecretName", source.resource().at("spec.backup.identitySecretName").json());
    return from;
  }

  private static JsonObject fromBackup(Given given, Cluster source) {
    var from = origin(source);
    if (given.has(IDENTITY.name())) {
      from.addProperty("identitySecretName", given.text(IDENTITY.name()));
    }
    // The ID in the status is no default: a saved one is outdated, and a cluster can have lost its
    // data.
    if (given.has(TIMELINE.name())) {
      from.addProperty("timeline", given.text(TIMELINE.name()));
    }
    if (given.has(BACKUP.name())) {
      var snapshot = snapshot(given, source);
      from.addProperty("at", snapshot.text("revision"));
      from.addProperty("timeline", snapshot.text("timeline"));
    } else if (given.has(AT.name())) {
      from.addProperty(
          "at",
          switch (Moment.parse(AT.name(), given.text(AT.name()))) {
            case Moment.Revision(var revision) -> Long.toString(revision);
            case Moment.Time(var time) -> time.toString();
          });
    }
    return from;
  }

  private static Tree snapshot(Given given, Cluster source) {
    if (given.has(AT.name()) || given.has(TIMELINE.name())) {
      throw new UsageException(
          "--backup has its own revision and timeline; leave out --at and --timeline");
    }
    var backup = source.kubectl().get(Cluster.BACKUP_TYPE, given.text(BACKUP.name()));
    if (!backup.text("spec.clusterName").equals(source.name())
        || !backup.text("status.phase").equals("Completed")
        || !backup.has("status.revision")) {
      throw new UsageException(
          "--backup: must be a completed snapshot of %s; see \"kubectl get kvbackups\""
              .formatted(source.name()));
    }
    return backup.at("status");
  }
}
