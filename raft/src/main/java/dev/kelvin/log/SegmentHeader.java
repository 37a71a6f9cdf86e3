package dev.kelvin.log;

import dev.kelvin.raft.HardState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The header of a segment, which takes its first 512 bytes (docs/internals/log-format.md). It is
 * durable before the file gets the name of a segment, so a bad header is always corruption.
 *
 * @param number number of the segment; the numbers rise by one
 * @param reset whether all earlier segments are void
 * @param baseIndex index of the entry before the first one in this segment; entries above it in
 *     earlier segments are void
 * @param baseTerm term of that entry
 * @param hardState hard state when the segment began
 * @param previousEnd offset at which the records of the previous segment end; all of them are
 *     durable
 * @param salt random number that is part of the records' checksums, so that no client can write a
 *     value that looks like a record
 */
record SegmentHeader(
    long number,
    boolean reset,
    long baseIndex,
    long baseTerm,
    HardState hardState,
    long previousEnd,
    long salt) {
  static final int VERSION = 1;
  static final int SIZE = 512;
  private static final long MAGIC = 0x4b454c56494e4c47L; // KELVINLG
  private static final int COVERED = 80;

  ByteBuffer encode() {
    ByteBuffer b = ByteBuffer.allocate(SIZE);
    b.putLong(MAGIC).putInt(VERSION).putInt(reset ? 1 : 0).putLong(number);
    b.putLong(baseIndex).putLong(baseTerm);
    b.putLong(hardState.term()).putLong(hardState.vote()).putLong(hardState.commit());
    b.putLong(previousEnd).putLong(salt);
    b.putInt(crc(b.array()));
    return b.clear();
  }

  static SegmentHeader read(Disk.File file, String name, long number) throws IOException {
    ByteBuffer b = ByteBuffer.allocate(SIZE);
    int read = file.read(b, 0);
    b.clear();
    if (read < SIZE || b.getLong() != MAGIC) {
      throw new CorruptLogException(name, 0, "not a log segment (short, or wrong magic number)");
    }
    int version = b.getInt();
    // Version 1 is the first. Later versions branch here to read older segments.
    if (Integer.compareUnsigned(version, VERSION) > 0) {
      throw CorruptLogException.newerFormat(name, version);
    }
    int flags = b.getInt();
    long found = b.getLong();
    SegmentHeader header =
        new SegmentHeader(
            found,
            flags == 1,
            b.getLong(),
            b.getLong(),
            new HardState(b.getLong(), b.getLong(), b.getLong()),
            b.getLong(),
            b.getLong());
    if (version != VERSION || b.getInt(COVERED) != crc(b.array()) || found != number || flags > 1) {
      throw new CorruptLogException(name, 0, "the segment header is damaged");
    }
    return header;
  }

  /** Returns the number with which the header checksum of each record in this segment begins. */
  long seed() {
    return number ^ salt;
  }

  private static int crc(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, COVERED);
    return (int) crc.getValue();
  }
}
