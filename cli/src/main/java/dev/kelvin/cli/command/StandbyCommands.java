package dev.kelvin.cli.command;

import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Option;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Declares {@code kelvin standby}. The module backup runs the commands, and {@code kelvin
 * completion} needs them without that module.
 */
@NullMarked
public final class StandbyCommands {
  static final String SUMMARY = "Keeps a second cluster behind a backup, and switches over to it.";

  private static final String TARGET =
      "TARGET is that of the primary's kelvin backup run: s3://BUCKET/PREFIX or file:///DIRECTORY.";

  /** The commands. */
  public enum Verb {
    FOLLOW,
    STATUS,
    DEMOTE,
    PROMOTE,
    DRILL,
    MOVE
  }

  private StandbyCommands() {}

  /** Declares the group, with the given code for each command. */
  public static <A> Command<A> declare(Function<Verb, A> actions) {
    var follow =
        Command.of(
                "follow",
                "TARGET",
                actions.apply(Verb.FOLLOW),
                "Keeps a new or a demoted cluster behind a backup, until the cluster is promoted.",
                TARGET)
            .with(
                Option.value(
                    "--timeline",
                    "ID",
                    "Follows this timeline, and discards what the cluster has beyond it. The status says when this is needed."));
    var status =
        Command.of(
            "status", "", actions.apply(Verb.STATUS), "Shows the role of a cluster, and its lag.");
    var demote =
        Command.of(
                "demote",
                "",
                actions.apply(Verb.DEMOTE),
                "Stops the writes of a primary, so that a standby can take over without a loss.")
            .with(
                Option.value(
                    "--wait",
                    "DURATION",
                    "30s",
                    "How long to wait for the backup of the last writes."));
    var promote =
        Command.of(
                "promote",
                "TARGET",
                actions.apply(Verb.PROMOTE),
                "Opens a standby for writes, after its primary was demoted.",
                TARGET)
            .with(
                Option.value(
                    "--wait",
                    "DURATION",
                    "10s",
                    "How long to wait for the demotion. With --force: for a silent destination, by default 30s."),
                Option.flag(
                    "--force",
                    "Fails over: opens the standby with what it has, and fences the primary."),
                Option.flag("--yes", "With --force: does not ask."),
                Option.value(
                    "--epoch",
                    "NUMBER",
                    "Promotes only if that begins this epoch, so that a repetition does nothing."),
                Option.flag(
                    "--keep-root-password",
                    "Gives root the standby's own password, in place of the primary's."));
    var drill =
        Command.of(
                "drill",
                "[SERVER_OPTION]...",
                actions.apply(Verb.DRILL),
                "Serves a copy of a standby for reads and writes, until Ctrl-C. The standby goes on following.",
                "Options of kelvin server go after two dashes: kelvin standby drill -- --memory 4GiB")
            .with(
                Option.value(
                    "--listen", "HOST:PORT", "127.0.0.1:12379", "Where the copy serves clients."),
                BackupCommands.WORK_DIRECTORY);
    var move =
        Command.of(
                "move",
                "TARGET",
                actions.apply(Verb.MOVE),
                "Makes TARGET the home of a primary: the destination that says who is primary.")
            .with(
                Option.flag("--force", "Also if the present home cannot confirm the primary."),
                Option.flag("--yes", "Does not ask."));
    return Command.group(
        "standby",
        SUMMARY,
        complete(withTarget(follow)),
        complete(status),
        complete(demote),
        complete(withTarget(promote)),
        complete(drill),
        complete(withTarget(move)));
  }

  private static <A> Command<A> withTarget(Command<A> command) {
    return BackupCommands.withTarget(command.with(BackupCommands.IDENTITY));
  }

  private static <A> Command<A> complete(Command<A> command) {
    return BackupCommands.withCluster(BackupCommands.withResult(command));
  }
}
