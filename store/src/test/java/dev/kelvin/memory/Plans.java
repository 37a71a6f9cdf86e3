package dev.kelvin.memory;

/** Plans whose pools have known sizes, and do not borrow. */
public final class Plans {
  private static final long HEAP_BYTES = 1L << 40;

  private Plans() {}

  /** Each pool has so many bytes, and a quarter as much as its reserve. */
  public static MemoryPlan fixed(long bytes) {
    return new MemoryPlan(HEAP_BYTES, HEAP_BYTES, _ -> bytes, _ -> bytes);
  }

  public static MemoryPool pool(long bytes) {
    return fixed(bytes).pool(Pool.REQUESTS);
  }
}
