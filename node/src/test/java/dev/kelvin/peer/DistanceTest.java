package dev.kelvin.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DistanceTest {
  private static final long THEIR_CLOCK_AHEAD_NANOS = 123_456_789_000L;

  private final Distance ours = new Distance();
  private final Distance theirs = new Distance();
  private long nowNanos = 1;

  private void exchange(int times, long oneWayMillis, long heldMillis) {
    for (int i = 0; i < times; i++) {
      theirs.received(ours.stamp(nowNanos), after(oneWayMillis) + THEIR_CLOCK_AHEAD_NANOS);
      ours.received(theirs.stamp(after(heldMillis) + THEIR_CLOCK_AHEAD_NANOS), after(oneWayMillis));
    }
  }

  private long after(long millis) {
    nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    return nowNanos;
  }

  @Test
  void neitherLoadNorALateAnswerLooksLikeDistance() {
    exchange(5, 30, 100);
    assertEquals(0, ours.roundTripMicros());
    for (int i = 0; i < 10; i++) {
      exchange(2, 1, 100);
      exchange(40, 30, 0);
    }
    assertEquals(2000, ours.roundTripMicros());
    assertEquals(2000, theirs.roundTripMicros());
  }

  @Test
  void aMemberCanMoveAway() {
    exchange(50, 1, 0);
    ours.reset();
    exchange(50, 10, 0);
    assertEquals(20_000, ours.roundTripMicros());
  }

  @Test
  void aDistanceCanComeAndGoOnTheSameStream() {
    exchange(50, 1, 0);
    exchange(200, 10, 0);
    assertEquals(20_000, ours.roundTripMicros());
    exchange(1, 1, 0);
    assertEquals(2000, ours.roundTripMicros());
  }

  @Test
  void oldStampsAreNotEchoed() {
    exchange(50, 1, 60_000);
    assertEquals(0, ours.roundTripMicros());
  }
}
