package dev.kelvin.watch;

import com.google.protobuf.ByteString;

/**
 * A client's request to create a watch.
 *
 * @param watch ID that the client wants; 0 for any free one
 * @param key first key; empty for the first key of all
 * @param rangeEnd end of the range; empty for a single key, one zero byte for all keys from {@code
 *     key} on
 * @param start first revision; 0 for new events only
 * @param partBytes size of a revision's events, in bytes, above which they are sent in several
 *     parts
 */
public record WatchRequest(
    long watch,
    ByteString key,
    ByteString rangeEnd,
    long start,
    boolean noPut,
    boolean noDelete,
    boolean previous,
    boolean progress,
    long partBytes) {
  /**
   * The {@code partBytes} of clients that did not ask for parts: 4 MiB, which RPC libraries accept
   * by default, less the header of a response. So these clients get parts only if they could not
   * receive the whole.
   */
  public static final long UNASKED_PART_BYTES = (4 << 20) - 1024;

  /** A watch with short keys counts as this much, so that their number has a limit, too. */
  private static final int MIN_KEY_BYTES = 128;

  /** What the watch takes of {@link WatchLimits#keys}. */
  int keyBytes() {
    return Math.max(MIN_KEY_BYTES, key.size() + rangeEnd.size());
  }
}
