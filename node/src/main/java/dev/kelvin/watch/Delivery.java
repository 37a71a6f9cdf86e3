package dev.kelvin.watch;

import dev.kelvin.proto.mvccpb.Event;
import java.util.ArrayList;

/**
 * Collects the next events of one watch until they make up a response. A response contains whole
 * revisions, or a part of one revision that is too large for it. Used by one thread at a time.
 */
final class Delivery {
  private final Watches watches;
  private final Watcher watcher;
  private final boolean previous;
  private final ArrayList<PendingEvent> due = new ArrayList<>();
  private long bytes;

  /** Number of the events in {@link #due}, from the first on, that belong to complete revisions. */
  private int whole;

  private boolean told;
  private boolean refused;
  private boolean left;

  Delivery(Watches watches, Watcher watcher) {
    this.watches = watches;
    this.watcher = watcher;
    previous = watcher.request.previous();
  }

  Watcher watcher() {
    return watcher;
  }

  /** Returns the number of events that were added and not sent. */
  int size() {
    return due.size();
  }

  /**
   * Returns whether the watch had its turn: it got a response, its stream could not take one, or it
   * measures a {@link LargeRevision}.
   */
  boolean served() {
    return told || refused;
  }

  /** Returns whether the stream has refused a response of this delivery. */
  boolean refused() {
    return refused;
  }

  /**
   * Adds the next event, which must be prepared.
   *
   * @return false if the watch can take no more events now
   */
  boolean add(PendingEvent pendingEvent) {
    if (watcher.large != null && !watcher.large.isMeasured()) {
      return measure(pendingEvent);
    }
    boolean next = !due.isEmpty() && due.getLast().revision() < pendingEvent.revision();
    if (next) {
      whole = due.size();
    }
    // The last part of a revision is sent alone, without later revisions.
    if (next
        && (bytes >= watches.answerBytes() || watcher.stream.isAmid(watcher))
        && !tell(whole, false, 0)) {
      return false;
    }
    long size = pendingEvent.bytes(previous);
    long most = watcher.request.partBytes();
    if (bytes + size > most && whole > 0 && !tell(whole, false, 0)) {
      return false;
    }
    boolean parts = watcher.stream.isAmid(watcher) || bytes + size > most;
    if (parts && !due.isEmpty() && lacksLength(pendingEvent.revision())) {
      watcher.large = new LargeRevision(pendingEvent.revision());
      told = true;
      return false;
    }
    due.add(pendingEvent);
    bytes += size;
    return !parts || tellParts();
  }

  private boolean lacksLength(long revision) {
    return watcher.request.unsplit()
        && (watcher.large == null || watcher.large.revision != revision);
  }

  private boolean measure(PendingEvent pendingEvent) {
    told = true;
    boolean within = pendingEvent.revision() == watcher.large.revision;
    if (within) {
      watcher.large.measure(pendingEvent.event(previous));
    }
    return within;
  }

  /** Sends a large revision in parts. Keeps at least one event for the last part. */
  private boolean tellParts() {
    long most = Math.min(watches.answerBytes(), watcher.request.partBytes());
    while (due.size() > 1 && bytes > most) {
      int count = 0;
      for (long part = 0; count < due.size() - 1 && part < most; count++) {
        part += due.get(count).bytes(previous);
      }
      if (!tell(count, true, 0)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Sends all collected events.
   *
   * @param revision revision up to which all events were added
   * @return false if the stream does not take them
   */
  boolean finish(long revision) {
    return due.isEmpty() || tell(due.size(), false, revision);
  }

  /**
   * Sends the collected events of complete revisions. Keeps those of a revision of which only a
   * part was added.
   *
   * @param revision revision of the first change that was not added
   */
  boolean finishBefore(long revision) {
    if (!due.isEmpty() && due.getLast().revision() < revision) {
      whole = due.size();
    }
    return whole == 0 || tell(whole, false, 0);
  }

  /** Whether {@link #leaveAt} was called. */
  boolean left() {
    return left;
  }

  /**
   * Lets the watch continue at the first collected event that was not sent, or at the given
   * position if there is none. Drops the collected events.
   */
  void leaveAt(long revision, int sub) {
    left = true;
    if (due.isEmpty()) {
      watcher.goOn(revision, sub);
    } else {
      var first = due.getFirst().change();
      watcher.goOn(first.revision(), first.sub());
      due.clear();
      bytes = 0;
    }
    // A scan keeps this object, and no longer counts its list.
    due.trimToSize();
  }

  private boolean tell(int count, boolean more, long upTo) {
    var answer = due.subList(0, count);
    var events = new ArrayList<Event>(count);
    long toldBytes = 0;
    for (var pendingEvent : answer) {
      events.add(pendingEvent.event(previous));
      toldBytes += pendingEvent.bytes(previous);
    }
    long revision = Math.max(upTo, answer.getLast().revision());
    synchronized (watches.lock) {
      if (watcher.closed || !watcher.stream.offer(watcher, revision, events, toldBytes, more)) {
        refused = true;
        return false;
      }
    }
    watches.count(count);
    answer.clear();
    bytes -= toldBytes;
    whole = Math.max(0, whole - count);
    told = true;
    return true;
  }
}
