package dev.kelvin.log;

import java.util.TreeMap;

/**
 * An open segment file, and where in it the live entries are. Memory holds one position for each
 * block of entries. Guarded by the lock of {@link LogIndex}.
 */
final class Segment {
  static final String SUFFIX = ".seg";

  /** All records of a block begin within this distance from its first one. */
  static final int BLOCK_BYTES = 64 << 10;

  /**
   * Entries whose records follow each other in the file, with nothing but hard states between them.
   *
   * @param first index of the first entry
   * @param end index after the last entry
   * @param position offset of the first entry's record
   */
  record Block(Segment segment, long first, long end, long position) {}

  final SegmentHeader header;
  final Disk.File file;
  final long fileSize;

  /** The position of each block's first record, by the index of its entry. */
  private final TreeMap<Long, Long> blocks = new TreeMap<>();

  /** An entry whose record begins at or after this position begins a new block. */
  private long blockEnd;

  /** Index of the last live entry; the base index if there is none. */
  private long last;

  Segment(SegmentHeader header, Disk.File file, long fileSize) {
    this.header = header;
    this.file = file;
    this.fileSize = fileSize;
    last = header.baseIndex();
  }

  static String name(long number) {
    return String.format("%016x%s", number, SUFFIX);
  }

  String name() {
    return name(header.number());
  }

  /** Adds the entry after the last one. Its record is at {@code position}. */
  void add(long position) {
    last++;
    if (position >= blockEnd) {
      blocks.put(last, position);
      blockEnd = position + BLOCK_BYTES;
    }
  }

  void cutAfter(long index) {
    if (index < last) {
      last = Math.max(index, header.baseIndex());
      blocks.tailMap(last, false).clear();
      // The records of the removed entries stay in the file. The next entry comes after them, so it
      // begins a new block.
      blockEnd = 0;
    }
  }

  boolean holds(long index) {
    return index > header.baseIndex() && index <= last;
  }

  /** Returns the block of an entry that this segment holds. */
  Block block(long index) {
    var start = blocks.floorEntry(index);
    var next = blocks.higherKey(index);
    return new Block(this, start.getKey(), next == null ? last + 1 : next, start.getValue());
  }
}
