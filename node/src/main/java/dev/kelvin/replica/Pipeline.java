package dev.kelvin.replica;

import org.jspecify.annotations.NullMarked;

/**
 * How much work a member has on its way to the others at once. Between close members, a request
 * loses little if it waits for the previous round, and larger batches save CPU. Between distant
 * members, that wait would cost up to a round trip.
 *
 * @param depth the number of rounds that may begin during one round trip
 */
@NullMarked
record Pipeline(int depth) {
  private static final long MICROS_PER_ROUND = 500;
  private static final int MAX_DEPTH = 64;

  static Pipeline over(long roundTripMicros) {
    return new Pipeline(Math.clamp(Math.ceilDiv(roundTripMicros, MICROS_PER_ROUND), 1, MAX_DEPTH));
  }

  boolean distant() {
    return depth > 1;
  }

  /**
   * The limit on batches of proposals, and on those of reads. Some travel while others are worked
   * on.
   */
  int maxBatches() {
    return 2 * depth;
  }
}
