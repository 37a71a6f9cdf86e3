package dev.kelvin.log;

import dev.kelvin.raft.CompactedException;
import dev.kelvin.raft.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads entries from memory or from their segments. Any thread can read in parallel with the thread
 * that writes.
 */
final class LogReader {
  private final LogIndex index;

  LogReader(LogIndex index) {
    this.index = index;
  }

  /** As {@link DurableLog#entries}. */
  List<Entry> entries(long from, long to, long maxBytes) {
    List<Entry> result = new ArrayList<>();
    long left = maxBytes;
    boolean full = false;
    for (long next = from; next < to && !full; next = from + result.size()) {
      // Only the very first entry may exceed the limit.
      boolean force = result.isEmpty();
      LogIndex.Found found = index.find(next, to, left, force);
      List<Entry> more = found.entries();
      long end = to;
      if (more == null) {
        end = Math.min(to, found.block().end());
        more = readBlock(found.block(), next, end, left, force);
      }
      result.addAll(more);
      for (Entry e : more) {
        left -= e.size();
      }
      full = left <= 0 || next + more.size() < end;
    }
    return result;
  }

  /** Reads the entries of a block from {@code from} to {@code end} (exclusive), up to the limit. */
  private List<Entry> readBlock(
      Segment.Block block, long from, long end, long maxBytes, boolean force) {
    Segment s = block.segment();
    List<Entry> result = new ArrayList<>();
    RecordFormat format = new RecordFormat();
    try {
      // This part of the file has the headers of all records. Only the data of the last one can end
      // after it.
      ByteBuffer b = read(s, block.position(), Segment.BLOCK_BYTES + RecordFormat.HEADER);
      int at = 0;
      long bytes = 0;
      for (long i = block.first(); i < end; ) {
        long position = block.position() + at;
        if (!format.headerValid(b, at, s.header.seed(), position)) {
          throw damaged(s, position, i);
        }
        int length = RecordFormat.length(b, at);
        int size = RecordFormat.size(length);
        if (RecordFormat.kind(b, at) == RecordFormat.ENTRY) {
          if (i >= from) {
            bytes += length + Entry.OVERHEAD;
            if (bytes > maxBytes && !(force && i == from)) {
              break;
            }
            ByteBuffer record =
                at + size <= b.limit() ? b.slice(at, size) : read(s, position, size);
            if (RecordFormat.index(record, 0) != i || !format.dataValid(record, 0)) {
              throw damaged(s, position, i);
            }
            result.add(RecordFormat.entry(record, 0));
          }
          i++;
        }
        at += size;
      }
      return result;
    } catch (IOException e) {
      // The segment may have been dropped, and its file closed, during the read.
      refuseIfDropped(from);
      throw new UncheckedIOException(e);
    }
  }

  private static ByteBuffer read(Segment s, long position, int size) throws IOException {
    ByteBuffer b = ByteBuffer.allocate(size);
    s.file.read(b, position);
    return b.clear();
  }

  private CorruptLogException damaged(Segment s, long position, long entry) {
    refuseIfDropped(entry);
    return new CorruptLogException(s.name(), position, "entry " + entry + " is damaged");
  }

  private void refuseIfDropped(long from) {
    long first = index.first();
    if (from < first) {
      throw new CompactedException(from, first);
    }
  }
}
