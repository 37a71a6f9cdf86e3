package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.Author;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.store.model.KeyHistories;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.GarbageCollector;
import dev.kelvin.store.rocks.RowFormat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the rows of the history key by key. Among the many versions of a key, it seeks. */
@NullMarked
final class KeyHistoryRows implements KeyHistories {
  /** Reading so many rows takes about as long as a few seeks. */
  private static final int FEW_VERSIONS = 8;

  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final DatabaseSource source;
  private final AuthorRows authors;
  private final RowIterator rows;
  private final RowIterator lookups;

  /** The last question to {@link #first}, and its answer, after which {@link #rows} stands. */
  private @Nullable ByteString asked;

  private @Nullable Key found;

  KeyHistoryRows(DatabaseSource source, ByteString rangeEnd) {
    this.source = source;
    authors = new AuthorRows(source);
    var end =
        rangeEnd.equals(KeyPrefix.ZERO)
            ? RowFormat.after(RowFormat.HISTORY)
            : RowFormat.historyPrefix(rangeEnd);
    rows = new RowIterator(source, end, true);
    lookups = new RowIterator(source, end, true);
  }

  @Override
  public long revision() {
    return source.revision();
  }

  @Override
  public @Nullable ApiError refusal(long revision, long pinId) {
    if (revision > source.revision()) {
      return ApiError.FUTURE_REVISION;
    }
    boolean pinned =
        source.meta().journal().getUndoPinsList().stream()
            .anyMatch(pin -> pin.getId() == pinId && pin.getRevision() <= revision);
    long first =
        pinned ? GarbageCollector.begun(source.get(GarbageCollector.ROW)) : source.compact();
    return revision < first || source.skips().contains(revision) ? ApiError.COMPACTED : null;
  }

  @Override
  public @Nullable Versions first(ByteString from) {
    boolean onwards = asked != null && ORDER.compare(asked, from) <= 0;
    if (!onwards || (found != null && ORDER.compare(found.key, from) < 0)) {
      var start = RowFormat.historyPrefix(from);
      if (!onwards || (rows.iterator.isValid() && RowFormat.isBefore(rows.rowKey(), start))) {
        rows.iterator.seek(start);
      }
      asked = from;
      found = read();
    }
    return found;
  }

  private @Nullable Key read() {
    var first = row(rows);
    if (first == null) {
      return null;
    }
    var versions = new ArrayList<Version>();
    var key = RowFormat.historyKey(first);
    for (var row = first; row != null && RowFormat.sameKey(row, first); row = row(rows)) {
      if (versions.size() == FEW_VERSIONS) {
        rows.iterator.seek(position(key, Long.MAX_VALUE));
        return new Key(key, versions, false);
      }
      versions.add(RowFormat.historyVersion(row, rows.rowValue()));
      rows.iterator.next();
    }
    return new Key(key, versions, true);
  }

  private static byte @Nullable [] row(RowIterator rows) {
    if (rows.iterator.isValid()) {
      return rows.rowKey();
    }
    RowIterator.check(rows.iterator);
    return null;
  }

  /** Returns the place after the rows that a revision has written for a key. */
  private static byte[] position(ByteString key, long revision) {
    return RowFormat.history(RowFormat.historyPrefix(key), revision, Integer.MAX_VALUE);
  }

  @Override
  public Versions of(ByteString key) {
    var next = first(key);
    return next != null && next.key().equals(key) ? next : new Key(key, List.of(), true);
  }

  private final class Key implements Versions {
    private final ByteString key;
    private final List<Version> oldest;
    private final boolean complete;

    Key(ByteString key, List<Version> oldest, boolean complete) {
      this.key = key;
      this.oldest = oldest;
      this.complete = complete;
    }

    @Override
    public ByteString key() {
      return key;
    }

    @Override
    public @Nullable Version at(long revision) {
      // A large command has rows before its revision is the current one.
      long last = Math.min(revision, source.revision());
      if (!complete && oldest.getLast().mod() <= last) {
        lookups.iterator.seekForPrev(position(key, last));
        return lookedUp();
      }
      return oldest.reversed().stream().filter(each -> each.mod() <= last).findFirst().orElse(null);
    }

    @Override
    public @Nullable Version after(long revision) {
      var next = oldest.stream().filter(each -> each.mod() > revision).findFirst().orElse(null);
      if (next == null && !complete) {
        lookups.iterator.seek(position(key, revision));
        next = lookedUp();
      }
      return next == null || next.mod() > source.revision() ? null : next;
    }

    private @Nullable Version lookedUp() {
      var row = row(lookups);
      return row != null && RowFormat.historyKey(row).equals(key)
          ? RowFormat.historyVersion(row, lookups.rowValue())
          : null;
    }
  }

  @Override
  public ByteString value(Version version) {
    return source.withValue(version).value();
  }

  @Override
  public int valueBytes(Version version) {
    return source.valueSize(version);
  }

  @Override
  public Optional<Author> author(long revision) {
    return authors.ofHeld(revision);
  }

  @Override
  public boolean isWithin(long lease, KeyRanges keys) {
    return new LeaseRows(source).areWithin(lease, keys);
  }

  @Override
  public void close() {
    rows.close();
    lookups.close();
  }
}
