package dev.kelvin.log;

import dev.kelvin.raft.CompactedException;
import dev.kelvin.raft.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The log's index in memory: the positions of the live entries, one for each block, the terms as
 * runs, and a cache of the newest entries. Every method is short and does no I/O, so the lock is
 * never held during a disk access.
 */
final class LogIndex {
  private final long cacheBytes;
  private final ArrayDeque<Segment> segments = new ArrayDeque<>();
  private long segmentBytes;
  private long baseIndex;
  private long last;
  // Run i has the term runTerm[i] and reaches from runStart[i] up to the next start. The first run
  // begins with the base entry.
  private long[] runStart = new long[8];
  private long[] runTerm = new long[8];
  private int runs;
  private Entry[] cache = new Entry[64];
  private long cacheFirst;
  private long cached;

  LogIndex(long cacheBytes) {
    this.cacheBytes = cacheBytes;
  }

  synchronized long first() {
    return baseIndex + 1;
  }

  synchronized long last() {
    return last;
  }

  synchronized long lastTerm() {
    return runTerm[runs - 1];
  }

  synchronized long term(long index) {
    if (index < baseIndex) {
      throw new CompactedException(index, baseIndex + 1);
    }
    if (index > last) {
      throw new IllegalArgumentException("log index " + index + " is beyond the last, " + last);
    }
    int found = Arrays.binarySearch(runStart, 0, runs, index);
    return runTerm[found >= 0 ? found : -found - 2];
  }

  synchronized Segment active() {
    return segments.getLast();
  }

  synchronized List<Segment> all() {
    return List.copyOf(segments);
  }

  synchronized long bytes() {
    return segmentBytes;
  }

  /** As {@link DurableLog#baseWithin}. */
  synchronized long baseWithin(long bytes) {
    long left = bytes;
    long base = last;
    for (var i = segments.descendingIterator(); i.hasNext(); ) {
      Segment s = i.next();
      left -= s.fileSize;
      if (left < 0 && base < last) {
        break;
      }
      base = Math.min(base, s.header.baseIndex());
      if (left < 0) {
        break;
      }
    }
    return base;
  }

  /** Replaces the contents of the index by an empty segment, and returns the previous segments. */
  synchronized List<Segment> restart(Segment segment) {
    List<Segment> old = List.copyOf(segments);
    segments.clear();
    segments.add(segment);
    segmentBytes = segment.fileSize;
    baseIndex = segment.header.baseIndex();
    last = baseIndex;
    runs = 1;
    runStart[0] = baseIndex;
    runTerm[0] = segment.header.baseTerm();
    clearCache();
    return old;
  }

  synchronized void addSegment(Segment segment) {
    cutAfter(segment.header.baseIndex());
    segments.add(segment);
    segmentBytes += segment.fileSize;
  }

  /**
   * Adds an entry to the active segment. It replaces all entries from its index on.
   *
   * @param position offset of its record
   */
  synchronized void add(long index, long term, long position, Entry entryOrNull) {
    if (index <= last) {
      cutAfter(index - 1);
    }
    segments.getLast().add(position);
    last = index;
    if (runTerm[runs - 1] != term) {
      if (runs == runStart.length) {
        runStart = Arrays.copyOf(runStart, runs * 2);
        runTerm = Arrays.copyOf(runTerm, runs * 2);
      }
      runStart[runs] = index;
      runTerm[runs++] = term;
    }
    if (entryOrNull == null) {
      clearCache();
    } else {
      cache(entryOrNull);
    }
  }

  private void cutAfter(long index) {
    if (index >= last) {
      return;
    }
    for (Segment s : segments) {
      s.cutAfter(index);
    }
    for (long i = Math.max(index + 1, cacheFirst); i <= last; i++) {
      evict(i);
    }
    last = index;
    while (runs > 1 && runStart[runs - 1] > index) {
      runs--;
    }
    if (cacheFirst > last + 1) {
      cacheFirst = last + 1;
    }
  }

  private void cache(Entry entry) {
    if (last - cacheFirst + 1 > cache.length) {
      Entry[] larger = new Entry[cache.length * 2];
      for (long i = cacheFirst; i < last; i++) {
        larger[(int) (i & larger.length - 1)] = cache[(int) (i & cache.length - 1)];
      }
      cache = larger;
    }
    cache[(int) (last & cache.length - 1)] = entry;
    cached += entry.size();
    while (cached > cacheBytes) {
      evict(cacheFirst++);
    }
  }

  private void evict(long index) {
    int at = (int) (index & cache.length - 1);
    cached -= cache[at].size();
    cache[at] = null;
  }

  private void clearCache() {
    if (cached > 0) {
      Arrays.fill(cache, null);
      cached = 0;
    }
    cacheFirst = last + 1;
  }

  /** Removes whole segments that hold no entry above {@code index}, and returns them. */
  synchronized List<Segment> dropPrefix(long index) {
    List<Segment> order = new ArrayList<>(segments);
    long lowest = Long.MAX_VALUE;
    int keep = 0;
    for (int i = order.size() - 1; i > 0; i--) {
      long base = order.get(i).header.baseIndex();
      // A later segment with a lower base has replaced entries from before this segment. So the log
      // can begin only with a segment whose base is not above that of any later one.
      if (base <= lowest && base <= index) {
        keep = i;
        break;
      }
      lowest = Math.min(lowest, base);
    }
    if (keep == 0) {
      return List.of();
    }
    long base = order.get(keep).header.baseIndex();
    long baseTerm = term(base);
    int run = 0;
    while (run + 1 < runs && runStart[run + 1] <= base) {
      run++;
    }
    System.arraycopy(runStart, run, runStart, 0, runs - run);
    System.arraycopy(runTerm, run, runTerm, 0, runs - run);
    runs -= run;
    runStart[0] = base;
    runTerm[0] = baseTerm;
    baseIndex = base;
    for (; cacheFirst <= Math.min(base, last); cacheFirst++) {
      evict(cacheFirst);
    }
    for (int i = 0; i < keep; i++) {
      segmentBytes -= segments.removeFirst().fileSize;
    }
    return List.copyOf(order.subList(0, keep));
  }

  /**
   * The result of {@link #find}: either the entries themselves, from memory, or the block in which
   * the first of them can be read.
   */
  record Found(List<Entry> entries, Segment.Block block) {}

  synchronized Found find(long from, long to, long maxBytes, boolean force) {
    if (from <= baseIndex) {
      throw new CompactedException(from, baseIndex + 1);
    }
    if (to > last + 1 || from > to) {
      throw new IllegalArgumentException(
          "entries " + from + " to " + to + " asked for, the last is " + last);
    }
    if (from >= cacheFirst) {
      List<Entry> found = new ArrayList<>();
      long bytes = 0;
      for (long i = from; i < to; i++) {
        Entry e = cache[(int) (i & cache.length - 1)];
        bytes += e.size();
        if (bytes > maxBytes && !(force && i == from)) {
          break;
        }
        found.add(e);
      }
      return new Found(found, null);
    }
    Segment segment = null;
    for (var i = segments.descendingIterator(); segment == null; ) {
      Segment s = i.next();
      segment = s.holds(from) ? s : null;
    }
    return new Found(null, segment.block(from));
  }
}
