package dev.kelvin.backup.repository;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.Mark;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/**
 * A stretch of a cluster's journal. That of a snapshot is empty.
 *
 * @param mark the last one that is not beyond {@code through}
 */
@NullMarked
public record Extent(JournalPosition after, JournalPosition through, Mark mark) {
  public static Extent at(Mark mark) {
    return new Extent(mark.getPosition(), mark.getPosition(), mark);
  }

  /** Whether the position is within this stretch, or at one of its ends. */
  public boolean touches(JournalPosition position) {
    return !isBefore(position, after) && !isBefore(through, position);
  }

  /** Extends this stretch to the end of another, if that is later. */
  public Extent plus(Extent next) {
    return new Extent(
        after,
        isBefore(through, next.through) ? next.through : through,
        Marks.later(mark, next.mark));
  }

  public Extent plus(ChangesResponse page) {
    var last = Marks.of(page).stream().reduce(mark, Marks::later);
    return plus(new Extent(page.getAfter(), page.getThrough(), last));
  }

  public Point end() {
    return new Point(through.getRevision(), Instant.ofEpochMilli(mark.getTimeMillis()));
  }
}
