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
 * @param unsplit whether these parts are {@linkplain WatchSink#piece pieces of one response}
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
    long partBytes,
    boolean unsplit) {
  /** The usual {@code partBytes}: what RPC libraries accept by default, less a header. */
  public static final long MAX_PART_BYTES = (4 << 20) - 1024;

  /** The objects of a watch, and of its places in the stream and the index. */
  private static final int OBJECT_BYTES = 400;

  /** For a sink that takes the parts of a revision as responses of their own. */
  public WatchRequest(
      long watch,
      ByteString key,
      ByteString rangeEnd,
      long start,
      boolean noPut,
      boolean noDelete,
      boolean previous,
      boolean progress,
      long partBytes) {
    this(watch, key, rangeEnd, start, noPut, noDelete, previous, progress, partBytes, false);
  }

  /**
   * The start for a client that cannot read the events before a first revision. It can read the
   * state before that revision, so a watch from there begins with what follows.
   */
  public long start(long firstRevision) {
    return start > 0 && start == firstRevision - 1 ? firstRevision : start;
  }

  int heapBytes() {
    return OBJECT_BYTES + key.size() + rangeEnd.size();
  }
}
