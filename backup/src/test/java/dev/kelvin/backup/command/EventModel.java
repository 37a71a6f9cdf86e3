package dev.kelvin.backup.command;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** All events of a cluster, from what its clients have written. Thread-safe. */
@NullMarked
final class EventModel {
  /** A value is known by its size and its hash code. A deletion has the size -1. */
  record Event(long revision, String key, int valueBytes, int valueHash) {
    static final Comparator<Event> ORDER =
        Comparator.comparingLong(Event::revision).thenComparing(Event::key);

    static Event of(KeyValue kv) {
      var key = kv.getKey().toStringUtf8();
      return kv.getVersion() == 0
          ? new Event(kv.getModRevision(), key, -1, 0)
          : new Event(kv.getModRevision(), key, kv.getValue().size(), kv.getValue().hashCode());
    }

    boolean isDeletion() {
      return valueBytes < 0;
    }
  }

  /** Keys as etcd's API names them: one, if the end is empty. */
  record Keys(String from, String end) {
    static Keys in(String folder) {
      return new Keys(folder + "/", folder + "0");
    }

    boolean contains(String key) {
      return end.isEmpty() ? key.equals(from) : key.compareTo(from) >= 0 && key.compareTo(end) < 0;
    }
  }

  private final List<Event> events = new ArrayList<>();
  private final NavigableMap<String, Event> live = new TreeMap<>();
  private final RangeSet<Long> skipped = TreeRangeSet.create();

  /** The changes of each key must come in their order. */
  synchronized void add(Event event) {
    events.add(event);
    live.compute(event.key(), (_, _) -> event.isDeletion() ? null : event);
  }

  synchronized void add(long revision, List<RequestOp> ops) {
    for (var op : ops) {
      if (op.hasRequestPut()) {
        var value = op.getRequestPut().getValue();
        var key = op.getRequestPut().getKey().toStringUtf8();
        add(new Event(revision, key, value.size(), value.hashCode()));
      } else {
        var range = op.getRequestDeleteRange();
        live(new Keys(range.getKey().toStringUtf8(), range.getRangeEnd().toStringUtf8()))
            .forEach(gone -> add(new Event(revision, gone.key(), -1, 0)));
      }
    }
  }

  synchronized List<Event> live(Keys keys) {
    return live.tailMap(keys.from()).values().stream()
        .takeWhile(event -> keys.contains(event.key()))
        .toList();
  }

  /** Both revisions are inclusive. */
  synchronized List<Event> between(Keys keys, long first, long last) {
    return events.stream()
        .filter(event -> event.revision() >= first && event.revision() <= last)
        .filter(event -> keys.contains(event.key()))
        .sorted(Event.ORDER)
        .toList();
  }

  /** The bytes of the values that a store has now, if it is compacted at a revision. */
  synchronized long storedBytes(long compaction) {
    var kept = new TreeMap<String, Long>();
    long laterBytes = 0;
    for (var event : events) {
      if (event.revision() <= compaction) {
        kept.put(event.key(), Math.max(0L, event.valueBytes()));
      } else {
        laterBytes += Math.max(0, event.valueBytes());
      }
    }
    return laterBytes + kept.values().stream().mapToLong(Long::longValue).sum();
  }

  /** The cluster has lost what came after one revision, and goes on at another. */
  synchronized void goBack(long last, long next) {
    var kept = events.stream().filter(event -> event.revision() <= last).toList();
    events.clear();
    live.clear();
    kept.forEach(this::add);
    skipped.add(Range.open(last, next));
  }

  /** Returns the revision that some changes have followed up to another one. */
  synchronized long before(long revision, int changes) {
    long found = revision;
    for (int i = 0; i < changes; i++) {
      var skip = skipped.rangeContaining(--found);
      found = skip == null ? found : skip.lowerEndpoint() - 1;
    }
    return found;
  }

  synchronized boolean isSkipped(long revision) {
    return skipped.contains(revision);
  }

  /** Whether a watch from this revision can only be that of a client that knows a lost history. */
  synchronized boolean isLost(Keys keys, long revision) {
    return isSkipped(revision)
        && between(keys, revision - 1, revision - 1).stream().allMatch(Event::isDeletion);
  }
}
