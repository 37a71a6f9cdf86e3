package dev.kelvin.watch;

import com.google.common.collect.Maps;
import dev.kelvin.store.ChangeReader;
import dev.kelvin.store.model.CompactedChanges;
import dev.kelvin.store.model.RevisionSkips;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Lets watches go on after a compaction if they have missed nothing. Watches of the same keys share
 * one scan of the store.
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
   * Begins to find out whether a watch at a compacted revision has missed something. Called with
   * the lock held.
   *
   * @return false if the watch must end
   */
  static boolean begin(Watcher watcher) {
    boolean withinRevision = watcher.stream.isAmid(watcher) || watcher.large != null;
    if (watcher.missed || isProbe(watcher.request, watcher.next) || withinRevision) {
      return false;
    }
    watcher.scan = newScan(watcher.request);
    return true;
  }

  /** Tools learn the compacted revision by watching any key from revision 1. */
  private static boolean isProbe(WatchRequest request, long revision) {
    return revision == 1 && request.rangeEnd().isEmpty();
  }

  private static CompactedChanges newScan(WatchRequest request) {
    var range = KeyRange.of(request.key(), request.rangeEnd());
    return CompactedChanges.of(
        new CompactedChanges.Keys(range.from(), range.end(), !request.noPut()));
  }

  /**
   * Returns whether watches like these would go on from their revisions. Returns false if it takes
   * more than one turn to tell. Any thread.
   */
  boolean wouldResume(Map<Watcher, Long> revisions) {
    var skips = RevisionSkips.of(reader.journal());
    long compact = reader.compactRevision();
    var compacted = Maps.filterValues(revisions, revision -> revision <= compact);
    int scans = compacted.size();
    if (revisions.values().stream().anyMatch(skips::contains)
        || scans > (watches.resumes() ? MAX_SCANS : 0)) {
      return false;
    }
    return compacted.entrySet().stream()
        .allMatch(
            each ->
                wouldResume(
                    each.getKey().request, each.getValue(), watches.limits().walk() / scans));
  }

  private boolean wouldResume(WatchRequest request, long revision, long maxBytes) {
    var scan = reader.compactedChanges(newScan(request), maxBytes);
    return scan.isDone() && !rulesOut(scan, request, revision);
  }

  /**
   * Returns false if one turn shows that a watch from a compacted revision must end. Any thread.
   */
  boolean mayResume(WatchRequest request) {
    return watches.resumes()
        && !rulesOut(
            reader.compactedChanges(newScan(request), watches.limits().walk()),
            request,
            request.start());
  }

  private static boolean rulesOut(CompactedChanges scan, WatchRequest request, long revision) {
    return isProbe(request, revision)
        || scan.missedFrom(revision)
        || (scan.keptRevision() == revision && !isDeliverable(request, pending(scan)));
  }

  private static List<PendingEvent> pending(CompactedChanges scan) {
    var kept = scan.kept().stream().map(PendingEvent::new).toList();
    kept.forEach(event -> event.prepare(false, _ -> null));
    return kept;
  }

  /** The previous values are gone, and one response must hold all events. */
  private static boolean isDeliverable(WatchRequest request, List<PendingEvent> events) {
    return bytes(events) <= request.partBytes()
        && !(request.previous() && events.stream().anyMatch(e -> e.change().previousMod() != 0));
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
