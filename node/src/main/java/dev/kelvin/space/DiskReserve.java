package dev.kelvin.space;

import dev.kelvin.store.rocks.StoreSizes;
import org.jspecify.annotations.NullMarked;

/**
 * The disk space that a node keeps free for deletes and compaction.
 *
 * @param baseBytes the reserve of an empty store
 * @param fixed whether the user has set it. Otherwise it grows with the store.
 */
@NullMarked
public record DiskReserve(long baseBytes, boolean fixed) {
  public long bytes(StoreSizes store) {
    return fixed ? baseBytes : baseBytes + store.mergeBytes() + store.deletionBytes();
  }
}
