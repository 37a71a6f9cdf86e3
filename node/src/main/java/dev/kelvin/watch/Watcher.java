package dev.kelvin.watch;

import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.CompactedChanges;
import java.util.Comparator;

/** One watch of a stream. Guarded by the lock of {@link Watches}. */
final class Watcher {
  /**
   * Watches of one stream get an event one after the other. Their responses are then sent together,
   * and the threads that add and send them do not contend for each of them.
   */
  static final Comparator<Watcher> BY_STREAM =
      Comparator.<Watcher>comparingLong(watcher -> watcher.stream.number)
          .thenComparingLong(watcher -> watcher.id);

  static final Comparator<Watcher> BY_POSITION =
      Comparator.<Watcher>comparingLong(watcher -> watcher.next)
          .thenComparingInt(watcher -> watcher.sub);

  final WatchStream stream;
  final WatchRequest request;
  final long id;
  final KeyRange range;

  /**
   * First revision whose events the watch still needs. This is not updated while the watch is
   * synced.
   */
  long next;

  /** Order, within that revision, of the first change that the watch still needs. */
  int sub;

  /**
   * Whether the watch gets changes when they are applied. Otherwise it gets them from the store.
   */
  boolean synced;

  /** Null unless the watch is measuring or sending one. It lags meanwhile. */
  LargeRevision large;

  /** For this client, the revisions before this one count as compacted. */
  long firstRevision;

  /**
   * Null unless the watch is at a revision that it cannot read, and waits for its {@link
   * Resumption}.
   */
  CompactedChanges scan;

  /** Whether a compaction has taken events that the watch needs. */
  boolean missed;

  boolean closed;

  /** Whether the watch got events since the last {@link WatchStream#progressDue}. */
  boolean told;

  Watcher(WatchStream stream, WatchRequest request, long id, KeyRange range, long next) {
    this.stream = stream;
    this.request = request;
    this.id = id;
    this.range = range;
    this.next = next;
  }

  /** Returns whether a position is at or after the one where the watch continues. */
  boolean reaches(long revision, int order) {
    return revision > next || (revision == next && order >= sub);
  }

  /** Returns whether a lagging watch can advance in the turn of this one. */
  boolean sharesTurnWith(Watcher other) {
    return scan == null ? other.scan == null && reaches(other.next, other.sub) : other.scan != null;
  }

  /**
   * Continues at a position, unless the watch is already further. A watch that has just measured a
   * {@link LargeRevision} goes back to its beginning.
   */
  void goOn(long revision, int order) {
    if (reaches(revision, order)) {
      next = revision;
      sub = order;
    }
    if (large == null || next <= large.revision) {
      return;
    }
    if (large.isMeasured()) {
      large = null;
    } else {
      large.endMeasuring();
      next = large.revision;
      sub = 0;
    }
  }

  boolean reaches(Change change) {
    return reaches(change.revision(), change.sub());
  }
}
