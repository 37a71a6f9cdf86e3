package dev.kelvin.backup.restore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Descent;
import dev.kelvin.backup.repository.Failovers;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.cli.history.Moment;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Knows which timelines of a target belong together. It does not guess between clusters. */
@NullMarked
public final class TimelineChoice {
  private final List<Timeline> timelines;
  private final Map<String, Descent> descents = new HashMap<>();

  /** Those that a failover of 0.5.0 has left for another one in the target. */
  private final Set<String> left = new HashSet<>();

  /** Takes the timelines in the order of their ends. */
  public TimelineChoice(Repository repository, List<Timeline> timelines) throws IOException {
    this.timelines = timelines;
    for (var timeline : timelines) {
      Descent.read(repository, timeline.id())
          .ifPresent(descent -> descents.put(timeline.id(), descent));
    }
    for (var parent : timelines) {
      if (timelines.stream().anyMatch(child -> descends(child, parent))) {
        new Failovers(repository)
            .from(Timeline.numberOf(parent.id()))
            .map(failover -> Timeline.idOf(failover.getSuccessorId()))
            .filter(descents::containsKey)
            .ifPresent(_ -> left.add(parent.id()));
      }
    }
  }

  /**
   * Returns the only timeline that fits. There must be a timeline.
   *
   * @param at empty for the newest state
   */
  public Timeline choose(Optional<Moment> at) {
    var candidates = at.isPresent() ? covering(at.get()) : besideLast(timelines);
    if (candidates.size() > 1) {
      throw new BackupException(
          Reason.AMBIGUOUS_TIMELINE,
          "several clusters have such a backup; choose one with --timeline: "
              + describe(candidates));
    }
    return candidates.getFirst();
  }

  public static String describe(List<Timeline> timelines) {
    return timelines.stream()
        .map(timeline -> timeline.id() + " (" + timeline.span() + ")")
        .collect(Collectors.joining(", "));
  }

  /** If none covers the moment, returns the nearest. */
  private List<Timeline> covering(Moment at) {
    var begun = timelines.stream().filter(timeline -> timeline.span().beginsBy(at)).toList();
    if (begun.isEmpty()) {
      return List.of(timelines.getFirst());
    }
    var covering = begun.stream().filter(timeline -> timeline.span().covers(at)).toList();
    if (covering.isEmpty()) {
      return besideLast(begun);
    }
    return begun.stream()
        .filter(other -> covering.contains(other) || areStrangers(covering.getLast(), other))
        .toList();
  }

  /** Whether two timelines have one origin. */
  public boolean areRelated(Timeline one, Timeline other) {
    return timelines.stream()
        .anyMatch(origin -> stemsFrom(one, origin) && stemsFrom(other, origin));
  }

  private boolean stemsFrom(Timeline timeline, Timeline origin) {
    return timeline.id().equals(origin.id()) || descends(timeline, origin);
  }

  private boolean areStrangers(Timeline one, Timeline other) {
    return (descents.containsKey(one.id()) || descents.containsKey(other.id()))
        && !descends(one, other)
        && !descends(other, one);
  }

  /** The last timeline, and those that it does not continue. */
  private List<Timeline> besideLast(List<Timeline> all) {
    // An old primary can store changes after its successor has begun.
    var current = all.stream().filter(timeline -> !left.contains(timeline.id())).toList();
    var some = current.isEmpty() ? all : current;
    var last = some.getLast();
    return some.stream()
        .filter(
            other ->
                other.id().equals(last.id()) || !descends(last, other) || !succeeds(last, other))
        .toList();
  }

  /** Whether one timeline begins no earlier and no lower than another ends. */
  private static boolean succeeds(Timeline timeline, Timeline other) {
    var begin = timeline.span().from();
    var end = other.span().to();
    return !end.time().isAfter(begin.time()) && end.revision() <= begin.revision();
  }

  /** Among the timelines that earlier releases began, only times and revisions tell it. */
  public boolean descends(Timeline timeline, Timeline other) {
    var descent = descents.get(timeline.id());
    if (descent == null) {
      return !descents.containsKey(other.id()) && succeeds(timeline, other);
    }
    return descent.ancestors().contains(other.id())
        || timelines.stream()
            .filter(
                any -> descent.ancestors().contains(any.id()) && !descents.containsKey(any.id()))
            .anyMatch(ancestor -> descends(ancestor, other));
  }

  /** Whether the cluster of a timeline is known to have been founded with data. */
  public boolean isRestored(String id) {
    var descent = descents.get(id);
    return descent != null && descent.restored();
  }

  /** The timelines of the clusters that were restored from a revision of one. */
  public List<Timeline> restoredFrom(Timeline timeline, long revision) {
    return timelines.stream()
        .filter(child -> descends(child, timeline))
        .filter(
            child ->
                Optional.ofNullable(descents.get(child.id()))
                    .filter(descent -> descent.restoredRevision() == revision)
                    .isPresent())
        .toList();
  }

  /** The other timelines from which one does not descend. */
  public List<Timeline> unrelatedTo(String id) {
    var own = timelines.stream().filter(timeline -> timeline.id().equals(id)).findFirst();
    return timelines.stream()
        .filter(other -> !other.id().equals(id))
        .filter(other -> own.filter(timeline -> descends(timeline, other)).isEmpty())
        .toList();
  }
}
