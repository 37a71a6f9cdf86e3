package dev.kelvin.replica;

import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.GrowthCheck;

/**
 * Decides which commands a leader refuses to propose while disk space is short: those that add
 * data. The decision is made before the proposal, so that all members apply the same entries. A
 * command is parsed only while space is short.
 */
final class SpaceAdmission {
  private final DiskSpace space;
  private final CommandCodec codec;

  SpaceAdmission(DiskSpace space, CommandCodec codec) {
    this.space = space;
    this.codec = codec;
  }

  boolean spaceIsShort() {
    return space.isShort();
  }

  /**
   * Whether a write is waiting for disk space. Later proposals must then not wait until it is done.
   */
  boolean writeWaits() {
    return space.anyWaits();
  }

  boolean refuses(byte[] command) {
    return space.isShort() && GrowthCheck.adds(codec, command);
  }
}
