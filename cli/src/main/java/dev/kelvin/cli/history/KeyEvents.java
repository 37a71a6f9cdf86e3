package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.EventsResponse;
import dev.kelvin.proto.history.TimedVersion;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the changes between two revisions in the order of their keys, a page at a time. */
@NullMarked
final class KeyEvents {
  private final HistorySource source;
  private final EventsRequest.Builder request;
  private final ArrayDeque<TimedVersion> page = new ArrayDeque<>();
  private boolean more;
  private boolean authors;

  KeyEvents(HistorySource source, Keys.Range range, long afterRevision, long throughRevision) {
    this.source = source;
    request =
        EventsRequest.newBuilder()
            .setKey(range.key())
            .setRangeEnd(range.end())
            .setAfterRevision(afterRevision)
            .setThroughRevision(throughRevision)
            .setByKey(true);
    read();
  }

  private void read() {
    var response = source.events(request.build()).orElse(EventsResponse.getDefaultInstance());
    authors = response.getAuthors();
    page.addAll(response.getEventsList());
    request.setFrom(response.getNext());
    more = response.hasNext();
  }

  boolean hasAuthors() {
    return authors;
  }

  /** Returns the next key that has changes, or null. */
  @Nullable ByteString nextKey() {
    while (page.isEmpty() && more) {
      read();
    }
    return page.isEmpty() ? null : page.getFirst().getKv().getKey();
  }

  /** Passes on the changes of a key, the oldest first. It skips those of the keys before it. */
  void take(ByteString key, Consumer<TimedVersion> changes) {
    var order = ByteString.unsignedLexicographicalComparator();
    for (var next = nextKey(); next != null && order.compare(next, key) <= 0; next = nextKey()) {
      var change = page.removeFirst();
      if (next.equals(key)) {
        changes.accept(change);
      }
    }
  }
}
