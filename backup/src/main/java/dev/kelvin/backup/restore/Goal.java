package dev.kelvin.backup.restore;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Losses;
import dev.kelvin.backup.repository.Marks;
import dev.kelvin.backup.repository.Point;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.cli.history.Moment;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.store.model.JournalPositions;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/**
 * Where a restore ends.
 *
 * @param least the restore fails if it does not get this far
 * @param limit nothing beyond it is restored
 */
@NullMarked
record Goal(JournalPosition least, JournalPosition limit) {
  static Goal at(JournalPosition position) {
    return new Goal(position, position);
  }

  /** The revision includes the leases and users that came before the next one. */
  static Goal at(long revision) {
    return new Goal(
        JournalPositions.of(revision, 0, 0), JournalPositions.of(revision, Long.MAX_VALUE, 0));
  }

  static Goal newest(Timeline timeline) {
    return at(timeline.extent().through().toBuilder().clearEvents().build());
  }

  /**
   * Returns the last position at which a restore of the newest state may begin. An object that is
   * dated later than the end can be of the true history, and the end of an abandoned one. The
   * restore must pass through it to find out.
   */
  static JournalPosition latestStart(Timeline timeline) {
    var end = timeline.extent();
    var last = timeline.windows().getLast();
    long endMillis =
        Math.max(
            end.mark().getTimeMillis(),
            timeline.markOf(timeline.snapshots().getLast()).getTimeMillis());
    var later =
        timeline.objects().stream()
            .map(BackupObject::extent)
            .filter(extent -> extent.mark().getTimeMillis() > endMillis)
            .filter(extent -> !Marks.isFuture(extent.mark().getTimeMillis()))
            .toList();
    // Earlier releases date a snapshot by the clock of any member.
    if (later.isEmpty() || timeline.digests().isEmpty()) {
      return end.through();
    }
    var start = later.getFirst().after();
    if (isBefore(later.getLast().through(), last.extent().after())) {
      throw new BackupException(
          Reason.NOT_COVERED,
          "%s is older than %s, so the cluster or a clock was set back; choose a revision with --at"
              .formatted(end.end(), later.getLast().end()));
    }
    return isBefore(start, last.extent().after()) ? last.extent().after() : start;
  }

  /** Returns the window that has a moment, as far as names tell. */
  static Timeline.Window window(Timeline timeline, Moment at) {
    var windows = timeline.windows();
    var begun = windows.stream().filter(window -> window.span().beginsBy(at)).toList();
    if (begun.isEmpty()) {
      throw new BackupException(
          Reason.NOT_COVERED,
          "--at is too early: the backup begins with " + windows.getFirst().from());
    }
    var window = begun.getLast();
    if (window.span().covers(at)
        || (at instanceof Moment.Time(Instant time) && standsFor(timeline, window, time))) {
      return window;
    }
    int next = windows.indexOf(window) + 1;
    throw notCovered(
        window, next < windows.size() ? "; it goes on at " + windows.get(next).from() : "");
  }

  /** Whether the window's last snapshot is the last one before a time, and no changes follow. */
  static boolean standsFor(Timeline timeline, Timeline.Window window, Instant time) {
    var losses = new Losses(timeline);
    return !losses.isFollowed(window)
        && losses.lostSnapshotsAfter(window).stream()
            .allMatch(lost -> lost.point().time().isAfter(time));
  }

  static BackupException notCovered(Timeline.Window window, String more) {
    return new BackupException(
        Reason.NOT_COVERED,
        "the backup does not cover --at: " + goodUpTo(window.extent().end()) + more);
  }

  static String goodUpTo(Point end) {
    return "the chain is good up to " + end + " (restore that with --at " + end.revision() + ")";
  }
}
