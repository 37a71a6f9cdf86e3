package dev.kelvin.store.model;

import org.jspecify.annotations.NullMarked;

/**
 * What a read may take before it gives up, and its caller takes a way that can pause.
 *
 * @param keys its work, in scanned keys
 * @param responseBytes the keys and values that it returns
 * @param memoryOnly whether it gives up at the disk, at old revisions and among deleted rows
 */
@NullMarked
public record ReadBudget(int keys, int responseBytes, boolean memoryOnly) {
  public static final ReadBudget EVENT_LOOP = new ReadBudget(256, 64 << 10, true);
  public static final ReadBudget THREAD =
      new ReadBudget(Effort.SHORT.stepKeys, RangeCursor.SHORT_BYTES, false);
}
