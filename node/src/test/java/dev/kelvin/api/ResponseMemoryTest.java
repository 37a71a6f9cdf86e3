package dev.kelvin.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ResponseMemoryTest {
  private final ResponseMemory memory = new ResponseMemory(10);
  private final List<String> served = new ArrayList<>();

  private boolean take(String name, long bytes) {
    return memory.take(bytes, 0, () -> false, () -> served.add(name));
  }

  @Test
  void responsesWaitForMemoryInOrderOfArrival() {
    take("a", 6);
    take("b", 6);
    take("c", 1);
    assertEquals(List.of("a"), served, "a small one must not starve a large one");
    memory.giveBack(6);
    assertEquals(List.of("a", "b", "c"), served);
    assertEquals(7, memory.taken());
  }

  @Test
  void aResponseThatFailsToStartReturnsItsMemory() {
    take("a", 10);
    memory.take(
        10,
        0,
        () -> false,
        () -> {
          throw new OutOfMemoryError("unable to create native thread");
        });
    take("c", 10);
    memory.giveBack(10);
    assertEquals(List.of("a", "c"), served);
    assertEquals(10, memory.taken());
  }

  @Test
  void aCancelledRequestTakesNoMemory() {
    var gone = new AtomicBoolean();
    take("a", 10);
    memory.take(10, 0, gone::get, () -> served.add("b"));
    take("c", 10);
    gone.set(true);
    memory.giveBack(10);
    assertEquals(List.of("a", "c"), served);
  }

  @Test
  void thousandsOfWaitingResponsesAreServedWithoutRecursion() {
    take("a", 10);
    for (int i = 0; i < 10_000; i++) {
      memory.take(
          10,
          0,
          () -> false,
          () -> {
            served.add("waited");
            memory.giveBack(10);
          });
    }
    memory.giveBack(10);
    assertEquals(10_001, served.size());
    assertEquals(0, memory.taken());
  }

  @Test
  void theMemoryOfWaitingRequestsIsLimited() {
    var gone = new AtomicBoolean();
    take("a", 10);
    int large = 3 << 20;
    assertTrue(memory.take(1, large, gone::get, () -> served.add("b")));
    assertTrue(memory.take(1, large, gone::get, () -> served.add("c")));
    assertFalse(memory.take(1, large, gone::get, () -> served.add("d")));
    gone.set(true);
    assertTrue(memory.take(1, large, () -> false, () -> served.add("e")));
    memory.giveBack(10);
    assertEquals(List.of("a", "e"), served);
  }

  @Test
  void aCancelledRequestDoesNotHoldUpSmallerOnes() {
    var gone = new AtomicBoolean();
    take("a", 2);
    memory.take(10, 0, gone::get, () -> served.add("b"));
    take("c", 2);
    gone.set(true);
    take("d", 2);
    assertEquals(List.of("a", "c", "d"), served);
  }
}
