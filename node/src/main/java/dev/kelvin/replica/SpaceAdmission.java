package dev.kelvin.replica;

import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.GrowthCheck;
import java.util.List;

/**
 * Decides which commands a leader refuses to propose while disk space is short: those that add
 * data. The decision is made before the proposal, so that all members apply the same entries. A
 * command is parsed only while space is short.
 */
final class SpaceAdmission {
  private final DiskSpace space;
  private final CommandCodec codec;
  private long admittedBytes;

  SpaceAdmission(DiskSpace space, CommandCodec codec) {
    this.space = space;
    this.codec = codec;
  }

  /**
   * Whether a write is waiting for disk space. Later proposals must then not wait until it is done.
   */
  boolean writeWaits() {
    return space.anyWaits();
  }

  /** Whether a command that is refused should be tried again, because space is coming back. */
  boolean makesRoom() {
    return space.makesRoom();
  }

  /** Counts the command unless it is refused. */
  boolean refuses(byte[] command) {
    if (!hasRoom(0) && GrowthCheck.adds(codec, command)) {
      space.refused();
      return true;
    }
    admittedBytes += command.length;
    return false;
  }

  /** Counts the commands if there is room for all of them. */
  boolean takesAll(List<byte[]> commands) {
    long bytes = 0;
    for (var command : commands) {
      bytes += command.length;
    }
    boolean fits = hasRoom(bytes);
    admittedBytes += fits ? bytes : 0;
    return fits;
  }

  private boolean hasRoom(long bytes) {
    return !space.isShort() && admittedBytes + bytes <= space.limitBytes();
  }

  /** The bytes of all commands that were counted. */
  long admittedBytes() {
    return admittedBytes;
  }

  /** Reports that the commands up to an earlier {@link #admittedBytes} are applied or dropped. */
  void applied(long bytes) {
    space.applied(bytes);
  }
}
