package dev.kelvin.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Creates, reuses and deletes segment files. A crash at any step leaves a readable log. */
final class SegmentFiles {
  private static final String TEMPORARY = "new.tmp";
  private static final String SPARE_TEMPORARY = "spare.tmp";
  private static final String SPARE = ".spare";

  /**
   * Name of an empty file: the number and the size of the newest segment. It can be out of date or
   * missing, for example after an earlier version ran.
   */
  private static final Pattern NEWEST =
      Pattern.compile("([0-7][0-9a-f]{15})-([0-9]{1,18})\\.newest");

  /**
   * Name of the spare that {@link #prepareSpare} creates, and only if there is no spare. The spares
   * of the writing thread are named after segment numbers. So this file never replaces one that the
   * writing thread is about to use.
   */
  private static final String PREPARED = "prepared" + SPARE;

  /**
   * A new member writes its first segment, and reads it again, before it serves. The spare for the
   * second one is prepared meanwhile.
   */
  private static final long FIRST_SEGMENT_BYTES = 4 << 20;

  private final Disk disk;
  private final LogConfig config;

  SegmentFiles(Disk disk, LogConfig config) {
    this.disk = disk;
    this.config = config;
  }

  /** Returns the numbers of the existing segments, ascending. */
  static long[] numbers(Disk disk) throws IOException {
    return disk.list().stream()
        .filter(n -> n.length() == 16 + Segment.SUFFIX.length() && n.endsWith(Segment.SUFFIX))
        .mapToLong(n -> Long.parseLong(n.substring(0, 16), 16))
        .sorted()
        .toArray();
  }

  /**
   * Deletes the files that an interrupted creation left behind, and all spares that do not have the
   * configured size.
   */
  void clean() throws IOException {
    for (String name : disk.list()) {
      boolean temporary = name.equals(TEMPORARY) || name.equals(SPARE_TEMPORARY);
      if (temporary || name.endsWith(SPARE) && size(name) != config.segmentBytes()) {
        disk.delete(name);
      }
    }
  }

  private long size(String name) throws IOException {
    try (Disk.File file = disk.open(name)) {
      return file.size();
    }
  }

  /** Returns a new salt for each segment. */
  long salt() {
    return config.salts().getAsLong();
  }

  /** Returns the file size of a segment that has room for {@code records} bytes of records. */
  long segmentSize(long records) {
    return Math.max(config.segmentBytes(), SegmentHeader.SIZE + records);
  }

  /** Creates the first segment of a log. Its header and its name are durable. */
  Segment createFirst(SegmentHeader header) throws IOException {
    return createFile(header, Math.min(config.segmentBytes(), FIRST_SEGMENT_BYTES));
  }

  /**
   * Creates a segment with room for {@code records} bytes of records. Its header and its name are
   * durable.
   */
  Segment create(SegmentHeader header, long records) throws IOException {
    return createFile(header, segmentSize(records));
  }

  private Segment createFile(SegmentHeader header, long size) throws IOException {
    List<String> spares = disk.list().stream().filter(n -> n.endsWith(SPARE)).sorted().toList();
    Disk.File file = null;
    String from = TEMPORARY;
    for (String spare : spares) {
      Disk.File candidate = disk.open(spare);
      if (file == null && candidate.size() == size) {
        file = candidate;
        from = spare;
      } else {
        candidate.close();
      }
    }
    if (file == null) {
      file = allocated(TEMPORARY, size);
    }
    file.write(header.encode(), 0);
    file.force();
    String name = Segment.name(header.number());
    disk.rename(from, name);
    disk.sync();
    markNewest(header.number(), size);
    return new Segment(header, file, size);
  }

  /** Records the newest segment, whose name must be durable. */
  void markNewest(long number, long size) {
    String name = String.format(Locale.ROOT, "%016x-%d.newest", number, size);
    try {
      var old = disk.list().stream().filter(NEWEST.asMatchPredicate()).findFirst();
      if (old.isEmpty()) {
        disk.create(name).close();
      } else if (!old.get().equals(name)) {
        disk.rename(old.get(), name);
      }
    } catch (IOException e) {
      // The disk may be full, and the log works without the file. The next segment brings another
      // try.
    }
  }

  /**
   * Checks the last segment that was found. Records that were lost with a file, or with its end,
   * leave no other trace.
   *
   * @throws CorruptLogException if a later segment is missing, or this one is cut short
   */
  void checkNewest(Segment last) throws IOException {
    for (String name : disk.list()) {
      var mark = NEWEST.matcher(name);
      if (mark.matches()) {
        long number = Long.parseLong(mark.group(1), 16);
        long size = Long.parseLong(mark.group(2));
        if (number > last.header.number()) {
          throw CorruptLogException.missing(last.header.number() + 1);
        }
        if (number == last.header.number() && size > last.fileSize) {
          throw new CorruptLogException(
              last.name(), last.fileSize, "file is cut short, had " + size);
        }
      }
    }
  }

  /**
   * Creates spares, so that the next segments can be created without more space.
   *
   * @param number number of the newest existing segment
   * @param records for each new segment, the bytes of records that it must have room for
   * @throws Disk.NoSpaceException when there is not enough space; an incomplete file is deleted
   */
  void reserve(long number, List<Integer> records) throws IOException {
    List<Long> there = new ArrayList<>();
    for (String name : disk.list()) {
      if (name.endsWith(SPARE)) {
        there.add(size(name));
      }
    }
    int made = 0;
    for (int bytes : records) {
      long size = segmentSize(bytes);
      if (!there.remove((Long) size)) {
        String name;
        do {
          name = String.format("%016x-%d%s", number, made++, SPARE);
        } while (disk.list().contains(name));
        try (Disk.File file = allocated(TEMPORARY, size)) {
          file.force();
        }
        disk.rename(TEMPORARY, name);
      }
    }
  }

  private Disk.File allocated(String name, long size) throws IOException {
    Disk.File file = disk.create(name);
    try {
      file.allocate(size);
      return file;
    } catch (IOException e) {
      // Other writers may depend on the little space that the file took.
      file.close();
      disk.delete(name);
      throw e;
    }
  }

  /**
   * Creates a spare for a later segment if there is none. Can run in parallel with the other
   * methods.
   */
  void prepareSpare() throws IOException {
    List<String> names = disk.list();
    if (names.stream().anyMatch(n -> n.endsWith(SPARE))) {
      return;
    }
    if (names.contains(SPARE_TEMPORARY)) {
      // The last attempt failed.
      disk.delete(SPARE_TEMPORARY);
    }
    try (Disk.File file = allocated(SPARE_TEMPORARY, config.segmentBytes())) {
      file.force();
    }
    disk.rename(SPARE_TEMPORARY, PREPARED);
  }

  /** Removes segments, the oldest first. Keeps some of their files as spares. */
  void drop(List<Segment> segments) throws IOException {
    drop(segments, false);
  }

  void drop(List<Segment> segments, boolean spaceIsShort) throws IOException {
    int maxSpares = spaceIsShort ? 1 : config.spareSegments();
    long spares = disk.list().stream().filter(n -> n.endsWith(SPARE)).count();
    for (Segment s : segments) {
      s.file.close();
      if (spares < maxSpares && s.fileSize == config.segmentBytes()) {
        spares++;
        disk.rename(s.name(), String.format("%016x%s", s.header.number(), SPARE));
      } else {
        disk.delete(s.name());
      }
      // A power loss could otherwise keep an older name and lose a newer one, and so leave a gap.
      disk.sync();
    }
  }

  /** Deletes all spares but one. */
  void dropSpares() throws IOException {
    for (String spare : disk.list().stream().filter(n -> n.endsWith(SPARE)).skip(1).toList()) {
      disk.delete(spare);
    }
  }
}
