package dev.kelvin.app.command;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.proto.etcdfiles.Origin;
import dev.kelvin.store.snapshot.EtcdSnapshots;
import dev.kelvin.store.snapshot.SnapshotFile;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** The commands of {@code kelvin snapshot} that need only files. */
final class SnapshotCommand {
  private static final Option OUTPUT =
      Option.choice("--output", List.of("table", "json"), "The output format. Default: table.")
          .or("-w");

  static final Command<Action> COMMAND =
      Command.group(
          "snapshot",
          "Checks snapshot files.",
          Command.<Action>of(
                  "status",
                  "FILE",
                  SnapshotCommand::run,
                  "Reads a whole snapshot file, verifies its checksums, and shows what is in it.",
                  "The file is from kelvin snapshot save or etcdctl snapshot save.",
                  "To create a cluster from it: kelvin server --bootstrap --from-snapshot FILE",
                  "Exit code: 0 if the file is complete and undamaged, otherwise 1.")
              .with(OUTPUT),
          Command.<Action>of(
              "convert",
              "FILE OUTPUT",
              SnapshotCommand::convert,
              "Writes a snapshot of Kelvin in etcd's format, which etcdutl restores."));

  /** What etcd allows without {@code --quota-backend-bytes}. */
  private static final long ETCD_QUOTA_BYTES = 2L << 30;

  private SnapshotCommand() {}

  private static ParsedCommandLine convert(Given given, Console console) {
    var output = Path.of(given.parameter(1));
    EtcdSnapshots.convert(Path.of(given.parameter(0)), output);
    if (output.toFile().length() > ETCD_QUOTA_BYTES) {
      console.say("the file has more than 2 GiB, so etcd needs a larger --quota-backend-bytes");
    }
    console.out().println("Snapshot saved at " + output);
    return ParsedCommandLine.exit(Exit.OK);
  }

  private static ParsedCommandLine run(Given given, Console console) {
    var file = Path.of(given.parameter(0));
    boolean json = given.text(OUTPUT.name()).equals("json");
    if (EtcdSnapshots.is(file)) {
      var status = EtcdSnapshots.status(file);
      EtcdSnapshots.origin(file)
          .ifPresentOrElse(
              origin -> show(origin, status.hash(), file.toFile().length(), json, console.out()),
              () -> console.out().println(EtcdutlCommand.format(status, json ? "json" : "table")));
    } else {
      var summary = SnapshotFile.check(file);
      show(summary.header().origin(), summary.hash(), summary.size(), json, console.out());
    }
    return ParsedCommandLine.exit(Exit.OK);
  }

  private static void show(Origin origin, int hash, long bytes, boolean json, PrintWriter out) {
    if (json) {
      json(origin, hash, bytes, out);
    } else {
      table(origin, hash, bytes, out);
    }
  }

  private static void table(Origin origin, int hash, long bytes, PrintWriter out) {
    out.printf("hash              %08x%n", hash);
    out.printf("revision          %d%n", origin.getRevision());
    out.printf("compact revision  %d%n", Math.max(0, origin.getCompactRevision()));
    out.printf("total keys        %d%n", origin.getKeys());
    out.printf("leases            %d%n", origin.getLeases());
    out.printf("total size        %d%n", bytes);
    out.printf("cluster           %016x%n", origin.getClusterId());
    out.printf("saved at          %s%n", Instant.ofEpochMilli(origin.getTimeMillis()));
    out.printf("written by        kelvin %s%n", origin.getVersion());
  }

  /** The first four fields have the names that etcdutl uses. */
  private static void json(Origin origin, int hash, long bytes, PrintWriter out) {
    out.printf(
        "{\"hash\":%d,\"revision\":%d,\"totalKey\":%d,\"totalSize\":%d,\"compactRevision\":%d,\"leases\":%d,\"cluster\":\"%016x\",\"savedAt\":\"%s\",\"writtenBy\":\"%s\"}%n",
        Integer.toUnsignedLong(hash),
        origin.getRevision(),
        origin.getKeys(),
        bytes,
        Math.max(0, origin.getCompactRevision()),
        origin.getLeases(),
        origin.getClusterId(),
        Instant.ofEpochMilli(origin.getTimeMillis()),
        origin.getVersion().replaceAll("[^A-Za-z0-9._+-]", "?"));
  }
}
