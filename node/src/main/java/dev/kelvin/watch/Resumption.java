package dev.kelvin.watch;

import dev.kelvin.store.ChangeReader;
import dev.kelvin.store.model.CompactedChanges;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Lets watches go on if they have missed nothing, although they cannot read their revision: it is
 * compacted, skipped, or before the first of their tenant. Watches of the same keys share one scan
 * of the store.
 */
@NullMarked
final class Resumption {
  /** So many ranges share the work of one turn. */
  private static final int MAX_SCANS = 256;

  private final Watches watches;
  private final ChangeReader reader;

  Resumption(Watches watches, ChangeReader reader) {
    this.watches = watches;
    this.reader = reader;
  }

  /**
   * Begins to find out whether a watch has missed something. Called with the lock held.
   *
   * @param before as in {@link CompactedChanges.Keys}
   * @return false if the watch must end
   */
  static boolean begin(Watcher watcher, long before) {
    boolean withinRevision = watcher.stream.isAmid(watcher) || watcher.large != null;
    if (watcher.missed || isProbe(watcher.request, watcher.next) || withinRevision) {
      return false;
    }
    watcher.scan = newScan(watcher.request, before);
    return true;
  }

  /** Tools learn the compacted revision by watching any key from revision 1. */
  private static boolean isProbe(WatchRequest request, long revision) {
    return revision == 1 && request.rangeEnd().isEmpty();
  }

  private static CompactedChanges newScan(WatchRequest request, long before) {
    var range = KeyRange.of(request.key(), request.rangeEnd());
    return CompactedChanges.of(
        new CompactedChanges.Keys(range.from(), range.end(), !request.noPut(), before));
  }

  /**
   * Returns false if one turn shows that a watch must end, whose revision it cannot read. Any
   * thread.
   *
   * @param firstRevision as in {@link Watcher}
   */
  boolean mayResume(WatchRequest request, long firstRevision) {
    long start = request.start(firstRevision);
    if (isProbe(request, start) || (start < reader.compactRevision() && !watches.resumes())) {
      return false;
    }
    var scan =
        reader.compactedChanges(
            newScan(request, Math.max(start, firstRevision)), watches.limits().walk());
    return !hasMissed(scan, start, firstRevision)
        && (scan.keptRevision() != start || isDeliverable(request, pending(scan)));
  }

  /** A tenant learns nothing about the time before it but the keys that it has found there. */
  private static boolean hasMissed(CompactedChanges scan, long revision, long firstRevision) {
    return scan.missedFrom(revision) || (revision < firstRevision && !scan.mayBeginAtKey(revision));
  }

  private static List<PendingEvent> pending(CompactedChanges scan) {
    var kept = scan.kept().stream().map(PendingEvent::new).toList();
    kept.forEach(event -> event.prepare(false, _ -> null));
    return kept;
  }

  /**
   * One response must hold all events. The previous values are gone: the client of a single key
   * does without, because it may have no later revision to begin at.
   */
  private static boolean isDeliverable(WatchRequest request, List<PendingEvent> events) {
    return bytes(events) <= request.partBytes()
        && !(request.previous()
            && !request.rangeEnd().isEmpty()
            && events.stream().anyMatch(e -> e.change().previousMod() != 0));
  }

  private static long bytes(List<PendingEvent> events) {
    return events.stream().mapToLong(event -> event.bytes(false)).sum();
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
      var kept = pending(scan);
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
    watcher.missed = hasMissed(scan, watcher.next, watcher.firstRevision);
    watcher.scan = scan.isDone() || watcher.missed ? null : scan;
    if (scan.isDone()
        && !watcher.missed
        && (scan.keptRevision() < watcher.next || deliver(watcher, kept))) {
      watcher.goOn(scan.skips().endOf(scan.before()), 0);
    }
    if (!watcher.closed && watcher.scan == null) {
      watcher.stream.hideEarlyRevisions(watcher);
    }
    if (!watcher.closed) {
      watches.forward(watcher, true);
    }
  }

  /** Sends the events of the revision at which a watch resumes. Returns whether it has them. */
  private boolean deliver(Watcher watcher, List<PendingEvent> kept) {
    var request = watcher.request;
    var due = kept.stream().filter(e -> !(request.noDelete() && e.change().deletion())).toList();
    watcher.missed = !isDeliverable(request, due);
    if (watcher.missed || due.isEmpty()) {
      return !watcher.missed;
    }
    var events = due.stream().map(event -> event.event(false)).toList();
    boolean taken = watcher.stream.offer(watcher, watcher.next, events, bytes(due), false);
    watches.count(taken ? events.size() : 0);
    return taken;
  }
}
