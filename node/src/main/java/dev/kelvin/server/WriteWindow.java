package dev.kelvin.server;

import dev.kelvin.owner.Turns;
import dev.kelvin.owner.Usage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How much work this member's clients may have on its way through the log. Nothing can pass there,
 * so this is how long a write or a linearizable read can wait behind others. Thread-safe.
 */
@NullMarked
final class WriteWindow {
  /** Enough to keep disks and threads busy with large batches. */
  private static final long ALONE_NANOS = TimeUnit.MILLISECONDS.toNanos(24);

  private static final long SHARED_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

  /** For this time after requests of two owners, the member counts as shared. */
  private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** With the spare room, the writes stay below the replica's limit for their number. */
  private static final int MAX_WRITES = 3000;

  private final LongSupplier roundTripMicros;
  private final Turns turns = new Turns(this::nanos, most -> most * 5 / 2, true);
  private volatile @Nullable Usage last;
  private volatile boolean changed;

  // Guarded by the turns.
  private long sharedUntilNanos = System.nanoTime();
  private long refreshAtNanos = System.nanoTime();
  private long roundTripNanos;
  private volatile long leastNanos = ALONE_NANOS / MAX_WRITES;

  WriteWindow(LongSupplier roundTripMicros) {
    this.roundTripMicros = roundTripMicros;
  }

  /** Called for each request. */
  void seen(Usage owner) {
    var before = last;
    if (before != owner) {
      last = owner;
      changed = before != null;
    }
  }

  /** What is on the network keeps no thread busy, so distance widens the window. */
  private long nanos() {
    long nowNanos = System.nanoTime();
    if (changed) {
      changed = false;
      sharedUntilNanos = nowNanos + MEMORY_NANOS;
    }
    if (nowNanos - refreshAtNanos >= 0) {
      refreshAtNanos = nowNanos + REFRESH_NANOS;
      roundTripNanos = TimeUnit.MICROSECONDS.toNanos(roundTripMicros.getAsLong());
      leastNanos = (ALONE_NANOS + roundTripNanos) / MAX_WRITES;
    }
    return (nowNanos - sharedUntilNanos < 0 ? SHARED_NANOS : ALONE_NANOS) + roundTripNanos;
  }

  /** Returns the part of the window that a write with so much work takes. */
  long weight(long workNanos) {
    return Math.max(workNanos, leastNanos);
  }

  Turns.Lane lane(Usage owner) {
    return turns.lane(owner);
  }
}
