package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.EventsResponse;
import dev.kelvin.proto.history.TimedVersion;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Past;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.RowFormat;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Slice;

/** Lists changes of a range of keys, for some milliseconds. */
@NullMarked
final class EventPage {
  /** A page ends after it has passed this much. A row counts with {@link #ROW_BYTES} more. */
  private static final int STEP_BYTES = 8 << 20;

  private static final int ROW_BYTES = 400;

  private final DatabaseSource source;
  private final LongUnaryOperator times;
  private final EventsRequest request;
  private final AuthorRows authors;
  private final @Nullable ByteString end;
  private final long firstRevision;
  private final long lastRevision;
  private final EventsResponse.Builder page = EventsResponse.newBuilder();
  private long passedBytes;
  private long pageBytes;

  EventPage(DatabaseSource source, LongUnaryOperator times, EventsRequest request) {
    this.source = source;
    this.times = times;
    this.request = request;
    authors = new AuthorRows(source);
    var rangeEnd = request.getRangeEnd();
    if (rangeEnd.isEmpty()) {
      end = request.getKey().concat(KeyPrefix.ZERO);
    } else {
      end = rangeEnd.equals(KeyPrefix.ZERO) ? null : rangeEnd;
    }
    // A large command has rows before its revision is the current one.
    lastRevision = Math.clamp(request.getThroughRevision(), 0, source.revision());
    firstRevision =
        Math.max(Math.clamp(request.getAfterRevision(), 0, lastRevision) + 1, source.compact());
  }

  EventsResponse read() {
    if (request.getByKey()) {
      readByKey();
    } else {
      readBackwards();
    }
    return page.setCompactRevision(Math.max(0, source.compact()))
        .setAuthors(Journals.hasAuthors(source.meta().journal()))
        .build();
  }

  private void readByKey() {
    var from = request.getFrom();
    var bound = end == null ? RowFormat.after(RowFormat.HISTORY) : RowFormat.historyPrefix(end);
    try (var history = new RowIterator(source, bound, false)) {
      var rows = history.iterator;
      // The rights were checked for the range, so a cursor must not lead out of it.
      rows.seek(
          isInRange(from.getKey())
              ? RowFormat.history(
                  RowFormat.historyPrefix(from.getKey()), from.getRevision(), from.getSub())
              : RowFormat.historyPrefix(request.getKey()));
      for (; rows.isValid(); rows.next()) {
        var row = rows.key();
        var key = RowFormat.historyKey(row);
        var version = RowFormat.historyVersion(row, rows.value());
        if (!pass(key, version, row.length)) {
          page.getNextBuilder().setKey(key);
          break;
        }
      }
      RowIterator.check(rows);
    }
  }

  private void readBackwards() {
    var from = request.getFrom();
    try (var bound = new Slice(RowFormat.event(firstRevision, 0));
        var options =
            new ReadOptions(source.options()).setIterateLowerBound(bound).setFillCache(false);
        var rows = source.db().newIterator(source.eventFamily(), options)) {
      rows.seekForPrev(
          request.hasFrom() && from.getRevision() >= 0 && from.getRevision() <= lastRevision
              ? RowFormat.event(from.getRevision(), from.getSub())
              : RowFormat.event(lastRevision, -1));
      for (; rows.isValid(); rows.prev()) {
        var row = rows.value();
        var event = RowFormat.event(rows.key(), row);
        if (!pass(event.key(), event.version(), row.length)) {
          break;
        }
      }
      RowIterator.check(rows);
    }
  }

  /** Adds a version if it is asked for. Returns false if the next page has to begin with it. */
  private boolean pass(ByteString key, Version version, int rowBytes) {
    long revision = version.mod();
    if (passedBytes >= STEP_BYTES || pageBytes >= Past.PAGE_BYTES) {
      page.getNextBuilder().setRevision(revision).setSub(version.sub());
      return false;
    }
    passedBytes += ROW_BYTES + rowBytes;
    if (revision >= firstRevision && revision <= lastRevision && isInRange(key)) {
      var author = authors.of(revision);
      var user = request.getUser();
      if (user.isEmpty() || author.filter(found -> found.getUser().equals(user)).isPresent()) {
        // The key is a view of a row that has the value, too.
        var kv = version.with(ByteString.EMPTY).toKeyValue(ByteString.copyFrom(key.toByteArray()));
        var event = TimedVersion.newBuilder().setKv(kv);
        author.ifPresent(event::setAuthor);
        add(event.setTimeMillis(request.getByKey() ? 0 : times.applyAsLong(revision)).build());
      }
    }
    return true;
  }

  private boolean isInRange(ByteString key) {
    var order = ByteString.unsignedLexicographicalComparator();
    return order.compare(key, request.getKey()) >= 0
        && (end == null || order.compare(key, end) < 0);
  }

  private void add(TimedVersion event) {
    page.addEvents(event);
    pageBytes += JournalRows.RECORD_HEAP_BYTES + event.getSerializedSize();
  }
}
