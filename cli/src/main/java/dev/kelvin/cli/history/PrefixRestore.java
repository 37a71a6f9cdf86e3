package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.cli.session.Slips;
import dev.kelvin.cli.session.Terminal;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.undo.UndoPlan;
import dev.kelvin.proto.undo.UndoRequest;
import dev.kelvin.proto.undo.UndoResult;
import dev.kelvin.proto.undo.UndoStage;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Has the cluster make the keys with a prefix equal to an earlier state or to a file. The members
 * have the rules. This class shows their plan, asks, and shows the progress and the result.
 */
@NullMarked
public final class PrefixRestore {
  public static final Option PREFIX =
      Option.value("--prefix", "PREFIX", "The keys that begin with PREFIX.");
  private static final Option YES = Option.flag("--yes", "Writes without asking.").or("-y");
  private static final Option DRY_RUN =
      Option.flag("--dry-run", "Lists all changes, and writes nothing.");
  private static final Option PREVIEW_REVISION =
      Option.value(
          "--preview-revision",
          "REVISION",
          "That of an earlier preview. Keys that changed after it stay as they are.");
  private static final Option DETACH =
      Option.flag(
          "--detach-ended-leases",
          "Writes keys without a lease if theirs has ended or belongs to another prefix. Default: skips them.");
  private static final Option MAX_TXN_OPS =
      Option.value("--max-txn-ops", "NUMBER", "128", "The most keys in one transaction.");

  /** The options that a command has to declare. */
  public static final List<Option> OPTIONS =
      List.of(
          PREFIX,
          Slips.ALL,
          KeyArgument.ESCAPED,
          YES,
          DRY_RUN,
          PREVIEW_REVISION,
          DETACH,
          MAX_TXN_OPS);

  private static final int LISTED_KEYS = 20;

  private final Session session;
  private final KeyArgument prefix;
  private final boolean confirmed;
  private final boolean dryRun;
  private final UndoRequest.Builder request = UndoRequest.newBuilder();
  private final UndoReport report;

  /**
   * Reads the options of a restore from a backup. It does not ask the cluster yet.
   *
   * @throws UsageException if they are wrong
   */
  public PrefixRestore(Given given, Session session) {
    this(given, session, writtenPrefix(given));
  }

  PrefixRestore(Given given, Session session, KeyArgument prefix) {
    this.session = session;
    this.prefix = prefix;
    confirmed = given.flag(YES.name());
    dryRun = given.flag(DRY_RUN.name());
    for (var option : List.of(PREVIEW_REVISION.name(), MAX_TXN_OPS.name())) {
      if (given.has(option) && given.number(option) == 0) {
        throw new UsageException(option + ": must be at least 1");
      }
    }
    request
        .setPrefix(prefix.bytes())
        .setMaxTxnOps(given.integer(MAX_TXN_OPS.name()))
        .setPreviewRevision(given.number(PREVIEW_REVISION.name()))
        .setDetachLeases(given.flag(DETACH.name()));
    report = new UndoReport(session, dryRun || session.json() ? Long.MAX_VALUE : LISTED_KEYS);
  }

  static KeyArgument prefix(Given given) {
    if (given.values(PREFIX.name()).size() != 1) {
      throw new UsageException("give one --prefix PREFIX; for all keys: --prefix ''");
    }
    return KeyArgument.of(given.text(PREFIX.name()), given);
  }

  /** As {@link #prefix}, for a command that writes. */
  static KeyArgument writtenPrefix(Given given) {
    if (!given.has(PREFIX.name())) {
      if (given.flag(Slips.ALL.name())) {
        return KeyArgument.of("", given);
      }
      throw new UsageException("give one --prefix PREFIX; for all keys: --all");
    }
    var prefix = prefix(given);
    Slips.checkPrefix(PREFIX.name(), prefix.bytes().isEmpty(), given);
    return prefix;
  }

  /** Restores the keys of a backup, which has them as of a revision. Returns the exit code. */
  public int run(KeySource backup, long sourceRevision) throws IOException {
    request.setSourceRevision(sourceRevision);
    return importFile(backup, prefix.bytes(), true);
  }

  /**
   * @param prunes whether the keys that the file lacks are deleted
   */
  int importFile(KeySource file, ByteString filePrefix, boolean prunes) throws IOException {
    request.getFileBuilder().setPrefix(filePrefix).setPrune(prunes);
    try (var entries = new FileEntries(file, filePrefix)) {
      return run(new UndoSteps(session, request, entries), file);
    }
  }

  /**
   * @param author whose changes go back; empty for all
   */
  int undo(long sourceRevision, String author) throws IOException {
    request.setSourceRevision(sourceRevision).setAuthor(author);
    return run(
        new UndoSteps(session, request, null), RevisionCursor.source(session, sourceRevision));
  }

  private int run(UndoSteps steps, KeySource source) throws IOException {
    if (request.getPreviewRevision() != 0) {
      // This names the revision of the cluster if that one is in the future.
      Revisions.at(
          new Moment.Revision(request.getPreviewRevision()), session, prefix.prefixRange());
    }
    var plan = plan(steps);
    long writes = UndoReport.writes(plan);
    if (writes == 0) {
      prefix.checkNoDifference(RevisionCursor.source(session, plan.getRevision()), source, session);
    }
    report.printPlan(plan, request.getSourceRevision());
    session.out().flush();
    if (!plan.getObstacle().isEmpty()) {
      throw new FailedException(Exit.FAILURE, plan.getObstacle() + "; nothing was written");
    }
    var howToWrite = "--yes --preview-revision " + plan.getRevision();
    if (dryRun) {
      if (writes > 0 && !session.json()) {
        session.println("To write this, replace --dry-run with " + howToWrite);
      }
      return Exit.OK;
    }
    if (writes == 0) {
      return exitCode(UndoResult.newBuilder().setTooLarge(plan.getTooLarge()).build());
    }
    if (!plan.getWritable()) {
      throw new FailedException(
          Exit.FAILURE,
          "permission denied: the user needs readwrite for the whole prefix; nothing was written");
    }
    confirm(writes, howToWrite);
    write(steps, writes);
    report.printResult(plan, steps.last().getResult());
    return exitCode(steps.last().getResult());
  }

  private UndoPlan plan(UndoSteps steps) throws IOException {
    if (!request.getAuthor().isEmpty()) {
      listStage(steps, UndoStage.SURVEYING);
      report.printAuthor(steps.last().getPlan(), request.getAuthor(), request.getSourceRevision());
    }
    listStage(steps, UndoStage.PLANNING);
    return steps.last().getPlan();
  }

  private void listStage(UndoSteps steps, UndoStage stage) throws IOException {
    while (steps.last().getStageValue() <= stage.getNumber()) {
      try {
        report.list(steps.next(false).getChangesList());
      } catch (ServerException e) {
        if (e.code() == ServerException.INVALID_ARGUMENT) {
          throw new UsageException(reason(e));
        }
        throw e;
      }
    }
  }

  private void confirm(long writes, String howToWrite) throws IOException {
    if (confirmed) {
      return;
    }
    if (!Terminal.isThere()) {
      throw new UsageException(
          "nothing was written, because there is no terminal to ask; add " + howToWrite);
    }
    if (!Terminal.confirms("Change " + UndoReport.keys(writes) + "?")) {
      throw new FailedException(Exit.FAILURE, "not confirmed; nothing was written");
    }
  }

  private void write(UndoSteps steps, long writes) {
    try {
      while (steps.last().getStage() != UndoStage.DONE) {
        var step = steps.next(true);
        for (var skipped : step.getChangesList()) {
          session.progress("");
          report.print(skipped);
          session.out().flush();
        }
        session.progress(step.getResult().getRestored() + " of " + UndoReport.keys(writes));
      }
    } catch (FailedException | NoEndpointException | ServerException | IOException e) {
      // A pin that is not released expires.
      if (steps.last().getStage() != UndoStage.RELEASING) {
        throw stopped(steps, writes, e);
      }
    } finally {
      session.progress("");
    }
  }

  private static String reason(Exception failure) {
    return String.valueOf(failure.getMessage()).replaceFirst("^kelvin: ", "");
  }

  /** Adds to a failure how far the writes got. */
  private static FailedException stopped(UndoSteps steps, long writes, Exception failure) {
    long restored = steps.last().getResult().getRestored();
    if (restored == 0 && !steps.isInDoubt()) {
      return new FailedException(
          failure instanceof NoEndpointException ? Exit.NO_ENDPOINT : Exit.FAILURE,
          reason(failure) + "; nothing was written");
    }
    return new FailedException(
        steps.isInDoubt() ? Exit.UNKNOWN_OUTCOME : Exit.FAILURE,
        "%s; stopped after %s%d of %s; to go on, repeat the command with --preview-revision %d, or without it if that revision is compacted"
            .formatted(
                reason(failure),
                steps.isInDoubt() ? "at least " : "",
                restored,
                UndoReport.keys(writes),
                steps.last().getPlan().getRevision()));
  }

  private static int exitCode(UndoResult result) {
    if (result.getTooLarge() > 0) {
      throw new FailedException(
          Exit.FAILURE,
          "the nodes need a higher --max-request-bytes for "
              + UndoReport.keys(result.getTooLarge()));
    }
    if (result.getConflicts() > 0) {
      throw new FailedException(
          Exit.COMPARE_FAILED,
          UndoReport.keys(result.getConflicts())
              + " changed since the preview; a new preview shows what still differs");
    }
    return Exit.OK;
  }
}
