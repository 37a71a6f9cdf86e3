package dev.kelvin.watch;

import dev.kelvin.memory.MemoryPool;
import dev.kelvin.memory.Reservation;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the memory for responses that clients have not read yet. All streams share it. The less is
 * left, the less a single stream can use, so that clients that read nothing leave some for the
 * others. Thread-safe.
 */
final class AnswerRoom {
  /** A stream can use this fraction (1/64) of the memory that is left. */
  private static final int SHARE = 64;

  private static final long SMALLEST_ANSWER = 16 << 10;

  private final MemoryPool pool;
  private final Runnable wake;
  private final Reservation held;

  /** The part of {@link #held} that is in {@link Watches#oversized} responses. */
  private final AtomicLong oversized = new AtomicLong();

  /** Whether such a response was refused since there was room for one. */
  private volatile boolean oversizedWanted;

  /** Whether a stream found too little memory since some was released. */
  private volatile boolean wanted;

  /**
   * Whether such a stream could hold twice as much if the others held none. A stream that comes
   * closer to that limit waits for its own client.
   */
  private volatile boolean starved;

  /**
   * @param wake called when memory is released after a stream found too little
   */
  AnswerRoom(MemoryPool pool, Runnable wake) {
    this.pool = pool;
    held = pool.reserve();
    this.wake = wake;
  }

  /**
   * Adds the bytes of responses that were queued. A negative number releases bytes that a client
   * has taken.
   */
  void hold(long bytes) {
    held.add(bytes);
    if (bytes < 0 && wanted) {
      wanted = false;
      starved = false;
      wake.run();
    }
  }

  /**
   * Returns whether a stream can queue more responses. If not, {@code wake} is called once memory
   * is released.
   *
   * @param ofStream returns the bytes that the stream holds now
   */
  boolean fits(LongSupplier ofStream) {
    if (mayHold(ofStream)) {
      return true;
    }
    long own = ofStream.getAsLong();
    if (2 * own < (pool.limitBytes() - own) / SHARE) {
      starved = true;
    }
    wanted = true;
    // Check again: memory that was released in the meantime did not cause a call of wake.
    return mayHold(ofStream);
  }

  private boolean mayHold(LongSupplier ofStream) {
    return ofStream.getAsLong() < share();
  }

  /** Like {@link #hold}, for the part of these bytes that is in oversized responses. */
  void holdOversized(long bytes) {
    oversized.addAndGet(bytes);
    if (oversizedWanted && mayHoldOversized()) {
      oversizedWanted = false;
      wake.run();
    }
  }

  /**
   * Like {@link #fits}, and required in addition for an oversized response. A few of these could
   * take all memory, so they get only three quarters.
   */
  boolean fitsOversized() {
    if (mayHoldOversized()) {
      return true;
    }
    oversizedWanted = true;
    return mayHoldOversized();
  }

  private boolean mayHoldOversized() {
    return oversized.get() <= pool.limitBytes() * 3 / 4;
  }

  /**
   * Returns the size in bytes for a response that can be cut anywhere.
   *
   * @param largest size while there is enough memory
   */
  long answer(long largest) {
    return Math.min(largest, Math.max(SMALLEST_ANSWER, share()));
  }

  private long share() {
    return (pool.limitBytes() - held.bytes()) / SHARE;
  }

  /** Returns whether a stream waits for memory that others hold. */
  boolean starved() {
    return starved || (oversizedWanted && !mayHoldOversized());
  }

  /** Must be called now and then, because other pools do not tell when they free memory. */
  void wakeIfWanted() {
    if (wanted || oversizedWanted) {
      wake.run();
    }
  }
}
