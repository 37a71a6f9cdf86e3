package dev.kelvin.cli.command;

import dev.kelvin.cli.history.History;
import dev.kelvin.cli.history.HistoryListing;
import dev.kelvin.cli.history.PrefixRestore;
import dev.kelvin.cli.session.Decoding;
import dev.kelvin.cli.session.Session;
import dev.kelvin.cli.session.TlsOptions;
import dev.kelvin.cli.session.UserOptions;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Option;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Declares {@code kelvin backup}. The module backup runs the commands, and {@code kelvin
 * completion} needs them without that module.
 */
@NullMarked
public final class BackupCommands {
  static final String SUMMARY = "Keeps backups in S3 or a directory, for point-in-time recovery.";

  /** The options that only a target in S3 takes. */
  public static final List<Option> S3 =
      List.of(
          Option.value(
              "--s3-endpoint", "URL", "The server. Default: AWS_ENDPOINT_URL, or Amazon's."),
          Option.value(
              "--s3-region", "REGION", "Default: AWS_REGION, or us-east-1 with an endpoint."),
          Option.flag(
              "--s3-path-style",
              "Names the bucket in the path, not in the host. Default: true with an endpoint."),
          Option.value(
              "--s3-cacert",
              "FILE",
              "CAs that certify the server, in PEM. Default: AWS_CA_BUNDLE, or those of Java."));

  private static final Option RECIPIENT =
      Option.value(
          "--recipient",
          "KEY,...",
          "Encrypts for these public keys of age, or for none. Default: those that the destination remembers.");
  static final Option IDENTITY =
      Option.value("--identity", "FILE", "Secret keys of age, to read an encrypted backup.");
  static final Option WORK_DIRECTORY =
      Option.value(
          "--work-dir",
          "DIRECTORY",
          "For temporary files of three times the size of the data. Default: TMPDIR, or /tmp.");
  private static final Option TIMELINE =
      Option.value("--timeline", "ID", "Only the backups of this cluster, as list shows it.");
  private static final String RETENTION = "How far back a restore must reach, as 7d or 36h.";

  /** The commands. */
  public enum Verb {
    SAVE,
    RUN,
    LIST,
    VERIFY,
    PRUNE,
    RESTORE,
    HISTORY,
    DIFF
  }

  private BackupCommands() {}

  /** Declares the group, with the given code for each command. */
  public static <A> Command<A> declare(Function<Verb, A> actions) {
    return Command.group(
        "backup",
        SUMMARY,
        command(Verb.SAVE, actions, "Writes one snapshot."),
        command(Verb.RUN, actions, "Writes snapshots and every change, until Ctrl-C."),
        command(Verb.LIST, actions, "Shows what can be restored."),
        command(
            Verb.VERIFY, actions, "Checks all objects, and restores the newest state as a test."),
        command(Verb.PRUNE, actions, "Deletes old backups, but never the last good one."),
        command(Verb.RESTORE, actions, "Restores all into a file, or a prefix into the cluster."),
        command(Verb.HISTORY, actions, "Shows the versions of a key or the changes of a prefix."),
        command(Verb.DIFF, actions, "Shows how the keys with a prefix have changed."));
  }

  private static <A> Command<A> command(Verb verb, Function<Verb, A> actions, String help) {
    var command =
        Command.of(
            verb.name().toLowerCase(Locale.ROOT),
            verb == Verb.HISTORY ? "TARGET [KEY]" : "TARGET",
            actions.apply(verb),
            help,
            "TARGET is the backup destination: s3://BUCKET/PREFIX or file:///DIRECTORY.",
            "S3 takes AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the identity of the pod.");
    command = withResult(withTarget(withOwnOptions(verb, command)));
    return switch (verb) {
      case LIST, VERIFY, PRUNE, HISTORY, DIFF -> command;
      case SAVE, RUN, RESTORE -> withCluster(command);
    };
  }

  static <A> Command<A> withTarget(Command<A> command) {
    return command.with(S3.toArray(Option[]::new)).with(WORK_DIRECTORY);
  }

  static <A> Command<A> withResult(Command<A> command) {
    return command.with(
        Option.flag("--json", "Prints the result or the failure as JSON."),
        Option.value("--result-file", "FILE", "Writes that JSON to a file."));
  }

  static <A> Command<A> withCluster(Command<A> command) {
    return command
        .with(Session.ENDPOINTS, Session.TIMEOUT)
        .with(TlsOptions.ALL.toArray(Option[]::new))
        .with(UserOptions.ALL.toArray(Option[]::new));
  }

  private static <A> Command<A> withOwnOptions(Verb verb, Command<A> command) {
    return switch (verb) {
      case SAVE ->
          command.with(
              RECIPIENT,
              Option.flag(
                  "--remember",
                  "Makes --recipient that of the destination, in place of the remembered one."));
      case RUN ->
          command.with(
              Option.value("--schedule", "CRON", "@daily", "When to take snapshots."),
              Option.value(
                  "--test-schedule",
                  "CRON",
                  "@daily",
                  "When to restore the newest backup as a test, or never."),
              Option.value(
                  "--time-zone", "ZONE", "UTC", "That of the schedules, as Europe/Berlin."),
              Option.value(
                  "--retention",
                  "DURATION",
                  RETENTION + " Default: what the destination remembers, or all backups stay."),
              new Option(
                  List.of("--continuous"),
                  "",
                  List.of("true", "false"),
                  "true",
                  "Writes every change. With =false, writes only snapshots."),
              RECIPIENT,
              IDENTITY,
              Option.value("--listen", "HOST:PORT", "Serves /status, /metrics and /livez there."));
      case LIST -> command.with(TIMELINE);
      case HISTORY ->
          command
              .with(HistoryListing.OPTIONS.toArray(Option[]::new))
              .with(Decoding.options())
              .with(TIMELINE, IDENTITY);
      case DIFF ->
          command
              .with(History.DIFF_OPTIONS.toArray(Option[]::new))
              .with(Decoding.options())
              .with(TIMELINE, IDENTITY);
      case VERIFY -> command.with(TIMELINE, IDENTITY);
      case PRUNE ->
          command.with(
              Option.value(
                  "--retention",
                  "DURATION",
                  RETENTION + " Default: what the destination remembers."),
              TIMELINE,
              Option.flag("--dry-run", "Counts the objects, and deletes nothing."));
      case RESTORE ->
          command
              .with(
                  Option.value(
                      "--at",
                      "TIME|REVISION",
                      "A time needs a zone: 2027-01-02T14:02:00Z. Default with --output: the newest state."),
                  TIMELINE,
                  IDENTITY,
                  Option.value(
                      "--output", "FILE", "Writes a snapshot for kelvin server --from-snapshot."),
                  Option.flag(
                      "--optional", "Succeeds without a file if TARGET has no backup at all."),
                  Option.flag("--overwrite", "Replaces the file of --output if it exists."),
                  Option.flag(
                      "--copy",
                      "The cluster from the file takes writes, also if TARGET has had a standby. Give it another destination."),
                  Option.flag(
                      "--once",
                      "Fails if TARGET has the backups of a cluster that was restored from the same moment."),
                  Option.value(
                      "--bump-revision",
                      "NUMBER",
                      "Gives the file a revision this far beyond all in TARGET, and compacts its history. For etcdutl and earlier versions, which skip no revisions by themselves."))
              .with(PrefixRestore.OPTIONS.toArray(Option[]::new));
    };
  }
}
