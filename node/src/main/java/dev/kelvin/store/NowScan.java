package dev.kelvin.store;

import static dev.kelvin.store.RowFormat.isBefore;

import com.google.protobuf.ByteString;

/** Scans the rows of the newest versions. It jumps over many deleted ones ({@link KeyGaps}). */
final class NowScan extends RowIterator implements Source.Scan {
  private final DatabaseSource source;
  private final KeyGaps gaps;
  private final byte[] from;
  private final byte[] end;

  /** Null before the first. */
  private byte[] row;

  /** The first gap after the last seek, or null. */
  private KeyGaps.Gap gap;

  NowScan(DatabaseSource source, KeyGaps gaps, byte[] from, byte[] end, boolean cached) {
    super(source, end, cached, source.skippedRows());
    this.source = source;
    this.gaps = gaps;
    this.from = from;
    this.end = end;
  }

  @Override
  public boolean next() {
    if (row == null || gap != null && !isBefore(position(), gap.from())) {
      seek(position());
    } else {
      iterator.next();
    }
    if (!iterator.isValid() && gaveUp()) {
      var found = search(position());
      gaps.learn(position(), found, source.revision());
      seek(found);
    }
    if (!iterator.isValid()) {
      check(iterator);
      return false;
    }
    row = iterator.key();
    return true;
  }

  /** The lowest row that can come next. */
  private byte[] position() {
    return row == null ? from : RowFormat.successor(row);
  }

  private void seek(byte[] position) {
    var at = position;
    for (gap = gapAfter(at); gap != null && !isBefore(at, gap.from()); gap = gapAfter(at)) {
      at = gap.end();
    }
    iterator.seek(at);
  }

  private KeyGaps.Gap gapAfter(byte[] position) {
    return gaps.next(position, end, source.revision());
  }

  /**
   * Passes any number of deleted rows between the known gaps. Returns the next row, or a position
   * that is not before the end.
   */
  private byte[] search(byte[] position) {
    var at = position;
    while (isBefore(at, end)) {
      var known = gapAfter(at);
      var bound = known == null ? end : known.from();
      if (isBefore(at, bound)) {
        try (var rows = new RowIterator(source, bound, false)) {
          rows.iterator.seek(at);
          if (rows.iterator.isValid()) {
            return rows.iterator.key();
          }
          check(rows.iterator);
        }
      }
      at = known == null ? end : known.end();
    }
    return at;
  }

  @Override
  public ByteString key() {
    return RowFormat.nowKey(row);
  }

  @Override
  public Version version() {
    return RowFormat.nowVersion(iterator.value());
  }
}
