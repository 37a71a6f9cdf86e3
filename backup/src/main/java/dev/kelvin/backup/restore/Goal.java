package dev.kelvin.backup.restore;

import static dev.kelvin.store.model.JournalPositions.ORDER;
import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Marks;
import dev.kelvin.backup.repository.Point;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.cli.Moment;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.store.model.JournalPositions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Where a restore ends.
 *
 * @param least the restore fails if it does not get this far
 * @param limit nothing beyond it is restored
 * @param latestMillis no snapshot after this time is used: in cluster format 1, equal positions can
 *     have different leases and users
 */
@NullMarked
record Goal(JournalPosition least, JournalPosition limit, long latestMillis) {
  /** Names have the time of any node. They only say where the search for a leader's mark begins. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

  /**
   * @param at empty for the newest state
   */
  static Goal of(Timeline timeline, Optional<Moment> at, Chain chain) throws IOException {
    if (at.isEmpty()) {
      var end = timeline.extent().through().toBuilder().clearEvents().build();
      return new Goal(end, end, Long.MAX_VALUE);
    }
    var window = window(timeline, at.get());
    return switch (at.get()) {
      case Moment.Revision(long revision) ->
          new Goal(
              JournalPositions.of(revision, 0, 0),
              JournalPositions.of(revision, Long.MAX_VALUE, 0),
              Long.MAX_VALUE);
      case Moment.Time(Instant time) -> atTime(timeline, window, time.toEpochMilli(), chain);
    };
  }

  private static Timeline.Window window(Timeline timeline, Moment at) {
    var windows = timeline.windows();
    var begun = windows.stream().filter(window -> window.span().beginsBy(at)).toList();
    if (begun.isEmpty()) {
      throw new BackupException(
          Reason.NOT_COVERED,
          "--at is too early: the backup begins with " + windows.getFirst().from());
    }
    var window = begun.getLast();
    boolean snapshotsOnly =
        timeline.head().filter(followed -> followed.touches(window.extent().through())).isEmpty();
    if (window.span().covers(at) || (snapshotsOnly && at instanceof Moment.Time)) {
      return window;
    }
    var next =
        begun.size() < windows.size() ? "; it goes on at " + windows.get(begun.size()).from() : "";
    throw new BackupException(
        Reason.NOT_COVERED,
        "the backup does not cover --at: " + goodUpTo(window.extent().end()) + next);
  }

  static String goodUpTo(Point end) {
    return "the chain is good up to " + end + " (restore that with --at " + end.revision() + ")";
  }

  /** Finds the last mark by the time. A mark is recorded after the position that it names. */
  private static Goal atTime(Timeline timeline, Timeline.Window window, long millis, Chain chain)
      throws IOException {
    var search =
        new MarkSearch(
            millis,
            timeline.objects().stream()
                .map(object -> object.extent().mark())
                .filter(mark -> mark.getTimeMillis() <= millis - MAX_CLOCK_SKEW.toMillis())
                .map(Mark::getPosition)
                .filter(window.extent()::touches)
                .max(ORDER)
                .orElse(window.extent().after()));
    var end = chain.read(search.found, search::visit);
    // If the chain broke before a later mark, changes before the time may be lost.
    boolean certain = search.passed || !isBefore(end, window.extent().through());
    return certain
        ? new Goal(search.found, search.found, millis)
        : new Goal(window.extent().through(), end, millis);
  }

  private static final class MarkSearch {
    private final long millis;
    private JournalPosition found;
    private boolean passed;

    MarkSearch(long millis, JournalPosition known) {
      this.millis = millis;
      found = known;
    }

    boolean visit(ChangesResponse page) {
      for (var mark : Marks.recorded(page)) {
        passed |= mark.getTimeMillis() > millis;
        if (!passed && isBefore(found, mark.getPosition())) {
          found = mark.getPosition();
        }
      }
      return !passed;
    }
  }

  boolean canBeginWith(BackupObject snapshot) {
    return !isBefore(limit, snapshot.extent().through())
        && snapshot.extent().mark().getTimeMillis() <= latestMillis;
  }
}
