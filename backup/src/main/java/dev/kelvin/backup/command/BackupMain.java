package dev.kelvin.backup.command;

import dev.kelvin.backup.AtomicFile;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.WorkDirectory;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.cli.Action;
import dev.kelvin.cli.BackupCommands;
import dev.kelvin.cli.Exit;
import dev.kelvin.cli.FailedException;
import dev.kelvin.cli.Session;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.UsageException;
import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The main class of {@code kelvin backup}. */
@NullMarked
public final class BackupMain {
  static final Command<Action> PROGRAM =
      Command.group(
          "kelvin",
          "Kelvin's program for backups.",
          BackupCommands.<Action>declare(
              verb -> (given, session) -> execute(verb, given, session)));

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

  private static int execute(BackupCommands.Verb verb, Given given, Session session)
      throws IOException {
    var output = new Output(given, session);
    try {
      var options = new Options(given, session.environment());
      var codec = options.codec();
      try (var target = options.target();
          var work = new WorkDirectory(options.workParent())) {
        var context = new Context(options, session, output, new Repository(target, codec, work));
        if (verb != BackupCommands.Verb.RUN) {
          // This is for Ctrl-C. A writer needs the directory for its last upload.
          Runtime.getRuntime().addShutdownHook(new Thread(work::close));
          Runtime.getRuntime().addShutdownHook(new Thread(AtomicFile::deleteUnfinished));
        }
        return switch (verb) {
          case SAVE -> WriteCommands.save(context);
          case RUN -> WriteCommands.run(context);
          case LIST -> TargetCommands.list(context);
          case VERIFY -> TargetCommands.verify(context);
          case PRUNE -> TargetCommands.prune(context);
          case RESTORE -> RestoreCommand.run(context);
          case HISTORY -> HistoryCommands.history(context);
          case DIFF -> HistoryCommands.diff(context);
        };
      }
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
