package dev.kelvin.watch;

import dev.kelvin.store.ChangeReader;
import dev.kelvin.store.model.Change;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;

/**
 * Passes one applied batch to the synced watches. Watches with the same range and filters share one
 * list of events, and the size of all lists together is limited.
 */
final class Dispatch {
  /** The watches with the same range and filters, and their events of the batch. */
  private static final class RangeEvents {
    private final List<Watcher> watchers;

    /** The watch that continues first. Watches can begin at a later revision. */
    private final Watcher earliest;

    /** Whether a watch wants previous values. */
    private final boolean previous;

    private final List<PendingEvent> events = new ArrayList<>();

    /** Whether these events made an oversized response for which there was no room. */
    private boolean oversized;

    RangeEvents(Set<Watcher> watchers) {
      this.watchers = List.copyOf(watchers);
      earliest = Collections.min(watchers, Watcher.BY_POSITION);
      previous = watchers.stream().anyMatch(watcher -> watcher.request.previous());
    }
  }

  private final Watches watches;

  /** By the first of their watches. */
  private final Map<Watcher, RangeEvents> ranges = new LinkedHashMap<>();

  /** Bytes that the lists take if no watch begins after a change in its range. */
  private long cost;

  Dispatch(Watches watches) {
    this.watches = watches;
  }

  /**
   * Finds the watches of changes. Called with the lock held.
   *
   * @return false if this takes too much memory or time; nothing can be delivered then
   */
  boolean match(List<Change> changes, WatchIndex<Watcher> synced) {
    for (var change : changes) {
      if (cost > watches.limits().gathered()) {
        return false;
      }
      var event = new PendingEvent(change);
      synced.visit(change, watchers -> match(event, watchers));
    }
    return true;
  }

  private void match(PendingEvent event, SortedSet<Watcher> watchers) {
    var range = ranges.computeIfAbsent(watchers.first(), _ -> new RangeEvents(watchers));
    if (range.earliest.reaches(event.change())) {
      range.events.add(event);
    }
    cost += PendingEvent.REFERENCE_BYTES;
  }

  /**
   * Builds the events, up to the limit of memory. Reads previous values from the store, so no lock
   * must be held.
   */
  void prepare(ChangeReader reader) {
    long bytes = 0;
    for (var range : ranges.values()) {
      for (var event : range.events) {
        if (!event.prepared(range.previous)) {
          if (bytes > watches.limits().gathered()) {
            return;
          }
          event.prepare(range.previous, reader::previous);
          bytes += event.bytes(range.previous);
        }
      }
    }
  }

  /**
   * Puts the events into the streams. Called with the lock held.
   *
   * @param revision last revision of the batch
   */
  void deliver(long revision) {
    for (var range : ranges.values()) {
      for (var watcher : range.watchers) {
        // A watch can begin at a later revision.
        if (!watcher.closed && watcher.next <= revision) {
          deliver(range, watcher, revision);
        }
      }
    }
  }

  private void deliver(RangeEvents range, Watcher watcher, long revision) {
    var delivery = new Delivery(watches, watcher);
    for (var event : range.events) {
      if (watcher.reaches(event.change()) && (range.oversized || !add(event, delivery))) {
        lag(range, delivery, event.revision(), event.change().sub());
        return;
      }
    }
    if (!delivery.finish(revision)) {
      lag(range, delivery, revision, 0);
    }
  }

  private static boolean add(PendingEvent event, Delivery delivery) {
    var watcher = delivery.watcher();
    // Ask a full stream first, so that no events are collected for it.
    return (delivery.size() > 0 || watcher.stream.takes(watcher))
        && event.prepared(watcher.request.previous())
        && delivery.add(event);
  }

  private void lag(RangeEvents range, Delivery delivery, long revision, int sub) {
    // The other watches of the range would collect the same events, only to be refused too.
    range.oversized |= delivery.refused() && delivery.watcher().stream.awaitsOversizedRoom();
    delivery.leaveAt(revision, sub);
    if (!delivery.watcher().closed) {
      watches.unsync(delivery.watcher());
    }
  }
}
