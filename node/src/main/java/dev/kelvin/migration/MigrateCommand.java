package dev.kelvin.migration;

import dev.kelvin.cli.Action;
import dev.kelvin.cli.Exit;
import dev.kelvin.cli.FailedException;
import dev.kelvin.cli.Json;
import dev.kelvin.cli.Session;
import dev.kelvin.cli.SourceOptions;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.migration.MigrationStatus;
import dev.kelvin.store.etcd.UnusableFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Declares {@code kelvin migrate}. Each of its commands ends with the status of the migration. */
public final class MigrateCommand {
  private static final Option WORK_DIR =
      Option.value(
          "--work-dir",
          "DIR",
          System.getProperty("java.io.tmpdir"),
          "Needs room for one snapshot of etcd.");

  private interface Task {
    void run(Source source, Target target) throws IOException;
  }

  public static final Command<Action> PROGRAM =
      new Command<>(
          List.of("kelvin"),
          List.of(),
          List.of(),
          List.of(),
          List.of(
              Command.group(
                  "migrate",
                  "Moves the data of a running etcd into a new cluster.",
                  command(
                      "follow",
                      with((source, target) -> new Follower(source, target).run()),
                      "Copies etcd and its further changes, with the same revisions.",
                      "Kelvin takes no other writes until the cutover. etcd is not changed.",
                      "Runs until the migration is over, and can be started again."),
                  command(
                      "status",
                      MigrateCommand::status,
                      "Shows how far the migration is.",
                      "Without --from, the lag is the one that Kelvin last heard of."),
                  command(
                      "cutover",
                      with((source, target) -> new Cutover(source, target).run()),
                      "Stops the writes of etcd, compares all keys, and opens Kelvin."),
                  command(
                      "abandon",
                      with((source, target) -> new Cutover(source, target).abandon()),
                      "Gives the migration up. etcd takes writes, and this Kelvin never will."))),
          null);

  private MigrateCommand() {}

  private static Command<Action> command(String name, Action action, String... help) {
    Action reported =
        (given, session) -> {
          try {
            return action.run(given, session);
          } catch (TransientException | UnusableFileException e) {
            throw new FailedException(Exit.FAILURE, String.valueOf(e.getMessage()));
          }
        };
    return Command.of(name, "", reported, help)
        .with(SourceOptions.ALL.toArray(Option[]::new))
        .with(WORK_DIR)
        .with(Session.OPTIONS.toArray(Option[]::new));
  }

  private static Action with(Task task) {
    return (given, session) -> {
      var work = Path.of(given.text(WORK_DIR.name()));
      if (!Files.isDirectory(work) || !Files.isWritable(work)) {
        throw new UsageException(
            "--work-dir: must be a directory that you can write to, got \"" + work + "\"");
      }
      var target = new Target(session);
      try (var etcd = SourceOptions.session(given, session)) {
        task.run(new Source(etcd, work), target);
      }
      var status = target.status();
      return show(status, status.getState().getSourceRevision(), session);
    };
  }

  private static int status(Given given, Session session) throws IOException {
    var target = new Target(session);
    var status = target.status();
    if (!SourceOptions.areGiven(given, session)) {
      return show(status, status.getState().getSourceRevision(), session);
    }
    try (var etcd = SourceOptions.session(given, session)) {
      var source = new Source(etcd, Path.of(given.text(WORK_DIR.name())));
      if (!new Cutover(source, target).fences().isEmpty()) {
        session.say("etcd is fenced, and takes no writes");
      }
      return show(status, source.header().getRevision(), session);
    }
  }

  private static int show(MigrationStatus status, long sourceRevision, Session session)
      throws IOException {
    var phase = status.getState().getPhase().name().toLowerCase(Locale.ROOT);
    long revision = Target.revision(status);
    long lag = Math.max(0, sourceRevision - revision);
    session.println(
        session.json()
            ? new Json()
                .always("phase", phase)
                .always("revision", revision)
                .always("lag_revisions", lag)
                .toString()
            : "phase     %s\nrevision  %d\nlag       %d revisions".formatted(phase, revision, lag));
    return Exit.OK;
  }
}
