package dev.kelvin.peer;

import dev.kelvin.proto.peer.Stamps;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the shortest round trip to one member from the stamps on all frames. Under load, only a few
 * of thousands show the network alone, so occasional pings would take load for distance.
 * Thread-safe.
 */
@NullMarked
final class Distance {
  /** The two clocks could drift apart in a longer time. */
  private static final long MAX_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Two followers exchange only a few messages, and at a busy moment. */
  private static final int MIN_SAMPLES = 20;

  private long theirNanos;
  private long arrivalNanos;
  private long shortestNanos;
  private long samples;

  /** Called when the stream changes, because the member may have moved. */
  synchronized void reset() {
    theirNanos = 0;
    samples = 0;
  }

  synchronized Stamps stamp(long nowNanos) {
    long heldNanos = nowNanos - arrivalNanos;
    boolean recent = theirNanos != 0 && heldNanos < MAX_HOLD_NANOS;
    return Stamps.newBuilder()
        .setSentNanos(nowNanos)
        .setEchoNanos(recent ? theirNanos + heldNanos : 0)
        .build();
  }

  synchronized void received(Stamps stamps, long nowNanos) {
    theirNanos = stamps.getSentNanos();
    arrivalNanos = nowNanos;
    long nanos = nowNanos - stamps.getEchoNanos();
    if (stamps.getEchoNanos() != 0 && nanos > 0) {
      shortestNanos = samples++ == 0 ? nanos : Math.min(shortestNanos, nanos);
    }
  }

  /** Returns 0 if the time is not known. Earlier releases send no stamps. */
  synchronized long roundTripMicros() {
    return samples < MIN_SAMPLES ? 0 : TimeUnit.NANOSECONDS.toMicros(shortestNanos);
  }
}
