package dev.kelvin.watch;

import dev.kelvin.store.Reader;
import dev.kelvin.store.model.CompactedChanges;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Lets watches go on after a compaction if they have missed nothing. Watches of the same keys share
 * one scan of the store. Used by the thread that lets watches catch up.
 */
@NullMarked
final class Resumption {
  /** So many ranges share the work of one turn. */
  private static final int MAX_SCANS = 256;

  private final Watches watches;
  private final Reader reader;

  Resumption(Watches watches, Reader reader) {
    this.watches = watches;
    this.reader = reader;
  }

  /**
   * Begins to find out whether a watch at a compacted revision has missed something. Called with
   * the lock held.
   *
   * @return false if the watch must end
   */
  static boolean begin(Watcher watcher) {
    var range = watcher.range;
    // Tools learn the compacted revision by watching any key from revision 1.
    boolean probe = watcher.next == 1 && range.single();
    boolean withinRevision = watcher.stream.isAmid(watcher) || watcher.large != null;
    if (watcher.missed || probe || withinRevision) {
      return false;
    }
    watcher.scan =
        CompactedChanges.of(
            new CompactedChanges.Keys(range.from(), range.end(), !watcher.request.noPut()));
    return true;
  }

  /** Takes a step for some of these watches, which have begun. Returns those. */
  List<Watcher> run(List<Watcher> begun) {
    var groups =
        begun.stream()
            .collect(
                Collectors.groupingBy(
                    watcher -> watcher.scan.keys(), LinkedHashMap::new, Collectors.toList()))
            .values()
            .stream()
            .limit(MAX_SCANS)
            .toList();
    long maxBytes = Math.ceilDiv(watches.limits().walk(), groups.size());
    for (var group : groups) {
      // A watch that comes later joins the scan of the others.
      var furthest =
          Collections.max(group, Comparator.comparingLong(watcher -> watcher.scan.before()));
      var scan = reader.compactedChanges(furthest.scan, maxBytes);
      var kept = scan.kept().stream().map(PendingEvent::new).toList();
      kept.forEach(event -> event.prepare(false, _ -> null));
      for (var watcher : group) {
        synchronized (watches.lock) {
          if (!watcher.closed) {
            decide(watcher, scan, kept);
          }
        }
      }
    }
    return groups.stream().flatMap(List::stream).toList();
  }

  private void decide(Watcher watcher, CompactedChanges scan, List<PendingEvent> kept) {
    watcher.missed = scan.missedFrom(watcher.next);
    watcher.scan = scan.isDone() || watcher.missed ? null : scan;
    if (scan.isDone()
        && !watcher.missed
        && (scan.keptRevision() < watcher.next || deliver(watcher, kept))) {
      watcher.goOn(scan.skips().endOf(scan.before()), 0);
    }
    if (!watcher.closed) {
      watches.forward(watcher, true);
    }
  }

  /** Sends the events of the revision at which a watch resumes. Returns whether it has them. */
  private boolean deliver(Watcher watcher, List<PendingEvent> kept) {
    var request = watcher.request;
    var due = kept.stream().filter(e -> !(request.noDelete() && e.change().deletion())).toList();
    long bytes = due.stream().mapToLong(event -> event.bytes(false)).sum();
    watcher.missed =
        bytes > request.partBytes()
            || (request.previous() && due.stream().anyMatch(e -> e.change().previousMod() != 0));
    if (watcher.missed || due.isEmpty()) {
      return !watcher.missed;
    }
    var events = due.stream().map(event -> event.event(false)).toList();
    boolean taken = watcher.stream.offer(watcher, watcher.next, events, bytes, false);
    watches.count(taken ? events.size() : 0);
    return taken;
  }
}
