package dev.kelvin.amnesia;

import dev.kelvin.log.Disk;
import dev.kelvin.proto.amnesia.Abstention;
import dev.kelvin.proto.amnesia.WitnessRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member's {@link WitnessRecord} beside its log. Saves take turns in two slots, so a torn
 * one leaves the one before, and a full disk stops none. One thread at a time may use this.
 */
@NullMarked
public final class WitnessFile implements AutoCloseable {
  public static final String NAME = "witness";

  private static final int SLOT_BYTES = 16 << 10;

  /** A checksum of the rest (4), the number of the save (8), and the length of the record (4). */
  private static final int HEADER_BYTES = 16;

  private final Disk disk;
  private Disk.@Nullable File file;
  private boolean allocated;
  private long saves;
  private WitnessRecord record = WitnessRecord.getDefaultInstance();

  private WitnessFile(Disk disk) {
    this.disk = disk;
  }

  /** A missing or damaged file has an empty record. The witnesses of the member notice that. */
  public static WitnessFile open(Disk disk) {
    var opened = new WitnessFile(disk);
    try {
      if (disk.list().contains(NAME)) {
        opened.read(disk.open(NAME));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return opened;
  }

  private void read(Disk.File existing) throws IOException {
    file = existing;
    // The next save overwrites the other slot, so the one that is read must be durable.
    existing.force();
    for (int position : new int[] {0, SLOT_BYTES}) {
      var slot = ByteBuffer.allocate(SLOT_BYTES);
      existing.read(slot, position);
      long number = slot.getLong(4);
      int length = Math.clamp(slot.getInt(12), 0, SLOT_BYTES - HEADER_BYTES);
      slot.position(0).limit(HEADER_BYTES + length);
      if (number > saves && slot.getInt(0) == checksum(slot)) {
        saves = number;
        record = WitnessRecord.parseFrom(slot.position(HEADER_BYTES));
      }
    }
  }

  private static int checksum(ByteBuffer slot) {
    var crc = new CRC32C();
    crc.update(slot.slice(4, slot.limit() - 4));
    return (int) crc.getValue();
  }

  /** The last record that was read or saved. */
  public WitnessRecord record() {
    return record;
  }

  /** Whether other members can give back what this one has lost. */
  public boolean knowsOthers() {
    return record.getSeenCount() > 0 || record.hasAbstention();
  }

  /**
   * Returns whether the member may start although its log has lost its end. It then abstains.
   *
   * @param id a random number
   */
  public boolean acceptsLostEnd(long id) {
    return knowsOthers() && abstain(id, Abstention.Cause.LOG_SHORTENED);
  }

  /**
   * Makes the next start abstain.
   *
   * @param id a random number
   * @return false if the disk has no space for the file
   */
  public boolean abstain(long id, Abstention.Cause cause) {
    var abstention = Abstention.newBuilder().setId(id).setCause(cause);
    return record.hasAbstention() || save(record.toBuilder().setAbstention(abstention).build());
  }

  /**
   * Makes a record durable.
   *
   * @return false if the disk has no space for the file
   */
  public boolean save(WitnessRecord next) {
    byte[] bytes = next.toByteArray();
    var slot = ByteBuffer.allocate(HEADER_BYTES + bytes.length);
    slot.putInt(0).putLong(saves + 1).putInt(bytes.length).put(bytes).flip();
    if (slot.limit() > SLOT_BYTES) {
      throw new IllegalStateException("a witness record of " + bytes.length + " bytes");
    }
    try {
      var target = allocatedFile();
      target.write(slot.putInt(0, checksum(slot)), (saves + 1) % 2 * SLOT_BYTES);
      target.force();
    } catch (Disk.NoSpaceException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the file " + NAME + " beside the log", e);
    }
    saves++;
    record = next;
    return true;
  }

  private Disk.File allocatedFile() throws IOException {
    if (file == null) {
      file = disk.create(NAME);
    }
    if (!allocated) {
      file.allocate(2 * SLOT_BYTES);
      disk.sync();
      allocated = true;
    }
    return file;
  }

  @Override
  public void close() {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
