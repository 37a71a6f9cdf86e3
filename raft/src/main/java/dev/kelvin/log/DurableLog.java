package dev.kelvin.log;

import dev.kelvin.error.FileErrors;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntrySource;
import dev.kelvin.raft.HardState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The durable Raft log. It keeps entries and hard state in preallocated segment files
 * (docs/internals/log-format.md).
 *
 * <p>One thread writes: only it calls {@link #append}, {@link #sync}, {@link #truncatePrefix},
 * {@link #dropSpares}, {@link #reset} and {@link #close}. Any thread can read at the same time.
 * Entries are readable once they are appended, and durable once {@link #sync} has returned. After a
 * failed write or sync, every later write fails with {@link FatalLogException}.
 */
public final class DurableLog implements EntrySource, AutoCloseable {
  private static final int BUFFER = 1 << 16;
  private static final int BUFFER_MAX = 1 << 20;
  private static final int PAGE = 4096;
  private static final byte[] ZEROS = new byte[PAGE];

  private final SegmentFiles files;
  private final LogIndex index;
  private final LogReader reader;
  private final RecordFormat format = new RecordFormat();
  private ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER);
  private volatile HardState hardState;
  private volatile Throwable failure;
  private volatile boolean spareWanted = true;
  private Segment active;
  // Offsets in the active segment: the buffer will be written at position, and all records before
  // synced are durable.
  private long position;
  private long synced;
  private boolean dirty;

  private DurableLog(SegmentFiles files, LogIndex index, HardState hardState, Segment active) {
    this.files = files;
    this.index = index;
    this.reader = new LogReader(index);
    this.hardState = hardState;
    this.active = active;
  }

  /** Returns whether there is a log. An interrupted creation does not count. */
  public static boolean exists(Disk disk) {
    try {
      return SegmentFiles.numbers(disk).length > 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Creates an empty, durable log whose first entry will have the index {@code baseIndex + 1}.
   *
   * @throws IllegalStateException when there is a log already
   */
  public static DurableLog create(
      Disk disk, LogConfig config, HardState hardState, long baseIndex, long baseTerm) {
    if (exists(disk)) {
      throw new IllegalStateException("there is a log already");
    }
    try {
      SegmentFiles files = new SegmentFiles(disk, config);
      files.clean();
      SegmentHeader header =
          new SegmentHeader(1, true, baseIndex, baseTerm, hardState, 0, files.salt());
      Segment segment = files.createFirst(header);
      LogIndex index = new LogIndex(config.cacheBytes());
      index.restart(segment);
      DurableLog log = new DurableLog(files, index, hardState, segment);
      log.position = log.synced = SegmentHeader.SIZE;
      return log;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Opens a log. Everything that the opened log contains is durable. If entries up to the commit
   * index were lost with a torn tail, the commit index is lowered to the last entry.
   *
   * @throws IllegalStateException when there is no log
   * @throws CorruptLogException when durable data is missing or damaged
   */
  public static DurableLog open(Disk disk, LogConfig config) {
    return open(disk, config, () -> false);
  }

  /**
   * As {@link #open(Disk, LogConfig)}.
   *
   * @param acceptsLostEnd asked if the newest segment is missing or cut short, before anything
   *     hides that. If it returns true, the log opens with what is left.
   */
  public static DurableLog open(Disk disk, LogConfig config, BooleanSupplier acceptsLostEnd) {
    try {
      SegmentFiles files = new SegmentFiles(disk, config);
      files.clean();
      long[] numbers = SegmentFiles.numbers(disk);
      if (numbers.length == 0) {
        throw new IllegalStateException("no log was created here");
      }
      return new DurableLog(files, new LogIndex(config.cacheBytes()), HardState.EMPTY, null)
          .recover(disk, numbers, acceptsLostEnd);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private DurableLog recover(Disk disk, long[] numbers, BooleanSupplier acceptsLostEnd)
      throws IOException {
    List<Segment> segments = new ArrayList<>();
    List<Segment> dead = new ArrayList<>();
    for (long number : numbers) {
      Disk.File file = disk.open(Segment.name(number));
      SegmentHeader header = SegmentHeader.read(file, Segment.name(number), number);
      // A segment with the reset flag makes all segments before it void. So does a segment with a
      // lower base than theirs: they are left over from an interrupted truncation.
      if (header.reset()
          || !segments.isEmpty() && header.baseIndex() < segments.getFirst().header.baseIndex()) {
        dead.addAll(segments);
        segments.clear();
      }
      segments.add(new Segment(header, file, file.size()));
    }
    for (int i = 1; i < segments.size(); i++) {
      long expected = segments.get(i - 1).header.number() + 1;
      if (segments.get(i).header.number() != expected) {
        throw CorruptLogException.missing(expected);
      }
    }
    try {
      files.checkNewest(segments.getLast());
    } catch (CorruptLogException lostEnd) {
      if (!acceptsLostEnd.getAsBoolean()) {
        throw lostEnd;
      }
    }
    Recovery recovery = new Recovery(index);
    for (int i = 0; i < segments.size(); i++) {
      Segment s = segments.get(i);
      if (i == 0) {
        index.restart(s);
      } else {
        follow(s);
      }
      boolean newest = i == segments.size() - 1;
      position = recovery.replay(s, newest ? -1 : segments.get(i + 1).header.previousEnd());
    }
    active = index.active();
    recovery.rewrite(position);
    recovery.erase(position);
    active.file.force();
    // The names may not be durable yet: the last process may have died before its sync.
    disk.sync();
    files.markNewest(active.header.number(), active.fileSize);
    synced = position;
    HardState hs = recovery.hardState;
    hardState = new HardState(hs.term(), hs.vote(), Math.min(hs.commit(), index.last()));
    if (!dead.isEmpty()) {
      files.drop(dead);
    }
    return this;
  }

  private void follow(Segment s) {
    SegmentHeader h = s.header;
    if (h.baseIndex() < index.first() - 1
        || h.baseIndex() > index.last()
        || index.term(h.baseIndex()) != h.baseTerm()) {
      throw new CorruptLogException(
          s.name(), 0, "base entry " + h.baseIndex() + " is not in the segments before");
    }
    index.addSegment(s);
  }

  /** The newest hard state appended. */
  public HardState hardState() {
    return hardState;
  }

  @Override
  public long firstIndex() {
    return index.first();
  }

  @Override
  public long lastIndex() {
    return index.last();
  }

  /** Returns the term of the last entry, or that of the base entry if the log is empty. */
  public long lastTerm() {
    return index.lastTerm();
  }

  @Override
  public long term(long i) {
    return index.term(i);
  }

  @Override
  public List<Entry> entries(long from, long to, long maxBytes) {
    return reader.entries(from, to, maxBytes);
  }

  /**
   * Appends a hard state and entries. If the first entry has an index up to {@link #lastIndex}, the
   * new entries replace all entries from that index on.
   *
   * @param hs new hard state, or null if it is unchanged
   * @throws LogFullException when there is no space for a segment that this append needs
   */
  public void append(HardState hs, List<Entry> entries) {
    check(entries);
    reserve(SegmentPlan.beginnings(files, active, position, index.last(), hs, entries));
    change(
        () -> {
          // Term and vote come first, so that a torn tail cannot keep the entries of a term and
          // lose the term. The commit index in this record must be below the new entries. If they
          // were lost, it would otherwise cover entries that were never committed: missing ones, or
          // those that were to be replaced. The real commit index follows after the entries.
          long kept = entries.isEmpty() ? index.last() : entries.getFirst().index() - 1;
          if (hs != null) {
            put(new HardState(hs.term(), hs.vote(), Math.min(hs.commit(), kept)));
          }
          if (!entries.isEmpty()) {
            appendEntries(entries);
          }
          if (hs != null && hs.commit() > kept) {
            put(hs);
          }
          flush(List.of());
        });
  }

  private void reserve(List<Integer> segments) {
    if (segments.isEmpty() || failure != null) {
      return;
    }
    try {
      files.reserve(active.header.number(), segments);
    } catch (Disk.NoSpaceException e) {
      throw new LogFullException(e);
    } catch (IOException e) {
      failure = e;
      throw new FatalLogException("making room in the log failed: " + FileErrors.reason(e), e);
    }
  }

  private void put(HardState hs) throws IOException {
    room(RecordFormat.size(8), index.last());
    format.put(buffer, active.header.seed(), position + buffer.position(), synced, hs);
    hardState = hs;
  }

  private void appendEntries(List<Entry> entries) throws IOException {
    long first = entries.getFirst().index();
    if (first <= active.header.baseIndex()) {
      // A segment holds only entries above its base, so that older segments can be dropped.
      flush(List.of());
      roll(first - 1, 0);
    }
    int done = 0;
    for (int i = 0; i < entries.size(); i++) {
      Entry e = entries.get(i);
      int size = RecordFormat.size(e.data().length);
      boolean full = position + buffer.position() + size > active.fileSize;
      if (full || needed(size) > Math.max(buffer.capacity(), BUFFER_MAX)) {
        flush(entries.subList(done, i));
        done = i;
      }
      if (full) {
        roll(i == 0 ? first - 1 : index.last(), size);
      }
      grow(size);
      format.put(buffer, active.header.seed(), position + buffer.position(), synced, e);
    }
    flush(entries.subList(done, entries.size()));
  }

  private void room(int size, long base) throws IOException {
    if (position + buffer.position() + size > active.fileSize) {
      flush(List.of());
      roll(base, size);
    }
    grow(size);
  }

  /** Returns the capacity that the buffer needs for one more record, and for {@link #fillPage}. */
  private int needed(int size) {
    return buffer.position() + size + PAGE;
  }

  private void grow(int size) {
    int needed = needed(size);
    if (needed > buffer.capacity()) {
      int capacity = Math.max(needed, Math.min(BUFFER_MAX, buffer.capacity() * 4));
      buffer = ByteBuffer.allocateDirect(capacity).put(buffer.flip());
    }
  }

  /**
   * Writes the buffer, which ends with the records of {@code entries}. Then makes these entries
   * readable.
   */
  private void flush(List<Entry> entries) throws IOException {
    if (buffer.position() > 0) {
      int size = buffer.position();
      fillPage();
      dirty = true;
      active.file.write(buffer.flip(), position);
      position += size;
      buffer.clear();
    }
    long at = position;
    for (Entry e : entries) {
      at -= RecordFormat.size(e.data().length);
    }
    synchronized (index) {
      for (Entry e : entries) {
        index.add(e.index(), e.term(), at, e);
        at += RecordFormat.size(e.data().length);
      }
    }
  }

  /**
   * Adds zeros to the buffer if it begins a page of the file and ends within it. The operating
   * system would otherwise read the rest of the page from the disk first, unless it is cached.
   */
  private void fillPage() {
    long end = position + buffer.position();
    long page = (end - 1) / PAGE * PAGE;
    if (page >= position) {
      buffer.put(ZEROS, 0, (int) (Math.min(page + PAGE, active.fileSize) - end));
    }
  }

  /** Syncs the active segment and begins a new one. */
  private void roll(long base, int size) throws IOException {
    forceActive();
    SegmentHeader header =
        new SegmentHeader(
            active.header.number() + 1,
            false,
            base,
            index.term(base),
            hardState,
            position,
            files.salt());
    Segment segment = files.create(header, size);
    index.addSegment(segment);
    begin(segment);
  }

  private void begin(Segment segment) {
    spareWanted = true;
    active = segment;
    position = SegmentHeader.SIZE;
    synced = position;
  }

  private void forceActive() throws IOException {
    if (dirty) {
      active.file.force();
      dirty = false;
    }
    synced = position;
  }

  /**
   * Makes everything appended so far durable. This takes one sync of the file, or none if nothing
   * was written since the last one.
   */
  public void sync() {
    change(this::forceActive);
  }

  /**
   * Drops whole segments that hold no entry above {@code i}. {@code term(firstIndex() - 1)} stays
   * readable.
   */
  public void truncatePrefix(long i) {
    truncatePrefix(i, false);
  }

  /**
   * @param spaceIsShort whether to keep only one file for reuse
   */
  public void truncatePrefix(long i, boolean spaceIsShort) {
    change(
        () -> {
          List<Segment> dropped = index.dropPrefix(i);
          if (!dropped.isEmpty()) {
            files.drop(dropped, spaceIsShort);
          }
        });
  }

  /** Keeps only one file for reuse. */
  public void dropSpares() {
    change(files::dropSpares);
  }

  /**
   * Replaces the log by an empty one that begins after the last entry of a snapshot. The empty log
   * is durable. It keeps term and vote, and raises the commit index to that of the snapshot if it
   * was lower.
   *
   * @throws LogFullException when there is no space for a new segment
   */
  public void reset(long i, long term) {
    reserve(List.of(0));
    change(
        () -> {
          HardState hs = hardState;
          HardState kept = new HardState(hs.term(), hs.vote(), Math.max(hs.commit(), i));
          long number = active.header.number() + 1;
          Segment segment =
              files.create(new SegmentHeader(number, true, i, term, kept, 0, files.salt()), 0);
          hardState = kept;
          dirty = false;
          begin(segment);
          files.drop(index.restart(segment));
        });
  }

  /**
   * Returns whether {@link #prepareSpare} should be called, because a segment was begun since its
   * last call.
   */
  public boolean spareWanted() {
    return spareWanted && failure == null;
  }

  /**
   * Creates a file for the next segment, so that no append has to wait until space is allocated.
   * This takes as long as the disk needs. One thread at a time can call it, in parallel with the
   * thread that writes.
   */
  public void prepareSpare() {
    try {
      spareWanted = false;
      files.prepareSpare();
    } catch (IOException e) {
      // A missing spare does no harm: the space is then allocated when the next segment begins, and
      // an error is reported there.
    }
  }

  /** The size of a new segment. */
  public long segmentBytes() {
    return files.segmentSize(0);
  }

  /** Number of live segments. */
  public int segments() {
    return index.all().size();
  }

  /** Size of the files of all live segments in bytes, including preallocated space. */
  public long sizeOnDisk() {
    return index.bytes();
  }

  /**
   * Returns the index with which {@link #truncatePrefix} leaves at most {@code bytes} bytes of
   * segments. At least the newest segment is left, even if it is larger.
   */
  public long baseWithin(long bytes) {
    return index.baseWithin(bytes);
  }

  /** Closes the files without syncing them. */
  @Override
  public void close() {
    try {
      for (Segment s : index.all()) {
        s.file.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void check(List<Entry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    long expected = entries.getFirst().index();
    if (expected < index.first() || expected > index.last() + 1) {
      throw new IllegalArgumentException(
          "entry " + expected + " cannot follow " + index.first() + ".." + index.last());
    }
    for (Entry e : entries) {
      if (e.index() != expected++ || e.data().length > RecordFormat.MAX_DATA) {
        throw new IllegalArgumentException("entry " + e.index() + " out of order or too large");
      }
    }
  }

  private interface Change {
    void run() throws IOException;
  }

  private void change(Change change) {
    if (failure != null) {
      throw new FatalLogException("the log failed before", failure);
    }
    try {
      change.run();
    } catch (IOException | RuntimeException | Error e) {
      failure = e;
      throw new FatalLogException("writing the log failed: " + FileErrors.reason(e), e);
    }
  }
}
