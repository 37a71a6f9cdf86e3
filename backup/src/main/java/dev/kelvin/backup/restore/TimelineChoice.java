package dev.kelvin.backup.restore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.cli.Moment;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Finds the timeline for a restore. It does not guess between clusters. */
@NullMarked
public final class TimelineChoice {
  private TimelineChoice() {}

  /**
   * Returns the only timeline that fits.
   *
   * @param timelines at least one, in the order of their ends
   * @param at empty for the newest state
   */
  public static Timeline choose(List<Timeline> timelines, Optional<Moment> at) {
    var candidates = at.isPresent() ? covering(timelines, at.get()) : besideLast(timelines);
    if (candidates.size() > 1) {
      throw new BackupException(
          Reason.AMBIGUOUS_TIMELINE,
          "several clusters have such a backup; choose one with --timeline: "
              + candidates.stream()
                  .map(timeline -> timeline.id() + " (" + timeline.span() + ")")
                  .collect(Collectors.joining(", ")));
    }
    return candidates.getFirst();
  }

  /** If none covers the moment, returns the nearest. */
  private static List<Timeline> covering(List<Timeline> timelines, Moment at) {
    var begun = timelines.stream().filter(timeline -> timeline.span().beginsBy(at)).toList();
    if (begun.isEmpty()) {
      return List.of(timelines.getFirst());
    }
    var covering = begun.stream().filter(timeline -> timeline.span().covers(at)).toList();
    return covering.isEmpty() ? besideLast(begun) : covering;
  }

  /**
   * The last timeline, and those that it does not continue: they end later than it begins, or at a
   * higher revision. So a cluster that was founded empty does not hide the lost one.
   */
  private static List<Timeline> besideLast(List<Timeline> timelines) {
    var last = timelines.getLast();
    var begin = last.span().from();
    return timelines.stream()
        .filter(
            timeline ->
                timeline.id().equals(last.id())
                    || timeline.span().to().time().isAfter(begin.time())
                    || timeline.span().to().revision() > begin.revision())
        .toList();
  }
}
