package dev.kelvin.api;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Limits the memory for the parts of all {@link RangePages}. A part reserves memory before it is
 * read, and then keeps its actual size until the client has received it. When unread parts take
 * half of the memory, further ones are small, so that many more clients can pause. Any thread.
 */
final class PartMemory {
  private static final long PART_BYTES = 512 << 10;
  private static final long SMALL_PART_BYTES = 32 << 10;

  private final ResponseMemory memory;
  private final Duration patience;
  private final AtomicLong unread = new AtomicLong();

  /** For a part that ends with the largest value. It is always free unless memory is scarce. */
  private final long reservation;

  PartMemory(ResponseLimits limits, int maxRequestBytes) {
    memory = new ResponseMemory(limits.bytes());
    patience = limits.patience();
    reservation = Math.min(PART_BYTES + maxRequestBytes, limits.bytes() / 2);
  }

  /** How long a client may receive nothing while memory is {@link #exhausted}. */
  Duration patience() {
    return patience;
  }

  /** Whether ranges wait because of unread parts. */
  boolean exhausted() {
    return scarce() && memory.anyWaits();
  }

  private boolean scarce() {
    return unread.get() > memory.most() / 2;
  }

  /** The size of keys and values at which the next part should end. */
  long partBytes() {
    return scarce() ? SMALL_PART_BYTES : PART_BYTES;
  }

  /** As {@link ResponseMemory#take}. The reservation must end with {@link #settle}. */
  boolean reserve(int requestBytes, BooleanSupplier gone, Runnable then) {
    return memory.take(reservation, requestBytes, gone, then);
  }

  /**
   * Ends a reservation.
   *
   * @param bytes size of the part, which is taken until {@link #giveBack}; 0 if there is none
   */
  void settle(long bytes) {
    unread.addAndGet(bytes);
    // Negative for a value that is larger than the reservation.
    memory.giveBack(reservation - bytes);
  }

  void giveBack(long bytes) {
    unread.addAndGet(-bytes);
    memory.giveBack(bytes);
  }
}
