package dev.kelvin.app.command;

import dev.kelvin.app.options.InitialCluster;
import dev.kelvin.cli.Bytes;
import dev.kelvin.cli.Exit;
import dev.kelvin.cli.Table;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.datadir.EtcdDirectory;
import dev.kelvin.store.etcd.EtcdFile;
import dev.kelvin.store.snapshot.EtcdSnapshots;
import dev.kelvin.store.snapshot.Restoration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The commands of etcd's {@code etcdutl} that backups need, for snapshots of Kelvin and etcd. */
@NullMarked
final class EtcdutlCommand {
  private static final Option OUTPUT =
      Option.choice(
              "--write-out",
              List.of("simple", "table", "json", "fields"),
              "The output format. Default: simple.")
          .or("-w");
  private static final Option DATA_DIR =
      Option.value("--data-dir", "DIR", "The new directory. Default: NAME.etcd.");
  private static final Option NAME =
      Option.value("--name", "NAME", "default", "The name of this member.");
  private static final Option CLUSTER =
      Option.value("--initial-cluster", "NAME=URL,...", "All members. Default: only this one.");
  private static final Option BUMP =
      Option.value("--bump-revision", "NUMBER", "0", "Revisions to skip. Needs --mark-compacted.");
  private static final Option MARK =
      Option.flag("--mark-compacted", "Marks all revisions as compacted. Needs --bump-revision.");
  private static final Option UNCHECKED =
      Option.flag(
          "--skip-hash-check",
          "Takes a file of etcd without a right SHA-256, such as a copy of member/snap/db.");

  static final Command<Action> COMMAND =
      Command.group(
          "etcdutl",
          "Checks and restores snapshots with etcdutl's flags.",
          Command.group(
              "snapshot",
              "Checks and restores snapshots of Kelvin and etcd.",
              Command.<Action>of(
                      "status",
                      "FILE",
                      EtcdutlCommand::status,
                      "Reads a whole snapshot, and shows what is in it.")
                  .with(OUTPUT),
              Command.<Action>of(
                      "restore",
                      "FILE",
                      EtcdutlCommand::restore,
                      "Makes a data directory from which a node founds a new cluster.")
                  .with(
                      DATA_DIR,
                      NAME,
                      CLUSTER,
                      BUMP,
                      MARK,
                      UNCHECKED,
                      Option.value(
                          "--initial-advertise-peer-urls",
                          "URL,...",
                          "No effect: a node takes its address from its own flags."),
                      Option.value(
                          "--initial-cluster-token",
                          "TEXT",
                          "No effect: each new cluster gets a random ID."),
                      Option.value(
                          "--wal-dir", "DIR", "No effect: the log is in the data directory."),
                      Option.value("--initial-memory-map-size", "BYTES", "No effect."))));

  private EtcdutlCommand() {}

  /** Moves flags from before the command to behind it, as in {@code -w table snapshot status}. */
  static List<String> inOrder(List<String> words) {
    int at = words.indexOf("snapshot");
    var ordered = new ArrayList<>(words);
    if (at > 1 && at + 1 < words.size()) {
      Collections.rotate(ordered.subList(1, at + 2), 2);
    }
    return ordered;
  }

  private static ParsedCommandLine status(Given given, Console console) {
    console
        .out()
        .println(
            format(EtcdSnapshots.status(Path.of(given.parameter(0))), given.text(OUTPUT.name())));
    return ParsedCommandLine.exit(Exit.OK);
  }

  static String format(EtcdFile.Status status, String form) {
    long hash = Integer.toUnsignedLong(status.hash());
    var cells =
        List.of(
            Long.toHexString(hash),
            Long.toString(status.revision()),
            Long.toString(status.keys()),
            Bytes.decimalSize(status.bytes()),
            status.version());
    return switch (form) {
      case "json" ->
          "{\"hash\":%d,\"revision\":%d,\"totalKey\":%d,\"totalSize\":%d,\"version\":\"%s\"}"
              .formatted(hash, status.revision(), status.keys(), status.bytes(), status.version());
      case "fields" ->
          "\"Hash\" : %d\n\"Revision\" : %d\n\"Keys\" : %d\n\"Size\" : %d\n\"Version\" : %s"
              .formatted(hash, status.revision(), status.keys(), status.bytes(), status.version());
      case "table" ->
          new Table("HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE", "VERSION")
              .row(cells.toArray(String[]::new))
              .framed()
              .strip();
      default -> String.join(", ", cells);
    };
  }

  private static ParsedCommandLine restore(Given given, Console console) {
    var name = given.text(NAME.name());
    var directory =
        Path.of(given.has(DATA_DIR.name()) ? given.text(DATA_DIR.name()) : name + ".etcd");
    var present = directory.toFile().list((_, file) -> !file.equals("lost+found"));
    if (present != null && present.length > 0) {
      console.say(
          "data-dir \"%s\" is not empty: move it away, or name another one".formatted(directory));
      return ParsedCommandLine.exit(Exit.FAILURE);
    }
    try {
      EtcdDirectory.restore(
          directory,
          new Restoration(
              Path.of(given.parameter(0)), given.number(BUMP.name()), given.flag(MARK.name())),
          members(given, name),
          String.join(",", given.list(CLUSTER.name())),
          given.flag(UNCHECKED.name()));
    } catch (IllegalArgumentException e) {
      throw new UsageException(e.getMessage());
    } catch (IOException e) {
      throw EtcdSnapshots.failure(directory, e);
    }
    console.say(
        "restored snapshot into %s; the node imports it at its first start".formatted(directory));
    return ParsedCommandLine.exit(Exit.OK);
  }

  private static int members(Given given, String name) {
    try {
      return 1
          + InitialCluster.parse(String.join(",", given.list(CLUSTER.name())), name)
              .map(all -> all.others().size())
              .orElse(0);
    } catch (IllegalArgumentException e) {
      throw new UsageException(CLUSTER.name() + " " + e.getMessage());
    }
  }
}
