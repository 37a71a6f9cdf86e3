package dev.kelvin.api;

/**
 * The limits for requests of clients.
 *
 * @param maxRequestBytes size of a request that goes through the log
 * @param maxTxnOps compares of a transaction, or operations of one of its branches. A nested
 *     transaction can use what the transaction around it leaves of this number.
 * @param quotaBytes space that the store may use; 0 for no quota
 */
public record Limits(int maxRequestBytes, int maxTxnOps, long quotaBytes) {
  /** Read once, because the JVM's number changes a little as the heap grows. */
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  private static final long IDLE_BYTES = 32 << 20;

  /** The objects of a lease on the leader, which any voter can become. */
  private static final int LEASE_BYTES = 320;

  private static final int MIN_LEASES = 10_000;

  public Limits {
    if (maxRequestBytes < 1 || maxTxnOps < 1 || quotaBytes < 0) {
      throw new IllegalArgumentException(
          "limits must be positive: " + maxRequestBytes + ", " + maxTxnOps + ", " + quotaBytes);
    }
  }

  /** The most memory that the Java heap of this node can have. */
  long heapBytes() {
    return HEAP_BYTES;
  }

  /** Leases can take half of the heap that an idle node leaves free. */
  public int maxLeases() {
    return Math.clamp((HEAP_BYTES - IDLE_BYTES) / 2 / LEASE_BYTES, MIN_LEASES, Integer.MAX_VALUE);
  }

  /** Limits without a quota. */
  public Limits(int maxRequestBytes, int maxTxnOps) {
    this(maxRequestBytes, maxTxnOps, 0);
  }
}
