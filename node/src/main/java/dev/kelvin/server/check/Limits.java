package dev.kelvin.server.check;

/**
 * The limits for requests of clients.
 *
 * @param maxRequestBytes size of a request that goes through the log
 * @param maxTxnOps compares of a transaction, or operations of one of its branches. A nested
 *     transaction can use what the transaction around it leaves of this number.
 * @param quotaBytes space that the store may use; 0 for no quota
 */
public record Limits(int maxRequestBytes, int maxTxnOps, long quotaBytes) {

  public Limits {
    if (maxRequestBytes < 1 || maxTxnOps < 1 || quotaBytes < 0) {
      throw new IllegalArgumentException(
          "limits must be positive: " + maxRequestBytes + ", " + maxTxnOps + ", " + quotaBytes);
    }
  }

  /** Limits without a quota. */
  public Limits(int maxRequestBytes, int maxTxnOps) {
    this(maxRequestBytes, maxTxnOps, 0);
  }
}
