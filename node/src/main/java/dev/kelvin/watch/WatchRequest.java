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

  /** The objects of a watch, and of its places in the stream and the index. */
  private static final int OBJECT_BYTES = 400;

  int heapBytes() {
    return OBJECT_BYTES + key.size() + rangeEnd.size();
  }
}
