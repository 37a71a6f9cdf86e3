package dev.kelvin.replica;

import dev.kelvin.memory.MemoryPool;
import dev.kelvin.memory.Reservation;

/**
 * Limits the bytes of a member's own proposals and of forwarded ones together. Neither kind can
 * shut the other out: each can always have a quarter of the limit, or one proposal. Thread-safe.
 */
final class ProposalMemory {
  /** More would only wait for their timeout, or be dropped from the queues between members. */
  private static final long MAX_BYTES = 64 << 20;

  final Share own;
  final Share forwarded;

  ProposalMemory(MemoryPool pool) {
    own = new Share(pool.reserve());
    forwarded = new Share(pool.reserve());
  }

  void close() {
    own.memory.close();
    forwarded.memory.close();
  }

  record Share(Reservation memory) {
    boolean reserve(int size) {
      var pool = memory.pool();
      if (pool.usedBytes() + size <= MAX_BYTES && memory.tryGrow(size)) {
        return true;
      }
      if (memory.bytes() + size > Math.max(size, Math.min(MAX_BYTES, pool.limitBytes()) / 4)) {
        pool.refused();
        return false;
      }
      memory.add(size);
      return true;
    }

    /** Corrects a reservation, or ends it with a negative size. */
    void add(long size) {
      memory.add(size);
    }
  }
}
