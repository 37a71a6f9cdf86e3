package dev.kelvin.backup.repository;

import static dev.kelvin.store.model.JournalPositions.ORDER;
import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.history.Mark;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Finds and compares the marks that date a journal. */
@NullMarked
public final class Marks {
  /** Of two at one position, the earlier comes first. */
  static final Comparator<Mark> BY_POSITION =
      Comparator.comparing(Mark::getPosition, ORDER).thenComparingLong(Mark::getTimeMillis);

  /** Clocks that differ by more are wrong. */
  public static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

  private Marks() {}

  /** Whether a time cannot have come yet, by the clock of this machine. */
  public static boolean isFuture(long timeMillis) {
    return timeMillis > System.currentTimeMillis() + MAX_CLOCK_SKEW.toMillis();
  }

  public static Mark later(Mark one, Mark other) {
    return BY_POSITION.compare(one, other) < 0 ? other : one;
  }

  /** The marks that leaders have put among the records of a page. */
  public static List<Mark> recorded(ChangesResponse page) {
    return page.getRecordsList().stream()
        .filter(JournalRecord::hasMark)
        .map(JournalRecord::getMark)
        .toList();
  }

  /** The marks of a page that are not beyond its end, in order. */
  public static List<Mark> of(ChangesResponse page) {
    var recorded = recorded(page);
    // The clock of the node that answered can be behind the leader's.
    long nowMillis =
        recorded.stream()
            .mapToLong(Mark::getTimeMillis)
            .reduce(page.getNow().getTimeMillis(), Math::max);
    return Stream.concat(
            recorded.stream(),
            Stream.of(page.getNow().toBuilder().setTimeMillis(nowMillis).build()))
        .filter(mark -> !isBefore(page.getThrough(), mark.getPosition()))
        .toList();
  }
}
