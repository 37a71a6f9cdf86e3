package dev.kelvin.cli.history;

import org.jspecify.annotations.NullMarked;

/** Divides a sequence of changes into transactions that a node accepts. */
@NullMarked
final class TransactionSizes {
  /** Nodes accept 1.5 MiB by default. */
  private static final int MAX_BYTES = 1 << 20;

  private static final int OPERATION_BYTES = 64;

  private final int maxOperations;
  private long transactions;
  private int operations;
  private long bytes;

  TransactionSizes(int maxOperations) {
    this.maxOperations = maxOperations;
  }

  /** Counts a change, and returns whether it begins a transaction. */
  boolean add(Change change) {
    // The key is in the comparison, too.
    long changeBytes =
        OPERATION_BYTES + 2L * change.key().size() + change.after().getValue().size();
    boolean begins =
        transactions == 0 || operations == maxOperations || bytes + changeBytes > MAX_BYTES;
    if (begins) {
      transactions++;
      operations = 0;
      bytes = 0;
    }
    operations++;
    bytes += changeBytes;
    return begins;
  }

  long transactions() {
    return transactions;
  }
}
