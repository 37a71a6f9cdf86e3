package dev.kelvin.server.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoopTimeTest {
  private static final long MICROSECOND = 1000;

  private long nanos;
  private long readNanos;
  private final LoopTime time = new LoopTime(() -> nanos, () -> readNanos);

  /** The loop always has a read to do. It takes ten microseconds to pass one on. */
  @ParameterizedTest
  @CsvSource({"100, 50", "1500, 50", "30000, 2"})
  void readsGetTheirShareOfALoop(long readMicros, long percent) {
    for (; nanos < TimeUnit.SECONDS.toNanos(30); nanos += MICROSECOND * 10) {
      time.run(
          () -> {
            nanos += readMicros * MICROSECOND;
            readNanos += readMicros * MICROSECOND;
            return null;
          },
          took -> assertEquals(readMicros * MICROSECOND, took));
    }
    assertEquals(percent, Math.round(100.0 * readNanos / nanos));
  }
}
