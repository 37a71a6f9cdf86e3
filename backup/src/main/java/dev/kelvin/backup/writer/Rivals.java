package dev.kelvin.backup.writer;

import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.restore.TimelineChoice;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Finds a second primary: a related timeline that goes on beside the writer's own. Not thread-safe.
 */
@NullMarked
final class Rivals {
  /** The backup of an idle primary notes the time once a minute. */
  static final Duration SILENCE = Duration.ofSeconds(150);

  /** A replaced primary stores its last changes once, so only a lasting sign counts. */
  private final Map<String, Instant> firstSeen = new HashMap<>();

  /** Returns the complaint about a second primary. */
  Optional<Condition> look(Repository repository, List<Timeline> all, Timeline own, Instant now)
      throws IOException {
    var alive =
        all.stream().filter(other -> !other.id().equals(own.id()) && isAlive(other, now)).toList();
    var ids = new TreeSet<String>();
    if (!alive.isEmpty() && isAlive(own, now)) {
      var choice = new TimelineChoice(repository, all);
      alive.stream()
          .filter(other -> choice.areRelated(own, other))
          .map(Timeline::id)
          .forEach(ids::add);
    }
    firstSeen.keySet().retainAll(ids);
    ids.forEach(id -> firstSeen.putIfAbsent(id, now));
    return ids.stream()
        .filter(id -> firstSeen.getOrDefault(id, now).plus(SILENCE).isBefore(now))
        .findFirst()
        .map(
            id ->
                new Condition(
                    Reason.TWO_PRIMARIES,
                    "the cluster with the timeline %s takes writes beside this one, and both have one origin; stop one of them, or give a copy another destination"
                        .formatted(id)));
  }

  /** Whether the next look should come soon after {@link #SILENCE}. */
  boolean areSuspected() {
    return !firstSeen.isEmpty();
  }

  private static boolean isAlive(Timeline timeline, Instant now) {
    return timeline.head().filter(head -> head.end().time().plus(SILENCE).isAfter(now)).isPresent();
  }
}
