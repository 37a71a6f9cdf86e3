package dev.kelvin.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.memory.Plans;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnswerRoomTest {
  private static final int RESPONSE_BYTES = 1000;

  /** While a stream starves, clients that read nothing are disconnected. */
  @ParameterizedTest
  @CsvSource({"1, false", "3, false", "50, false", "100, true"})
  void onlyManyClientsThatReadNothingStarveEachOther(int clients, boolean starved) {
    var room = new AnswerRoom(Plans.pool(32 << 20), () -> {});
    long[] each = {0};
    while (room.fits(() -> each[0])) {
      each[0] += RESPONSE_BYTES;
      room.hold((long) clients * RESPONSE_BYTES);
    }
    assertEquals(starved, room.starved());
  }
}
