package dev.kelvin.backup.restore;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.cli.history.Moment;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.store.snapshot.BadSnapshotFileException;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Finds a snapshot from which a moment can be restored. It goes around those that are unusable. */
@NullMarked
public final class Restore {
  private final Repository repository;
  private final Timeline timeline;
  private final Optional<Moment> at;
  private final Consumer<String> progress;
  private final Consumer<String> faults;
  private final Chain chain;

  private Restore(
      Repository repository,
      Timeline timeline,
      Optional<Moment> at,
      Consumer<String> progress,
      Consumer<String> faults) {
    this.repository = repository;
    this.timeline = timeline;
    this.at = at;
    this.progress = progress;
    this.faults = faults;
    chain = new Chain(repository, timeline);
  }

  /**
   * Restores a moment.
   *
   * @param at empty for the newest state
   * @param faults gets the damages that were found, also if there was a way around them
   */
  public static RestoredStore run(
      Repository repository,
      Timeline timeline,
      Optional<Moment> at,
      Consumer<String> progress,
      Consumer<String> faults)
      throws IOException {
    boolean byTime = at.filter(Moment.Time.class::isInstance).isPresent();
    var usable = byTime ? timeline.without(timeline.misdated()) : timeline;
    if (usable.snapshots().isEmpty()) {
      throw new BackupException(
          Reason.DAMAGED,
          "timeline "
              + timeline.id()
              + " has no snapshot; if its cluster still runs, take one with kelvin backup save");
    }
    return new Restore(repository, usable, at, progress, faults).run();
  }

  /** Says where the restore from a snapshot ends; empty if the snapshot is too late. */
  private interface Aim {
    Optional<Goal> from(BackupObject snapshot, RestoredStore store) throws IOException;
  }

  private RestoredStore run() throws IOException {
    if (at.isEmpty()) {
      return run(Goal.latestStart(timeline), Goal.newest(timeline));
    }
    var window = Goal.window(timeline, at.get());
    return switch (at.get()) {
      case Moment.Revision(long revision) -> run(Goal.at(revision).limit(), Goal.at(revision));
      case Moment.Time(Instant time) ->
          run(
              timeline.snapshots(window).stream()
                  .filter(snapshot -> !snapshot.extent().end().time().isAfter(time))
                  .toList(),
              (snapshot, store) ->
                  new TimeSearch(repository, timeline, window, time)
                      .from(snapshot, store.replay().snapshotMark(), store.lineage(), chain));
    };
  }

  private RestoredStore run(JournalPosition latestStart, Goal goal) throws IOException {
    return run(
        timeline.snapshots().stream()
            .filter(snapshot -> !isBefore(latestStart, snapshot.extent().through()))
            .toList(),
        (_, _) -> Optional.of(goal));
  }

  private RestoredStore run(List<BackupObject> snapshots, Aim aim) throws IOException {
    var failures = new ArrayList<BackupException>();
    for (var snapshot : snapshots.reversed()) {
      progress.accept(
          "Fetching the snapshot of revision %d, %s"
              .formatted(snapshot.extent().end().revision(), Bytes.size(snapshot.bytes())));
      RestoredStore store;
      try {
        store = restore(snapshot, aim);
      } catch (BackupException e) {
        e.rethrowUnless(Reason.DAMAGED, Reason.WRONG_IDENTITY);
        failures.add(e);
        continue;
      }
      failures.addAll(chain.faults());
      if (store.isComplete()) {
        report(failures);
        return store;
      }
      try (store) {
        throw failure(failures, "changes are damaged or missing: " + Goal.goodUpTo(store.point()));
      }
    }
    throw failure(
        failures,
        failures.isEmpty()
            ? "there is no snapshot to begin with"
            : "no snapshot leads to this state: " + failures.getFirst().getMessage());
  }

  private void report(List<BackupException> failures) {
    failures.stream()
        .filter(failure -> failure.reason() == Reason.DAMAGED)
        .map(failure -> String.valueOf(failure.getMessage()))
        .distinct()
        .forEach(faults);
  }

  /** With another key, the restore might have succeeded. */
  private BackupException failure(List<BackupException> failures, String text) {
    report(failures);
    return failures.stream()
        .filter(failure -> failure.reason() == Reason.WRONG_IDENTITY)
        .findFirst()
        .orElseGet(() -> new BackupException(Reason.DAMAGED, text));
  }

  private RestoredStore restore(BackupObject snapshot, Aim aim) throws IOException {
    RestoredStore store = null;
    try {
      store = RestoredStore.open(repository, timeline, snapshot, progress);
      var goal =
          aim.from(snapshot, store)
              .orElseThrow(() -> snapshot.damaged("has later writes than its name says"));
      store.advance(chain, goal, faults);
      var done = store;
      store = null;
      return done;
    } catch (BadSnapshotFileException | MismatchException e) {
      throw new BackupException(
          Reason.DAMAGED, "from %s on: %s".formatted(snapshot.name(), e.getMessage()));
    } finally {
      if (store != null) {
        store.close();
      }
    }
  }
}
