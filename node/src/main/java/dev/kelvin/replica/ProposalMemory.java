package dev.kelvin.replica;

import dev.kelvin.memory.MemoryPool;
import dev.kelvin.memory.Reservation;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes of a member's own proposals and of forwarded ones together. Neither kind can
 * shut the other out: each can always have a quarter of the limit, or one proposal. Thread-safe.
 */
final class ProposalMemory {
  /** More would only wait for their timeout, or be dropped from the queues between members. */
  private static final long MAX_BYTES = 64 << 20;

  /** A share reserves nothing up to this size, so that threads do not contend for its lock. */
  private static final long SMALL_BYTES = 256 << 10;

  final Share own;
  final Share forwarded;
  private final MemoryPool pool;

  ProposalMemory(MemoryPool pool) {
    this.pool = pool;
    own = new Share();
    forwarded = new Share();
  }

  void close() {
    own.memory.close();
    forwarded.memory.close();
  }

  final class Share {
    private final AtomicLong bytes = new AtomicLong();
    private final Reservation memory = pool.reserve();

    boolean reserve(int size) {
      long taken = bytes.get() + size;
      if (taken > Math.max(size, Math.min(SMALL_BYTES, pool.reserveBytes()))) {
        long maxBytes = Math.min(MAX_BYTES, pool.limitBytes());
        if (taken > maxBytes / 4
            && Math.max(pool.usedBytes(), own.bytes.get() + forwarded.bytes.get()) + size
                > maxBytes) {
          pool.refused();
          return false;
        }
      }
      add(size);
      return true;
    }

    /** Corrects a reservation, or ends it with a negative size. */
    void add(long size) {
      long now = bytes.addAndGet(size);
      if (Math.max(now, now - size) > SMALL_BYTES) {
        count();
      }
    }

    private synchronized void count() {
      long now = bytes.get();
      memory.resize(now > SMALL_BYTES ? now : 0);
    }
  }
}
