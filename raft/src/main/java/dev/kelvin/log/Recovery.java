package dev.kelvin.log;

import dev.kelvin.raft.HardState;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads the segments when a log is opened: replays their records, then finds and erases the torn
 * tail.
 */
final class Recovery {
  private static final int WINDOW = 1 << 20;
  private static final int CHUNK = 1 << 16;

  private final RecordFormat format = new RecordFormat();
  private final LogIndex index;
  HardState hardState;
  private ByteBuffer window = ByteBuffer.allocate(0);
  private long windowStart;
  private Segment segment;

  /** The segment's own records prove that everything before this offset is durable. */
  private long proven;

  /** Whether only zeros follow the records of the newest segment. */
  private boolean blank;

  Recovery(LogIndex index) {
    this.index = index;
  }

  /**
   * Replays a segment into the index.
   *
   * @param end offset at which the records end, as the next segment names it; -1 for the newest
   *     segment
   * @return offset at which the records end
   */
  long replay(Segment s, long end) throws IOException {
    segment = s;
    window = ByteBuffer.allocate((int) Math.min(WINDOW, s.fileSize));
    window.limit(0);
    hardState = s.header.hardState();
    long seed = s.header.seed();
    long limit = end < 0 ? s.fileSize : end;
    if (limit > s.fileSize) {
      throw new CorruptLogException(s.name(), s.fileSize, "file is cut short, had " + end);
    }
    long position = SegmentHeader.SIZE;
    proven = position;
    while (position < limit) {
      int size = recordAt(position, seed, limit);
      if (size == 0) {
        break;
      }
      int at = (int) (position - windowStart);
      accept(at, position);
      proven = Math.max(proven, RecordFormat.synced(window, at));
      position += size;
    }
    if (end >= 0 && position != end) {
      throw damaged(position, "the next segment");
    }
    if (end < 0) {
      // Zeros contain no record. Anything else is left over from an interrupted write or from the
      // earlier use of a spare file, or it is damaged.
      blank = isZero(position);
      if (!blank) {
        refuseIfSynced(position);
      }
    }
    return position;
  }

  private void accept(int at, long position) {
    if (RecordFormat.kind(window, at) == RecordFormat.HARD_STATE) {
      hardState = RecordFormat.hardState(window, at);
      return;
    }
    long i = RecordFormat.index(window, at);
    if (i <= segment.header.baseIndex() || i > index.last() + 1) {
      throw new CorruptLogException(
          segment.name(), position, "entry " + i + " cannot follow entry " + index.last());
    }
    index.add(i, window.getLong(at + 16), position, null);
  }

  /** Returns the size of the complete, valid record at a position, or 0 if there is none. */
  private int recordAt(long position, long seed, long limit) throws IOException {
    if (limit - position < RecordFormat.HEADER) {
      return 0;
    }
    load(position, RecordFormat.HEADER);
    int at = (int) (position - windowStart);
    if (!format.headerValid(window, at, seed, position)) {
      return 0;
    }
    int size = RecordFormat.size(RecordFormat.length(window, at));
    if (size > limit - position) {
      return 0;
    }
    load(position, size);
    return format.dataValid(window, (int) (position - windowStart)) ? size : 0;
  }

  /**
   * Looks for valid record headers after a bad record. Throws if one of them proves that the bad
   * record had been synced.
   */
  private void refuseIfSynced(long bad) throws IOException {
    long seed = segment.header.seed();
    for (long p = bad; p + RecordFormat.HEADER <= segment.fileSize; p += 8) {
      load(p, RecordFormat.HEADER);
      int at = (int) (p - windowStart);
      if (format.headerValid(window, at, seed, p) && RecordFormat.synced(window, at) > bad) {
        throw damaged(bad, "the record at offset " + p);
      }
    }
  }

  private CorruptLogException damaged(long position, String witness) {
    return new CorruptLogException(
        segment.name(),
        position,
        "a record that had been synced is damaged ("
            + witness
            + " proves it); entries from index "
            + (index.last() + 1)
            + " on are not readable");
  }

  /**
   * Writes those records of the newest segment again that are not proven to be durable. After a
   * failed sync they may exist only in the page cache, which takes them for written. No later sync
   * would then write them.
   */
  void rewrite(long end) throws IOException {
    for (long p = proven; p < end; ) {
      int size = (int) Math.min(CHUNK, end - p);
      load(p, size);
      segment.file.write(window.slice((int) (p - windowStart), size), p);
      p += size;
    }
  }

  /**
   * Overwrites everything after the last record with zeros, so that nothing there can be taken for
   * a record. The first byte becomes zero last, when the rest is durable. As long as it is not
   * zero, the next start repeats the erasure, whatever the page cache shows of the rest.
   */
  void erase(long end) throws IOException {
    if (blank) {
      return;
    }
    ByteBuffer zeros = ByteBuffer.allocate(CHUNK);
    segment.file.write(ByteBuffer.wrap(new byte[] {-1}), end);
    for (long p = end + 1; p < segment.fileSize; p += CHUNK) {
      segment.file.write(zeros.slice(0, (int) Math.min(CHUNK, segment.fileSize - p)), p);
    }
    segment.file.force();
    segment.file.write(zeros.slice(0, 1), end);
  }

  private boolean isZero(long from) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate(CHUNK);
    for (long p = from; p < segment.fileSize; p += CHUNK) {
      int size = (int) Math.min(CHUNK, segment.fileSize - p);
      load(p, size);
      if (window.slice((int) (p - windowStart), size).mismatch(zeros.slice(0, size)) >= 0) {
        return false;
      }
    }
    return true;
  }

  private void load(long position, int size) throws IOException {
    if (position >= windowStart && position + size <= windowStart + window.limit()) {
      return;
    }
    if (window.capacity() < size) {
      window = ByteBuffer.allocate(size);
    }
    window.clear();
    window.limit((int) Math.min(window.capacity(), segment.fileSize - position));
    windowStart = position;
    int read = segment.file.read(window, position);
    if (read < window.limit()) {
      throw new IOException(segment.name() + ": short read at " + position);
    }
    window.flip();
  }
}
