package dev.kelvin.server.etcd.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.memory.Plans;
import dev.kelvin.memory.Reservation;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RequestWindowTest {
  private final Reservation memory =
      Plans.pool(3000 * StreamMessage.Unencoded.OVERHEAD_BYTES).reserve();

  /** A stream whose client sends all the time. */
  private final class Stream {
    final AtomicInteger asked = new AtomicInteger();
    final RequestWindow window = new RequestWindow(asked::incrementAndGet, memory);

    /** Returns how many requests the stream takes while its client reads nothing. */
    int fill() {
      int open = 0;
      window.next(0);
      while (asked.get() > open) {
        window.next(++open);
      }
      return open;
    }
  }

  @Test
  void clientsThatDoNotReadLeaveEachOtherStreamSomeRequests() {
    assertEquals(2048, new Stream().fill());
    assertEquals(3000 - (2048 - 16) + 16, new Stream().fill());
    var last = new Stream();
    assertEquals(16, last.fill());
    last.window.update(15);
    assertEquals(17, last.asked.get());
    last.window.update(0);
    assertEquals(17, last.asked.get(), "the request that was asked for has not arrived");
  }

  @Test
  void memoryComesBackWhenAClientReadsOrGoes() {
    var reading = new Stream();
    var going = new Stream();
    reading.fill();
    going.fill();
    assertTrue(reading.window.holdsScarceMemory());
    assertFalse(new Stream().window.holdsScarceMemory());
    reading.window.update(0);
    assertFalse(going.window.holdsScarceMemory());
    going.window.close();
    going.window.next(100);
    assertEquals(0, memory.bytes());
  }
}
