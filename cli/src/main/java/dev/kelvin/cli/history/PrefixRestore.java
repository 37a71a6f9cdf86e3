package dev.kelvin.cli.history;

import dev.kelvin.cli.keys.Keys;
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
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Makes the keys with a prefix equal to those of a source, by new writes. It compares the source
 * with one revision of the cluster twice: for the preview, and to write. So it keeps no list of
 * keys.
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
  private final Keys.Range range;
  private final boolean prunes;
  private final boolean confirmed;
  private final boolean dryRun;
  private final int maxOperations;
  private final EndedLeases leases;

  /** The revision of an earlier preview; 0 if there was none. */
  private final long earlierRevision;

  /** 0 until the cluster was asked. */
  private long previewRevision;

  /**
   * Reads the options of a restore from a backup. It does not ask the cluster yet.
   *
   * @throws UsageException if they are wrong
   */
  public PrefixRestore(Given given, Session session) {
    this(given, session, writtenPrefix(given), true, KeyOrigin.FILE);
  }

  /**
   * @param prunes whether the keys that the source lacks are deleted
   */
  PrefixRestore(
      Given given, Session session, KeyArgument prefix, boolean prunes, KeyOrigin origin) {
    this.session = session;
    this.prefix = prefix;
    this.prunes = prunes;
    range = prefix.prefixRange();
    confirmed = given.flag(YES.name());
    dryRun = given.flag(DRY_RUN.name());
    for (var option : List.of(PREVIEW_REVISION.name(), MAX_TXN_OPS.name())) {
      if (given.has(option) && given.number(option) == 0) {
        throw new UsageException(option + ": must be at least 1");
      }
    }
    maxOperations = given.integer(MAX_TXN_OPS.name());
    earlierRevision = given.number(PREVIEW_REVISION.name());
    leases = new EndedLeases(session, prefix.bytes(), origin, given.flag(DETACH.name()));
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

  /**
   * Shows the preview, asks, and writes.
   *
   * @param sourceRevision the revision of the source, for the output; 0 for a file
   * @return the exit code
   */
  public int run(KeySource source, long sourceRevision) throws IOException {
    long revision = previewRevision();
    var previewed = RevisionCursor.source(session, revision);
    var preview = new RestorePreview(session, leases, maxOperations, maxListed());
    Change.between(previewed, source, range, wanted(preview));
    if (preview.writes() == 0) {
      prefix.checkNoDifference(previewed, source, session);
    }
    preview.printSummary(revision, sourceRevision);
    session.out().flush();
    var howToWrite = "--yes --preview-revision " + revision;
    if (preview.writes() == 0) {
      return Exit.OK;
    }
    // One transaction is refused as a whole.
    var rooms = preview.isAtomic() ? List.<TenantRoom>of() : TenantRoom.within(range, session);
    // After an earlier preview, the usage can have some of the changes already.
    if (!rooms.isEmpty() && earlierRevision == 0) {
      Change.between(
          previewed,
          source,
          range,
          wanted(
              change ->
                  leases
                      .writable(change)
                      .ifPresent(writable -> rooms.forEach(room -> room.add(writable)))));
      rooms.forEach(TenantRoom::check);
    }
    if (dryRun) {
      if (!session.json()) {
        session.println("To write this, replace --dry-run with " + howToWrite);
      }
      return Exit.OK;
    }
    checkPermission();
    confirm(preview, howToWrite);
    try (var deletions = new LaterDeletions(session, range, revision)) {
      var writer =
          new RestoreWriter(
              session, leases, deletions, maxOperations, preview, revision, sourceRevision != 0);
      write(previewed, source, writer, !rooms.isEmpty());
      writer.report();
    }
    return Exit.OK;
  }

  /** Returns the revision of the cluster with which the source is compared. */
  long previewRevision() {
    if (previewRevision == 0) {
      previewRevision =
          earlierRevision == 0
              ? Revisions.current(session, range)
              : Revisions.at(new Moment.Revision(earlierRevision), session, range);
    }
    return previewRevision;
  }

  long maxListed() {
    return dryRun || session.json() ? Long.MAX_VALUE : LISTED_KEYS;
  }

  private Change.Sink wanted(Change.Sink sink) {
    return change -> {
      if (prunes || !change.deletes()) {
        sink.accept(change);
      }
    };
  }

  private void confirm(RestorePreview preview, String howToWrite) throws IOException {
    if (confirmed) {
      return;
    }
    if (!Terminal.isThere()) {
      throw new UsageException(
          "nothing was written, because there is no terminal to ask; add " + howToWrite);
    }
    if (!Terminal.confirms("Change " + RestorePreview.keys(preview.writes()) + "?")) {
      throw new FailedException(Exit.FAILURE, "not confirmed; nothing was written");
    }
  }

  /** Refuses a user who would get only part of the way. */
  private void checkPermission() {
    if (!new WriteRights(session).mayWrite(range)) {
      throw new FailedException(
          Exit.FAILURE,
          "permission denied: the user needs readwrite for the whole prefix; nothing was written");
    }
  }

  /**
   * @param shrinksFirst whether the changes that add data wait for all others, as a full tenant
   *     needs it
   */
  private void write(
      KeySource previewed, KeySource source, RestoreWriter writer, boolean shrinksFirst) {
    List<Predicate<Change>> passes =
        shrinksFirst ? List.of(change -> !change.grows(), Change::grows) : List.of(_ -> true);
    try {
      for (var pass : passes) {
        Change.between(
            previewed,
            source,
            range,
            wanted(
                change -> {
                  if (pass.test(change)) {
                    writer.accept(change);
                  }
                }));
        writer.flush();
      }
    } catch (FailedException e) {
      throw writer.stopped(e.exit(), String.valueOf(e.getMessage()));
    } catch (NoEndpointException e) {
      throw writer.stopped(Exit.NO_ENDPOINT, String.valueOf(e.getMessage()));
    } catch (ServerException | IOException e) {
      throw writer.stopped(Exit.FAILURE, String.valueOf(e.getMessage()));
    } finally {
      session.progress("");
    }
  }
}
