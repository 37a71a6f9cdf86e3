package dev.kelvin.backup.repository;

import dev.kelvin.cli.history.Moment;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** Two states of a cluster, and all between them. */
@NullMarked
public record Span(Point from, Point to) {
  /** Whether the moment is not before the first state. */
  public boolean beginsBy(Moment moment) {
    return compare(from, moment) <= 0;
  }

  public boolean covers(Moment moment) {
    return beginsBy(moment) && compare(to, moment) >= 0;
  }

  private static int compare(Point point, Moment moment) {
    return switch (moment) {
      case Moment.Revision(long revision) -> Long.compare(point.revision(), revision);
      case Moment.Time(Instant time) -> point.time().compareTo(time);
    };
  }

  @Override
  public String toString() {
    return from.equals(to) ? from.toString() : from + " to " + to;
  }
}
