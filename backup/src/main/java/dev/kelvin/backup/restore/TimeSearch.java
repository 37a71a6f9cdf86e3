package dev.kelvin.backup.restore;

import static dev.kelvin.store.model.JournalPositions.ORDER;
import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Extent;
import dev.kelvin.backup.repository.Marks;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.Lineage;
import dev.kelvin.proto.history.Mark;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the position for a time, from a snapshot on. The leaders' marks in the snapshot and among
 * the changes decide. The times in names only say where to look.
 */
@NullMarked
final class TimeSearch {
  /** How long after a snapshot of an earlier release the mark comes that dates it. */
  private static final long MARK_DELAY_MILLIS = 1_000;

  private final Repository repository;
  private final Timeline timeline;
  private final Timeline.Window window;
  private final long millis;

  /** The end of the last object that claims to be early enough. */
  private final JournalPosition horizon;

  private JournalPosition found;

  /** The revision of the last mark by the time. */
  private long datedRevision;

  /** The first mark after the time. */
  private @Nullable Mark later;

  /** A mark of a wrong clock that no mark by the time follows. */
  private @Nullable Mark doubtful;

  private long latestMillis;

  TimeSearch(Repository repository, Timeline timeline, Timeline.Window window, Instant time) {
    this.repository = repository;
    this.timeline = timeline;
    this.window = window;
    millis = time.toEpochMilli();
    found = window.extent().after();
    horizon =
        objects()
            .filter(object -> object.extent().mark().getTimeMillis() <= millis)
            .map(object -> object.extent().through())
            .max(ORDER)
            .orElse(found);
  }

  private Stream<BackupObject> objects() {
    return timeline.objects().stream()
        .filter(object -> window.extent().touches(object.extent().after()))
        .filter(object -> object.kind() != BackupObject.Kind.GAP);
  }

  /** Returns empty if the snapshot has writes after the time, whatever its name says. */
  Optional<Goal> from(BackupObject snapshot, Mark lastMark, Lineage lineage, Chain chain)
      throws IOException {
    var base = snapshot.extent().through();
    found = base;
    datedRevision = lastMark.getPosition().getRevision();
    if (lastMark.getTimeMillis() > millis && !Marks.isFuture(lastMark.getTimeMillis())) {
      return Optional.empty();
    }
    var end = chain.read(base, lineage, this::visit);
    if (doubtful != null) {
      throw wrongClock(doubtful, "lies in the future");
    }
    if (later != null) {
      boolean isFirst = timeline.snapshots(window).getFirst().equals(snapshot);
      return datedRevision >= base.getRevision()
              || (isFirst && later.getTimeMillis() <= millis + MARK_DELAY_MILLIS)
          ? Optional.of(Goal.at(found))
          : Optional.empty();
    }
    if (isBefore(end, window.extent().through())) {
      // The chain broke before a later mark, so changes before the time may be lost.
      return Optional.of(new Goal(window.extent().through(), end));
    }
    if (!Goal.standsFor(timeline, window, Instant.ofEpochMilli(millis)) && !reachesTime()) {
      throw new BackupException(
          Reason.NOT_COVERED,
          "the backup does not cover --at, whatever the names of its objects say; restore its end with --at "
              + end.getRevision());
    }
    return Optional.of(Goal.at(found));
  }

  private boolean visit(ChangesResponse page) {
    for (var mark : Marks.recorded(page)) {
      if (Marks.isFuture(mark.getTimeMillis())) {
        doubtful = later == null && doubtful == null ? mark : doubtful;
      } else if (mark.getTimeMillis() > millis) {
        later = later == null ? mark : later;
      } else if (later != null) {
        throw wrongClock(mark, "follows a later time");
      } else {
        doubtful = null;
        datedRevision = Math.max(datedRevision, mark.getPosition().getRevision());
        found = isBefore(found, mark.getPosition()) ? mark.getPosition() : found;
      }
    }
    noteTime(page);
    return later == null || isBefore(page.getThrough(), horizon);
  }

  private boolean noteTime(ChangesResponse page) {
    Marks.of(page).forEach(mark -> latestMillis = Math.max(latestMillis, mark.getTimeMillis()));
    return latestMillis < millis;
  }

  /** Whether the objects that date the end of the window do so by their content, too. */
  private boolean reachesTime() throws IOException {
    var last = window.extent().mark();
    for (var object : objects().filter(any -> any.extent().mark().equals(last)).toList()) {
      if (latestMillis >= millis || !object.hasChanges()) {
        return true;
      }
      repository.readChanges(object, last.getPosition(), this::noteTime);
    }
    return latestMillis >= millis;
  }

  private BackupException wrongClock(Mark mark, String how) {
    return new BackupException(
        Reason.NOT_COVERED,
        "a wrong clock has dated the changes near --at: %s %s; give a revision, such as %d"
            .formatted(Extent.at(mark).end(), how, found.getRevision()));
  }
}
