package dev.kelvin.peer;

import org.jspecify.annotations.NullMarked;

/**
 * What is known about the way to other members.
 *
 * @param roundTripMicros the round-trip time without load; 0 if it is not measured yet
 * @param format the frame format of the last stream
 */
@NullMarked
public record LinkState(long roundTripMicros, int format) {
  public static final LinkState UNKNOWN = new LinkState(0, MessageCodec.MIN_VERSION);

  /** Returns the longer round trip and the older format. */
  LinkState worst(LinkState other) {
    return new LinkState(
        Math.max(roundTripMicros, other.roundTripMicros), Math.min(format, other.format));
  }
}
