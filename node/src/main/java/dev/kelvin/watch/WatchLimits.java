package dev.kelvin.watch;

/**
 * Limits for the memory that watches take, in bytes.
 *
 * @param queued changes that wait for the thread {@code kelvin-watch}; beyond this, all watches lag
 * @param answer size after which a response takes no further revision, and size of the parts in
 *     which a large revision is sent
 * @param walk changes that are read from the store before other watches have their turn
 * @param gathered events that are held at once for all watches together; also the limit for the
 *     lists in which watches collect them
 * @param held responses that clients have not read yet, for all streams together; beyond this,
 *     watches lag
 * @param keys keys of all watches; beyond this, clients can create no more
 */
public record WatchLimits(
    long queued, long answer, long walk, long gathered, long held, long keys) {
  private static final long EIGHTH_OF_HEAP = Runtime.getRuntime().maxMemory() / 8;

  public static final WatchLimits STANDARD =
      new WatchLimits(16 << 20, 256 << 10, 1 << 20, 16 << 20, EIGHTH_OF_HEAP, EIGHTH_OF_HEAP);
}
