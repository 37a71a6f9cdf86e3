package dev.kelvin.store.read;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.scan.Source;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * Iterates over the rows in the response to a range request, by etcd's rules for filters, order and
 * limit. It keeps few rows in memory, however many there are: rows that must be sorted are selected
 * in portions, and each portion takes a scan of the whole range.
 */
public final class RangeRows implements AutoCloseable {
  record Row(ByteString key, Version version) {
    /** Returns the approximate size of the row in memory. */
    private long bytes() {
      return 200 + key.size() + (version.value() == null ? 0 : version.value().size());
    }
  }

  /** Limit for the rows that are sorted at once, in bytes. */
  public static final long PORTION_BYTES = 8 << 20;

  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  private static final Comparator<ByteString> BYTES =
      ByteString.unsignedLexicographicalComparator();

  private final Source source;
  private final RangeRequest request;
  private final long revision;
  private final long limit;

  private long turn = Long.MAX_VALUE;

  /**
   * Number of rows that take part in the sort. As in etcd, the limit cuts the rows before the sort
   * if there are neither filters nor an explicit order.
   */
  private final long candidates;

  private final boolean filtered;

  /** Null for key order. */
  private final Comparator<Row> order;

  /**
   * Number of keys in the range. {@link #passed} is the number of those that pass the filters. Both
   * are complete only at the end.
   */
  private long count;

  private long passed;

  private long returned;

  /** Number of keys that were only counted. */
  private int walkedToCount;

  /** Number of keys that are counted one by one before the source is asked for the rest. */
  private int countedKeys;

  private boolean counted;

  /** Number of keys in the range up to the last returned row. */
  private long countToLast;

  private Source.Scan scan;

  /** Last key before the scan paused or returned a row; null at the beginning of a scan. */
  private ByteString reached;

  /** Number of keys that were scanned since the last pause, plus the KiB of sorted rows. */
  private long stretch;

  private boolean paused;
  private Row last;
  private final List<Row> portion = new ArrayList<>();

  /** Number of rows of the portion that were returned. */
  private int taken;

  /** The rows of the next portion, as far as the range was scanned. */
  private final TreeSet<Row> best;

  /** Size of these rows in memory. */
  private long bytes;

  /** Number of rows that passed the filters in this scan. */
  private long met;

  /** This row and all after it are left for a later portion. */
  private Row bound;

  /**
   * @param revision revision at which the range is read
   */
  RangeRows(Source source, RangeRequest request, long revision) {
    this.source = source;
    this.request = request;
    this.revision = revision;

    limit =
        request.getCountOnly() ? 0 : request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
    filtered = filtered(request);
    // One row more than the limit shows that there are more. As in etcd, it takes part in the sort.
    boolean cut = !filtered && !sorted(request) && limit < Long.MAX_VALUE;
    candidates = cut ? limit + 1 : Long.MAX_VALUE;
    order = order(request);
    best = new TreeSet<>(order);
  }

  /** Returns how many bytes of the response's rows are in memory at most. */
  static long held(RangeRequest request) {
    return order(request) == null ? 0 : PORTION_BYTES;
  }

  /**
   * Returns the next row, or null after the last one. Then {@link #count} and {@link #more} are
   * known, and this method must not be called again. Also returns null when the iteration pauses.
   *
   * @throws RangeCursor.GoneException when the source is about to be closed
   */
  Row next() {
    paused = false;
    var row = order == null || limit == 0 ? scanned() : chosen();
    if (!paused) {
      last = row;
    }
    return row;
  }

  /** Returns whether {@link #next} returned null because the iteration paused. */
  boolean paused() {
    return paused;
  }

  /** Returns the number of keys in the range, regardless of filters and limit. */
  long count() {
    return count;
  }

  /** Returns the size of the rows that are being sorted. */
  long heldBytes() {
    return bytes + portion.stream().mapToLong(Row::bytes).sum();
  }

  /** Lets the iteration pause each time that it has scanned so many keys. */
  void pauseAfter(long keys) {
    turn = keys;
  }

  /** Returns whether the range has more rows than the limit allows. */
  boolean more() {
    return !request.getCountOnly() && passed > limit;
  }

  /**
   * Called after the last row. If all rows are still in memory, {@link #next} returns them again.
   *
   * @return whether they are
   */
  boolean rewind() {
    boolean kept = !portion.isEmpty() && returned == portion.size();
    if (kept) {
      returned = 0;
      taken = 0;
    }
    return kept;
  }

  /** Releases the iterator of the database until the next row is requested. */
  void pause() {
    stretch = 0;
    if (scan != null) {
      scan.close();
      scan = null;
    }
  }

  @Override
  public void close() {
    pause();
  }

  private Row scanned() {
    if (counted) {
      return null;
    }
    resume();
    while (advance()) {
      if (!scan.exists()) {
        continue;
      }
      count++;
      if (passed > limit || request.getCountOnly()) {
        if (walkedToCount++ == 0) {
          countedKeys = source.countedKeys(revision);
        }
        if (walkedToCount == countedKeys && countRest()) {
          break;
        }
        continue;
      }
      var version = scan.version();
      if (!passes(version)) {
        continue;
      }
      if (++passed <= limit) {
        countToLast = count;
        reached = scan.key();
        return new Row(reached, version);
      }
      if (knowsCount()) {
        break;
      }
    }
    if (!paused && more() && last != null) {
      source.learn(last.key.concat(ZERO), end(), revision, count - countToLast);
    }
    return null;
  }

  /** Begins the scan, or continues it after a pause. */
  private void resume() {
    if (scan != null) {
      return;
    }
    if (Ranges.single(request.getRangeEnd())) {
      scan = new One(reached == null ? source.at(request.getKey(), revision) : null);
    } else {
      var from = reached == null ? request.getKey() : reached.concat(ZERO);
      scan = source.walk(from, end(), revision);
    }
  }

  /** Moves the scan to the next key. Returns false at the end, and when the scan pauses. */
  private boolean advance() {
    if (source.retired()) {
      throw new RangeCursor.GoneException();
    }
    if (stretch >= turn) {
      reached = scan.key();
      pause();
      paused = true;
      return false;
    }
    stretch++;
    return scan.next();
  }

  private boolean knowsCount() {
    long known = source.known(request.getKey(), end(), revision);
    if (known >= 0) {
      count = known;
      counted = true;
      pause();
    }
    return counted;
  }

  private ByteString end() {
    return Ranges.end(request.getRangeEnd());
  }

  private boolean countRest() {
    long rest = source.count(scan.key().concat(ZERO), end(), revision);
    if (rest >= 0) {
      count += rest;
      counted = true;
      pause();
    }
    return counted;
  }

  private Row chosen() {
    if (taken == portion.size() && (last == null || returned < Math.min(passed, limit))) {
      portion.clear();
      taken = 0;
      choose();
    }
    if (taken == portion.size()) {
      return null;
    }
    returned++;
    return portion.get(taken++);
  }

  /** Selects the next rows in order, or all rows if they are few. */
  private void choose() {
    boolean first = last == null;
    long most = limit - returned;
    resume();
    while (advance()) {
      if (!scan.exists()) {
        continue;
      }
      count += first ? 1 : 0;
      var version = scan.version();
      if (met == candidates || !passes(version)) {
        continue;
      }
      met++;
      var row = new Row(scan.key(), sortable(version));
      // To read a KiB takes about as long as to scan a key.
      stretch += row.bytes() >> 10;
      if (last != null && order.compare(row, last) <= 0
          || bound != null && order.compare(row, bound) >= 0) {
        continue;
      }
      best.add(row);
      bytes += row.bytes();
      while (best.size() > most || best.size() > 1 && bytes > PORTION_BYTES) {
        bound = best.pollLast();
        bytes -= bound.bytes();
      }
    }
    if (paused) {
      return;
    }
    pause();
    passed = met;
    portion.addAll(best);
    reached = null;
    met = 0;
    bytes = 0;
    bound = null;
    best.clear();
  }

  private Version sortable(Version version) {
    return request.getSortTarget() == SortTarget.VALUE ? source.withValue(version) : version;
  }

  private boolean passes(Version version) {
    return !filtered || Ranges.passes(request, version);
  }

  /** Returns whether the request names an order that differs from key order. */
  private static boolean sorted(RangeRequest request) {
    return request.getSortOrder() == SortOrder.DESCEND
        || request.getSortOrder() == SortOrder.ASCEND && request.getSortTarget() != SortTarget.KEY;
  }

  private static boolean filtered(RangeRequest request) {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }

  /**
   * Returns null if the rows are in the right order already. Otherwise, rows that compare as equal
   * are sorted by key.
   */
  private static Comparator<Row> order(RangeRequest request) {
    Comparator<Row> byKey = Comparator.comparing(Row::key, BYTES);
    boolean descending = request.getSortOrder() == SortOrder.DESCEND;
    Comparator<Row> order =
        switch (request.getSortTarget()) {
          case KEY -> descending ? byKey : null;
          case VERSION -> Comparator.comparingLong(row -> row.version.version());
          case CREATE -> Comparator.comparingLong(row -> row.version.create());
          case MOD -> Comparator.comparingLong(row -> row.version.mod());
          case VALUE -> Comparator.comparing(row -> row.version.value(), BYTES);
          case UNRECOGNIZED -> null;
        };
    if (order == null) {
      return null;
    }
    return (descending ? order.reversed() : order).thenComparing(byKey);
  }

  /** The scan of a single key. */
  private final class One implements Source.Scan {
    private final Version version;
    private boolean seen;

    One(Version version) {
      this.version = version;
    }

    @Override
    public boolean next() {
      boolean there = version != null && !seen;
      seen = true;
      return there;
    }

    @Override
    public ByteString key() {
      return request.getKey();
    }

    @Override
    public Version version() {
      return version;
    }

    @Override
    public void close() {
      // There is nothing to close.
    }
  }
}
