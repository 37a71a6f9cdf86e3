package dev.kelvin.server.check;

import dev.kelvin.error.ApiError;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.owner.Holding;
import dev.kelvin.request.Description;
import dev.kelvin.request.Keys;
import dev.kelvin.store.rocks.LongKeys;
import dev.kelvin.text.Bytes;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Limits the memory that the long keys of one owner take in the store's indexes. Any thread. */
@NullMarked
public final class LongKeyQuota {
  /** A merge of files takes some 16 times as much. */
  private static final long LIMIT_BYTES = MemoryPlan.PROCESS.heapBytes() / 32;

  /** A put writes the key into the table of newest versions, and into the history. */
  private static final int ROWS = 2;

  private final Holding holding = new Holding();

  /** Returns what a write can add. One that adds very much is taken while little is in use. */
  public static long cost(Description write) {
    long bytes =
        write.sum(
            keys -> keys.action() == Keys.Action.PUT ? LongKeys.bytesOf(keys.key().size()) : 0);
    return Math.min(ROWS * bytes, LIMIT_BYTES / 2);
  }

  /**
   * Counts a write, or returns why it is refused.
   *
   * @param takenBytes as {@link dev.kelvin.store.Reader#longKeyBytes} tells it
   * @param maxBytes the owner's limit for its data; 0 for none
   */
  public @Nullable ApiError refusal(long costBytes, long takenBytes, long maxBytes) {
    long ownLimit = maxBytes > 0 ? Math.min(maxBytes, LIMIT_BYTES) : LIMIT_BYTES;
    // Deletions and merges can take the store beyond the limit. An owner with few keys goes on
    // then.
    long countedBytes =
        takenBytes < 4 * LIMIT_BYTES ? Math.min(takenBytes, LIMIT_BYTES * 31 / 32) : takenBytes;
    return holding.tryAdd(costBytes, countedBytes, LIMIT_BYTES, ownLimit)
        ? null
        : ApiError.tooManyLongKeys(Bytes.size(ownLimit));
  }
}
