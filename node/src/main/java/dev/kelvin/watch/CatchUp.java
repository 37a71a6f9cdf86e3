package dev.kelvin.watch;

import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.ChangeReader;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.ChangesRead;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Function;

/**
 * Reads the changes in the store once for a group of lagging watches. The scan begins at the
 * position of the first watch. It reads a limited amount, but ends within a revision only if the
 * first watch had its turn. The other watches advance with it as far as they can.
 */
final class CatchUp {
  private final Watches watches;
  private final ChangeReader reader;
  private final Delivery first;
  private final List<Delivery> deliveries = new ArrayList<>();

  /** Watches whose position the scan has not reached. They cost nothing until it does. */
  private final PriorityQueue<Delivery> ahead =
      new PriorityQueue<>(Comparator.comparing(Delivery::watcher, Watcher.BY_POSITION));

  private final WatchIndex<Delivery> index = new WatchIndex<>(Delivery::watcher);
  private final List<Delivery> matched = new ArrayList<>();
  private long walked;

  /** Memory for events, and for the lists in which watches collect them. */
  private long gathered;

  /** Revision of the change that is being visited. */
  private long revision;

  /** First change that was not visited; null if the scan reached the last change. */
  private Change stop;

  CatchUp(Watches watches, ChangeReader reader, List<Watcher> group) {
    this.watches = watches;
    this.reader = reader;
    group.forEach(watcher -> deliveries.add(new Delivery(watches, watcher)));
    ahead.addAll(deliveries);
    first = deliveries.getFirst();
  }

  void run() {
    var from = first.watcher();
    revision = from.next;
    var read = reader.changes(from.next, from.sub, this::visit);
    for (var delivery : deliveries) {
      // Event loops wait for the lock, so it is not held for the whole group.
      synchronized (watches.lock) {
        leave(delivery, read);
      }
    }
  }

  private boolean visit(Change change, Function<Change, KeyValue> replaced) {
    boolean begins = change.revision() != revision;
    if (index.size() + ahead.size() == 0
        || watches.closed()
        || (walked >= watches.limits().walk() && (begins || first.served()))) {
      stop = change;
      return false;
    }
    revision = change.revision();
    walked += change.kv().getKey().size() + change.kv().getValue().size();
    while (!ahead.isEmpty() && ahead.peek().watcher().reaches(change)) {
      index.add(ahead.remove());
    }
    index.visit(change, matched::addAll);
    if (!matched.isEmpty()) {
      var pendingEvent = new PendingEvent(change);
      matched.forEach(delivery -> add(delivery, pendingEvent, replaced));
      matched.clear();
    }
    return true;
  }

  private void add(
      Delivery delivery, PendingEvent pendingEvent, Function<Change, KeyValue> replaced) {
    boolean previous = delivery.watcher().request.previous();
    if (!pendingEvent.prepared(previous)) {
      pendingEvent.prepare(previous, replaced);
      walked += pendingEvent.bytes(previous);
      gathered += pendingEvent.bytes(previous);
    }
    // Each watch can hold a part of a large revision, so there is also a limit for all of them. It
    // does not apply to the first watch, which must advance. A watch that leaves makes room for the
    // others.
    boolean room = delivery == first || gathered <= watches.limits().gathered();
    int before = delivery.size();
    if (!room) {
      delivery.finishBefore(revision);
    }
    if (!room || !delivery.add(pendingEvent)) {
      delivery.leaveAt(revision, pendingEvent.change().sub());
      index.remove(delivery);
    }
    gathered += (long) (delivery.size() - before) * PendingEvent.REFERENCE_BYTES;
  }

  private void leave(Delivery delivery, ChangesRead read) {
    var watcher = delivery.watcher();
    if (watcher.closed) {
      return;
    }
    long kept = read.firstKept(watcher.next);
    if (watcher.next < kept) {
      boolean skipped = watcher.next >= read.compacted();
      // A watch that ran when the cluster skipped may have begun in the lost history.
      boolean mayGoOn = skipped ? watcher.next == watcher.request.start() : watches.resumes();
      if (!mayGoOn || !Resumption.begin(watcher, skipped ? watcher.next : 0)) {
        watcher.stream.compacted(watcher, read.revision(), kept);
      }
      return;
    }
    if (!delivery.left() && stop != null) {
      delivery.finishBefore(stop.revision());
      delivery.leaveAt(stop.revision(), stop.sub());
    } else if (!delivery.left()) {
      delivery.finish(read.through());
      delivery.leaveAt(read.through() + 1, 0);
    }
    if (watcher.large != null && watcher.large.isTooLarge()) {
      watcher.stream.withdraw(watcher, LargeRevision.TOO_LARGE);
    }
    if (!watcher.closed) {
      watches.forward(watcher, delivery == first);
    }
  }
}
