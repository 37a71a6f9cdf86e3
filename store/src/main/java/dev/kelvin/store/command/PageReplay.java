package dev.kelvin.store.command;

import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.store.model.JournalPositions;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Turns pages of changes into requests. The pages can overlap, and end within a revision. */
@NullMarked
public final class PageReplay {
  private final ReplayRequests requests;
  private JournalPosition position;

  public PageReplay(JournalPosition position, ReplayRequests requests) {
    this.position = position;
    this.requests = requests;
  }

  /** Where the next page must begin at the latest. This can be within a revision. */
  public JournalPosition position() {
    return position;
  }

  /**
   * Passes the records of a page on that are new, and not beyond a limit.
   *
   * @return false if records are missing before the page
   */
  public boolean apply(
      ChangesResponse page, JournalPosition limit, UnaryOperator<JournalRecord> filter) {
    var at = page.getAfter();
    if (JournalPositions.isBefore(position, at)) {
      return position.getRevision() >= limit.getRevision()
          && (at.getRevision() > limit.getRevision()
              || at.getEvents() > 0
              || position.getSequence() >= limit.getSequence());
    }
    for (var entry : page.getRecordsList()) {
      // One command has written this record and the events before it.
      boolean attached = entry.hasEndedLease() || entry.getGrant().getOwn();
      long whole = entry.getRevision() - (entry.hasEvent() ? 1 : 0);
      var next =
          entry.hasEvent()
              ? JournalPositions.of(
                  whole, at.getSequence(), whole > at.getRevision() ? 1 : at.getEvents() + 1)
              : JournalPositions.of(whole, entry.getSequence(), 0);
      boolean beyond =
          entry.getRevision() > limit.getRevision() || JournalPositions.isBefore(limit, next);
      if (whole > at.getRevision() && (beyond || !attached)) {
        advance(JournalPositions.of(whole, at.getSequence(), 0));
      }
      if (beyond) {
        return true;
      }
      at = next;
      if (JournalPositions.isBefore(position, at)) {
        if (attached) {
          requests.attach(filter.apply(entry));
        } else {
          requests.add(filter.apply(entry));
        }
        advance(at);
      }
    }
    advance(page.getThrough());
    return true;
  }

  private void advance(JournalPosition to) {
    if (JournalPositions.isBefore(position, to)) {
      position = to;
      if (to.getEvents() == 0) {
        requests.endRevision();
      }
    }
  }
}
