package dev.kelvin.backup.repository;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.repository.BackupObject.Kind;
import dev.kelvin.backup.repository.DigestObject.Occasion;
import dev.kelvin.proto.history.JournalPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What the names in a timeline tell about objects that are not there. */
@NullMarked
public final class Losses {
  private final Timeline timeline;
  private final List<Timeline.Window> windows;
  private final Optional<Extent> head;

  public Losses(Timeline timeline) {
    this.timeline = timeline;
    windows = timeline.windows();
    head = timeline.head();
  }

  private boolean isInWindow(JournalPosition position) {
    return windows.stream().anyMatch(window -> window.extent().touches(position));
  }

  /**
   * The digests of snapshots that are gone, and whose states no changes reach. Those before the
   * first window do not count, because earlier releases prune no digests.
   */
  public List<DigestObject> lostSnapshots() {
    return timeline.digests().stream()
        .filter(digest -> digest.occasion() != Occasion.TEST)
        .filter(digest -> !isInWindow(digest.mark().getPosition()))
        .filter(digest -> !windows.isEmpty() && follows(windows.getFirst(), digest))
        .toList();
  }

  private static boolean follows(Timeline.Window window, DigestObject digest) {
    return isBefore(window.extent().through(), digest.mark().getPosition());
  }

  private Optional<Timeline.Window> next(Timeline.Window window) {
    return windows.stream().skip(windows.indexOf(window) + 1L).findFirst();
  }

  /** The snapshots that are lost between a window and the next. */
  public List<DigestObject> lostSnapshotsAfter(Timeline.Window window) {
    return lostSnapshots().stream()
        .filter(lost -> follows(window, lost))
        .filter(lost -> next(window).filter(next -> follows(next, lost)).isEmpty())
        .toList();
  }

  /**
   * Whether a writer was to copy the changes after a window. Otherwise its last snapshot stands for
   * the time until the next one.
   */
  public boolean isFollowed(Timeline.Window window) {
    var end = window.extent().through();
    return head.filter(changes -> changes.touches(end)).isPresent()
        || occasions(window).anyMatch(occasion -> occasion != Occasion.SINGLE)
        || (endsBeforeChanges(window) && (!isInWindow(head.get().after()) || beginsLate()))
        || next(window).filter(next -> beginsWith(Occasion.LATER, next)).isPresent();
  }

  private boolean endsBeforeChanges(Timeline.Window window) {
    return head.isPresent() && isBefore(window.extent().through(), head.get().through());
  }

  private Stream<Occasion> occasions(Timeline.Window window) {
    return timeline.snapshots(window).stream()
        .flatMap(snapshot -> timeline.digestOf(snapshot).stream())
        .map(DigestObject::occasion);
  }

  private boolean beginsWith(Occasion occasion, Timeline.Window window) {
    return occasions(window).limit(1).anyMatch(occasion::equals);
  }

  /** Whether the first changes that are there continue others, which followed a snapshot. */
  private boolean beginsLate() {
    var first = timeline.followed().findFirst();
    return first.isPresent()
        && windows.stream()
            .skip(1)
            .filter(window -> window.extent().touches(first.get().after()))
            .anyMatch(window -> beginsWith(Occasion.LATER, window));
  }

  List<Span> gaps() {
    var gaps = new ArrayList<Span>();
    for (var window : windows) {
      var lost = lostSnapshotsAfter(window);
      if (!lost.isEmpty() || (endsBeforeChanges(window) && isFollowed(window))) {
        var end =
            next(window)
                .map(Timeline.Window::from)
                .orElseGet(
                    () ->
                        endsBeforeChanges(window)
                            ? timeline.extent().end()
                            : lost.getLast().point());
        gaps.add(new Span(window.extent().end(), end));
      }
    }
    return gaps;
  }

  /** Describes the objects that must have been there once. */
  public List<String> missing() {
    var missing = new ArrayList<String>();
    timeline
        .followed()
        .findFirst()
        .filter(
            first ->
                beginsLate()
                    || timeline.snapshots().stream()
                        .noneMatch(snapshot -> first.touches(snapshot.extent().after())))
        .ifPresent(
            first ->
                missing.add(
                    "the snapshot or the changes before revision %d are missing"
                        .formatted(first.after().getRevision() + 1)));
    var unbroken = Timeline.join(timeline.followed());
    for (int i = 1; i < unbroken.size(); i++) {
      missing.add(
          "the changes between the revisions %d and %d are missing"
              .formatted(
                  unbroken.get(i - 1).through().getRevision(),
                  unbroken.get(i).after().getRevision() + 1));
    }
    Stream.concat(
            timeline.objects().stream()
                .filter(object -> object.kind() == Kind.GAP)
                .map(BackupObject::extent)
                .filter(gap -> !isInWindow(gap.through()))
                .map(Extent::end),
            lostSnapshots().stream().map(DigestObject::point))
        .distinct()
        .forEach(point -> missing.add("the snapshot at " + point + " is missing"));
    return missing.stream().map(text -> "timeline " + timeline.id() + ": " + text).toList();
  }
}
