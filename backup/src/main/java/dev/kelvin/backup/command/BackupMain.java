package dev.kelvin.backup.command;

import dev.kelvin.backup.AtomicFile;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.WorkDirectory;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.cli.command.BackupCommands;
import dev.kelvin.cli.command.StandbyCommands;
import dev.kelvin.cli.session.Action;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.UsageException;
import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The main class of {@code kelvin backup} and {@code kelvin standby}. */
@NullMarked
public final class BackupMain {
  static final Command<Action> PROGRAM =
      Command.group(
          "kelvin",
          "Kelvin's program for backups and standbys.",
          BackupCommands.declare(BackupMain::action),
          StandbyCommands.declare(BackupMain::action));

  private interface Task {
    int run(Given given, Session session, Output output) throws IOException;
  }

  private interface TargetTask {
    int run(Context context) throws IOException;
  }

  private BackupMain() {}

  public static void main(String[] args) {
    // Other locales have other digits.
    Locale.setDefault(Locale.ROOT);
    // A writer that has lost a thread must not look healthy.
    Thread.setDefaultUncaughtExceptionHandler(
        (_, error) -> {
          error.printStackTrace();
          Runtime.getRuntime().halt(Exit.FAILURE);
        });
    Runtime.getRuntime().halt(dev.kelvin.cli.Main.run(PROGRAM, args, System.getenv()));
  }

  private static Action action(BackupCommands.Verb verb) {
    TargetTask task =
        switch (verb) {
          case SAVE -> WriteCommands::save;
          case RUN -> WriteCommands::run;
          case LIST -> TargetCommands::list;
          case VERIFY -> TargetCommands::verify;
          case PRUNE -> TargetCommands::prune;
          case RESTORE -> RestoreCommand::run;
          case HISTORY -> HistoryCommands::history;
          case DIFF -> HistoryCommands::diff;
        };
    // A writer needs its directory for the last upload.
    var withTarget = withTarget(task, verb != BackupCommands.Verb.RUN);
    return (given, session) -> execute(withTarget, given, session);
  }

  private static Action action(StandbyCommands.Verb verb) {
    Task task =
        switch (verb) {
          case FOLLOW -> withTarget(StandbyActions::follow, true);
          case STATUS -> (_, session, output) -> StandbyActions.status(session, output);
          case DEMOTE -> StandbyActions::demote;
          case PROMOTE -> withTarget(StandbyActions::promote, true);
          case MOVE -> withTarget(StandbyActions::move, true);
          case DRILL -> Drill::run;
        };
    return (given, session) -> execute(task, given, session);
  }

  /** Says whether Ctrl-C deletes the temporary files at once. */
  private static Task withTarget(TargetTask task, boolean cleansUp) {
    return (given, session, output) -> {
      var options = new Options(given, session.environment());
      var codec = options.codec();
      try (var target = options.target();
          var work = new WorkDirectory(options.workParent())) {
        if (cleansUp) {
          Runtime.getRuntime().addShutdownHook(new Thread(work::close));
          Runtime.getRuntime().addShutdownHook(new Thread(AtomicFile::deleteUnfinished));
        }
        return task.run(new Context(options, session, output, new Repository(target, codec, work)));
      }
    };
  }

  private static int execute(Task task, Given given, Session session) throws IOException {
    var output = new Output(given, session);
    try {
      return task.run(given, session, output);
    } catch (UsageException | FailedException | NoEndpointException e) {
      output.failure(Condition.of(e));
      throw e;
    } catch (IOException | RuntimeException e) {
      var failure = Condition.of(e);
      output.failure(failure);
      throw new FailedException(Exit.FAILURE, failure.message());
    }
  }
}
