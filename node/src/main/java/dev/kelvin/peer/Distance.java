package dev.kelvin.peer;

import dev.kelvin.proto.peer.Stamps;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the shortest round trip to one member from the stamps on all frames. Under load, only a few
 * of thousands show the network alone, so occasional pings would take load for distance. The member
 * counts as further away if no frame of a whole period comes near that time. Thread-safe.
 */
@NullMarked
final class Distance {
  /** The two clocks could drift apart in a longer time. */
  private static final long MAX_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Two followers exchange only a few messages, and at a busy moment. */
  private static final int MIN_SAMPLES = 20;

  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** A busy machine does not delay every frame of a period by as much. */
  private static final long MIN_GROWTH_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private long theirNanos;
  private long arrivalNanos;
  private long shortestNanos;
  private long samples;
  private long periodStartNanos;
  private long periodShortestNanos;
  private long periodSamples;

  /** Called when the stream changes, because the member may have moved. */
  synchronized void reset() {
    theirNanos = 0;
    samples = 0;
    periodSamples = 0;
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
      addToPeriod(nanos, nowNanos);
    }
  }

  private void addToPeriod(long nanos, long nowNanos) {
    if (periodSamples++ == 0 || nanos < shortestNanos + MIN_GROWTH_NANOS) {
      periodStartNanos = nowNanos;
      periodShortestNanos = Long.MAX_VALUE;
      periodSamples = 1;
      return;
    }
    periodShortestNanos = Math.min(periodShortestNanos, nanos);
    if (periodSamples > MIN_SAMPLES && nowNanos - periodStartNanos >= PERIOD_NANOS) {
      shortestNanos = periodShortestNanos;
      periodSamples = 0;
    }
  }

  /** Returns 0 if the time is not known. */
  synchronized long roundTripMicros() {
    return samples < MIN_SAMPLES ? 0 : TimeUnit.NANOSECONDS.toMicros(shortestNanos);
  }
}
