package dev.kelvin.backup.restore;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.WorkDirectory;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Marks;
import dev.kelvin.backup.repository.Point;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.cli.Bytes;
import dev.kelvin.cli.Moment;
import dev.kelvin.error.FileErrors;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.store.SnapshotReplay;
import dev.kelvin.store.snapshot.BadSnapshotFileException;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** A past state of a cluster, in a temporary store. */
@NullMarked
public final class RestoredStore implements AutoCloseable {
  private final WorkDirectory.Temporary directory;
  private final SnapshotReplay replay;

  /** The first mark that includes the goal, or else the last one so far. */
  private Mark mark;

  private RestoredStore(WorkDirectory.Temporary directory, SnapshotReplay replay, Mark mark) {
    this.directory = directory;
    this.replay = replay;
    this.mark = mark;
  }

  /**
   * Restores a moment.
   *
   * @param at empty for the newest state
   * @param faults gets the damages that were found, also if there was a way around them
   */
  public static RestoredStore of(
      Repository repository,
      Timeline timeline,
      Optional<Moment> at,
      Consumer<String> progress,
      Consumer<String> faults)
      throws IOException {
    if (timeline.snapshots().isEmpty()) {
      throw new BackupException(Reason.DAMAGED, "timeline " + timeline.id() + " has no snapshot");
    }
    var chain = new Chain(repository, timeline);
    var goal = Goal.of(timeline, at, chain);
    var store =
        openNewest(
            repository,
            timeline.snapshots().stream().filter(goal::canBeginWith).toList(),
            progress,
            faults);
    try {
      store.advance(chain, goal, progress);
      var reached = store.point();
      chain.faults().forEach(faults);
      if (isBefore(store.replay.reached(), goal.least())) {
        throw new BackupException(
            Reason.DAMAGED, "changes are damaged or missing: " + Goal.goodUpTo(reached));
      }
      return store;
    } catch (BadSnapshotFileException e) {
      store.close();
      throw new BackupException(Reason.DAMAGED, FileErrors.reason(e));
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private static RestoredStore openNewest(
      Repository repository,
      List<BackupObject> snapshots,
      Consumer<String> progress,
      Consumer<String> faults)
      throws IOException {
    for (var snapshot : snapshots.reversed()) {
      progress.accept(
          "Reading the snapshot at "
              + snapshot.extent().end()
              + ", "
              + Bytes.size(snapshot.bytes()));
      try {
        return open(repository, snapshot);
      } catch (BadSnapshotFileException e) {
        faults.accept(snapshot.name() + ": " + e.getMessage());
      } catch (BackupException e) {
        e.rethrowUnless(Reason.DAMAGED);
        faults.accept(String.valueOf(e.getMessage()));
      }
    }
    throw new BackupException(Reason.DAMAGED, "there is no intact snapshot to begin with");
  }

  private static RestoredStore open(Repository repository, BackupObject snapshot)
      throws IOException {
    var directory = repository.work().directory();
    try (var file = repository.work().file()) {
      repository.readSnapshot(snapshot, file.path());
      return new RestoredStore(
          directory, SnapshotReplay.open(file.path(), directory.path()), snapshot.extent().mark());
    } catch (IOException | RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  private void advance(Chain chain, Goal goal, Consumer<String> progress) throws IOException {
    if (!isBefore(replay.position(), goal.limit())) {
      return;
    }
    chain.read(
        replay.position(),
        page -> {
          if (isBefore(page.getAfter(), goal.limit())) {
            replay.apply(page, goal.limit());
          }
          for (var next : Marks.of(page)) {
            if (!isDated(goal)) {
              mark = Marks.later(mark, next);
            }
          }
          progress.accept(
              "Replaying: revision "
                  + replay.reached().getRevision()
                  + " of "
                  + goal.limit().getRevision());
          return isBefore(page.getThrough(), goal.limit()) || !isDated(goal);
        });
  }

  private boolean isDated(Goal goal) {
    return !isBefore(mark.getPosition(), goal.least());
  }

  public Point point() {
    return new Point(replay.reader().revision(), Instant.ofEpochMilli(mark.getTimeMillis()));
  }

  public SnapshotReplay replay() {
    return replay;
  }

  @Override
  public void close() throws IOException {
    try (directory) {
      replay.close();
    }
  }
}
