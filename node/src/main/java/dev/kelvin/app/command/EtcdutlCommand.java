package dev.kelvin.app.command;

import dev.kelvin.app.options.InitialCluster;
import dev.kelvin.cli.output.Table;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Completion;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.datadir.EtcdDirectory;
import dev.kelvin.datadir.MemberFolder;
import dev.kelvin.proto.etcdserverpb.HashKVResponse;
import dev.kelvin.server.EtcdVersion;
import dev.kelvin.store.SnapshotHash;
import dev.kelvin.store.etcd.EtcdFile;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.snapshot.BadSnapshotFileException;
import dev.kelvin.store.snapshot.EtcdSnapshots;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The commands of etcd's {@code etcdutl}, for snapshots of Kelvin and etcd. */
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

  private static final Option REVISION =
      Option.value("--rev", "REVISION", "The last revision to hash. Default: that of the file.");

  /** etcdutl has these for all its commands. */
  private static final Option[] SHARED = {
    OUTPUT, Option.value("--timeout", "DURATION", "No effect: no command waits for a lock.")
  };

  private static final Command<Action> RESTORE =
      command(
              "restore",
              "FILE",
              EtcdutlCommand::restore,
              "Makes a data directory from which a member bootstraps a new cluster.")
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
                  "No effect: a member takes its address from its own flags."),
              Option.value(
                  "--initial-cluster-token",
                  "TEXT",
                  "No effect: each new cluster gets a random ID."),
              Option.value("--wal-dir", "DIR", "No effect: the member's own --wal-dir counts."),
              Option.value("--initial-memory-map-size", "BYTES", "No effect."));

  static final Command<Action> COMMAND =
      Command.group(
          "etcdutl",
          "Checks and restores snapshots with etcdutl's flags.",
          Command.group(
              "snapshot",
              "Checks and restores snapshots of Kelvin and etcd.",
              command(
                  "status",
                  "FILE",
                  EtcdutlCommand::status,
                  "Reads a whole snapshot, and shows what is in it."),
              RESTORE),
          command(
                  "hashkv",
                  "FILE",
                  EtcdutlCommand::hash,
                  "Shows the hash that a member with the keys of a snapshot has.")
              .with(REVISION),
          replaced(
              "defrag",
              "A running member frees its space by itself. To do that now: etcdctl defrag"),
          replaced(
                  "migrate",
                  "A member opens the data of every earlier release. To go to etcd: etcdctl snapshot save, then etcd's etcdutl snapshot restore")
              .with(
                  Option.value("--target-version", "VERSION", "No effect."),
                  Option.flag("--force", "No effect.")),
          command(
              "completion",
              "bash|zsh",
              EtcdutlCommand::completion,
              "Prints a script that completes commands and options."),
          command(
              "version",
              "",
              EtcdutlCommand::version,
              "Shows the version of etcdutl that this one stands for."));

  private EtcdutlCommand() {}

  private static Command<Action> command(
      String name, String parameters, Action action, String help) {
    return Command.of(name, parameters, action, help).with(SHARED);
  }

  /** A command for etcd's data directory. It fails, and names the way that Kelvin has. */
  private static Command<Action> replaced(String name, String way) {
    Action refusal =
        (_, console) -> {
          console.say("etcdutl %s does not apply to Kelvin's files. %s".formatted(name, way));
          return ParsedCommandLine.exit(Exit.FAILURE);
        };
    return command(name, "", refusal, "Not for Kelvin's files. " + way)
        .with(Option.value("--data-dir", "DIR", "No effect."));
  }

  /** Moves flags from before the command to behind it, as in {@code -w table snapshot status}. */
  static List<String> inOrder(List<String> words) {
    int at = 1;
    while (at < words.size() && COMMAND.command(words.get(at)).isEmpty()) {
      at++;
    }
    int length = words.indexOf("snapshot") == at ? 2 : 1;
    var ordered = new ArrayList<>(words);
    if (at + length <= words.size()) {
      Collections.rotate(ordered.subList(1, at + length), length);
    }
    return ordered;
  }

  private static ParsedCommandLine print(String text, Console console) {
    console.out().println(text);
    return ParsedCommandLine.exit(Exit.OK);
  }

  private static ParsedCommandLine version(Given given, Console console) {
    var api = EtcdVersion.SERVER.substring(0, EtcdVersion.SERVER.lastIndexOf('.'));
    return print("etcdutl version: " + EtcdVersion.SERVER + "\nAPI version: " + api, console);
  }

  private static ParsedCommandLine completion(Given given, Console console) {
    return print(Completion.script(given.parameter(0), COMMAND, List.of()), console);
  }

  /**
   * Returns the snapshot that a command names. Runbooks take {@code member/snap/db} for one.
   *
   * @param restored whether an old database in that place would become a cluster
   */
  private static Path snapshot(Given given, boolean restored) {
    var file = Path.of(given.parameter(0));
    var absolute = file.toAbsolutePath().normalize();
    if (absolute.endsWith(EtcdFile.DATABASE) && (restored || !Files.isRegularFile(file))) {
      var directory = absolute.resolve("../../..").normalize();
      if (EtcdDirectory.isMember(MemberFolder.locate(directory))) {
        throw new BadSnapshotFileException(
            "%s is not the data of the Kelvin member in %s. Start that member, with --force-new-cluster if its cluster is lost, and run etcdctl snapshot save"
                .formatted(file, directory));
      }
    }
    return file;
  }

  private static ParsedCommandLine status(Given given, Console console) {
    return print(
        format(EtcdSnapshots.status(snapshot(given, false)), given.text(OUTPUT.name())), console);
  }

  private static ParsedCommandLine hash(Given given, Console console) {
    var outcome = SnapshotHash.of(snapshot(given, false), given.number(REVISION.name()));
    if (!(outcome instanceof Outcome.Done(HashKVResponse found))) {
      throw new UsageException(REVISION.name() + ": " + ((Outcome.Failed) outcome).error().text());
    }
    var cells =
        new String[] {
          Integer.toUnsignedString(found.getHash()),
          Long.toString(found.getHashRevision()),
          Long.toString(found.getCompactRevision())
        };
    return print(
        switch (given.text(OUTPUT.name())) {
          case "json" ->
              "{\"hash\":%s,\"hashRevision\":%s,\"compactRevision\":%s}"
                  .formatted(cells[0], cells[1], cells[2]);
          case "fields" ->
              "\"Hash\" : %s\n\"Hash revision\" : %s\n\"Compact revision\" : %s"
                  .formatted(cells[0], cells[1], cells[2]);
          case "table" ->
              new Table("HASH", "HASH REVISION", "COMPACT REVISION").row(cells).framed().strip();
          default -> String.join(", ", cells);
        },
        console);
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
              snapshot(given, true), given.number(BUMP.name()), given.flag(MARK.name())),
          new EtcdFile.Cluster(
              members(given, name), String.join(",", given.list(CLUSTER.name())), name),
          given.flag(UNCHECKED.name()));
    } catch (IllegalArgumentException e) {
      throw new UsageException(e.getMessage());
    } catch (IOException e) {
      throw EtcdSnapshots.failure(directory, e);
    }
    if (given.has("--wal-dir")) {
      console.say("--wal-dir has no effect here: give it to the node");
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
