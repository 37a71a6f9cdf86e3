package dev.kelvin.store.scan;

import static dev.kelvin.store.rocks.RowFormat.isBefore;

import dev.kelvin.store.rocks.RowFormat;

/**
 * Scans the rows of newest versions or of leases' keys. It jumps over many deleted ones ({@link
 * KeyGaps}).
 */
class GapScan extends RowIterator {
  private final DatabaseSource source;
  private final KeyGaps gaps;
  private final byte[] end;
  private byte[] from;

  /** Null before the first row after {@link #from}. */
  private byte[] row;

  /** The first gap after the last seek, or null. */
  private KeyGaps.Gap gap;

  GapScan(DatabaseSource source, byte[] from, byte[] end, boolean cached) {
    // While the rows are behind, they tell nothing about the gaps of their revision.
    super(source, end, cached, source.meta().indexed() ? source.gaps().skippedRows() : 0);
    this.source = source;
    gaps = source.gaps();
    this.from = from;
    this.end = end;
  }

  public final boolean next() {
    if (row == null || gap != null && !isBefore(position(), gap.from())) {
      seek(position());
    } else {
      iterator.next();
    }
    boolean valid = iterator.isValid();
    if (!valid && !source.memoryOnly() && gaveUp()) {
      var found = search(position());
      gaps.learn(position(), found, source.revision());
      seek(found);
      valid = iterator.isValid();
    }
    if (!valid) {
      check(iterator);
      return false;
    }
    row = rowKey();
    return true;
  }

  final byte[] row() {
    return row;
  }

  /** Leaves out the rows before a position. */
  final void skipTo(byte[] position) {
    from = position;
    row = null;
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
}
