package dev.kelvin.replica;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes of a member's own proposals and of forwarded ones together. Neither kind can
 * shut the other out: each can always have a quarter of the limit, or one proposal. Thread-safe.
 */
final class ProposalMemory {
  final Share own = new Share();
  final Share forwarded = new Share();

  private final long maxBytes;

  ProposalMemory(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  final class Share {
    private final AtomicLong bytes = new AtomicLong();

    boolean reserve(int size) {
      long taken = bytes.addAndGet(size);
      if (taken <= Math.max(size, maxBytes / 4)
          || own.bytes.get() + forwarded.bytes.get() <= maxBytes) {
        return true;
      }
      add(-size);
      return false;
    }

    /** Corrects a reservation, or ends it with a negative size. */
    void add(long size) {
      bytes.addAndGet(size);
    }
  }
}
