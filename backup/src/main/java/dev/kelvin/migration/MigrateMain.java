package dev.kelvin.migration;

import static dev.kelvin.cli.command.MigrateCommands.WORK_DIR;

import dev.kelvin.cli.Main;
import dev.kelvin.cli.command.MigrateCommands;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Action;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.cli.session.SourceOptions;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.migration.MigrationStatus;
import dev.kelvin.store.etcd.UnusableFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** The main class of {@code kelvin migrate}. Each command ends with the status of the migration. */
public final class MigrateMain {
  private interface Task {
    void run(Source source, Target target) throws IOException;
  }

  private MigrateMain() {}

  public static void main(String[] args) {
    // Other locales have other digits.
    Locale.setDefault(Locale.ROOT);
    var program =
        Command.group(
            "kelvin",
            "Kelvin's program for migrations.",
            MigrateCommands.declare(MigrateMain::action));
    System.exit(Main.run(program, args, System.getenv()));
  }

  private static Action action(MigrateCommands.Verb verb) {
    Action action =
        switch (verb) {
          case FOLLOW -> with((source, target) -> new Follower(source, target).run());
          case STATUS -> MigrateMain::status;
          case CUTOVER -> with((source, target) -> new Cutover(source, target).run());
          case ABANDON -> with((source, target) -> new Cutover(source, target).abandon());
        };
    return (given, session) -> {
      try {
        return action.run(given, session);
      } catch (TransientException | UnusableFileException e) {
        throw new FailedException(Exit.FAILURE, String.valueOf(e.getMessage()));
      }
    };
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
