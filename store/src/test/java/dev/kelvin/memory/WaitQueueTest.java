package dev.kelvin.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class WaitQueueTest {
  private final MemoryPool pool = Plans.pool(100);
  private final List<String> answers = Collections.synchronizedList(new ArrayList<>());
  private final AtomicBoolean gone = new AtomicBoolean();

  private Reservation await(String name, long bytes) {
    return await(name, bytes, 0, () -> false);
  }

  private Reservation await(String name, long bytes, int requestBytes, BooleanSupplier isGone) {
    var reservation = pool.reserve();
    reservation.await(
        bytes, requestBytes, isGone, granted -> answers.add(granted ? name : "not " + name));
    return reservation;
  }

  /** The thread of the timer may be the one that serves the queue. */
  private void assertAnswers(String... expected) {
    assertTimeoutPreemptively(
        Duration.ofSeconds(10),
        () -> {
          while (answers.size() < expected.length) {
            Thread.sleep(1);
          }
        });
    assertEquals(Set.of(expected), Set.copyOf(answers));
  }

  @Test
  void aSmallReservationDoesNotStarveALargeOne() {
    var first = await("a", 60);
    await("b", 60);
    await("c", 10);
    assertAnswers("a");
    assertFalse(pool.reserve().tryGrow(1));
    assertTrue(pool.reserveUrgent().tryGrow(25));
    first.close();
    assertAnswers("a", "b", "c");
    assertEquals(95, pool.usedBytes());
  }

  @Test
  void anOwnerThatFailsToStartReturnsItsMemory() {
    var first = await("a", 100);
    pool.reserve()
        .await(
            100,
            0,
            () -> false,
            _ -> {
              throw new OutOfMemoryError("unable to create native thread");
            });
    await("c", 100);
    first.close();
    assertAnswers("a", "c");
    assertEquals(100, pool.usedBytes());
  }

  @Test
  void whoIsGoneOrClosedTakesNothingAndHoldsUpNobody() {
    await("a", 20);
    await("b", 100, 0, gone::get);
    await("c", 100).close();
    await("d", 20);
    gone.set(true);
    assertAnswers("a", "not b", "not c", "d");
    assertEquals(40, pool.usedBytes());
    assertEquals(0, pool.refusals());
  }

  @Test
  void thousandsAreServedWithoutRecursion() throws InterruptedException {
    var first = await("a", 100);
    var served = new CountDownLatch(10_000);
    for (int i = 0; i < 10_000; i++) {
      var next = pool.reserve();
      next.await(
          100,
          0,
          () -> false,
          _ -> {
            next.close();
            served.countDown();
          });
    }
    first.close();
    assertTrue(served.await(10, TimeUnit.SECONDS));
    assertEquals(0, pool.usedBytes() + pool.refusals());
  }

  @Test
  void theMemoryOfWaitingRequestsIsLimited() {
    var first = await("a", 100);
    List.of("b", "c", "d").forEach(name -> await(name, 1, 3 << 20, gone::get));
    assertAnswers("a", "not d");
    gone.set(true);
    await("e", 1, 3 << 20, () -> false);
    first.close();
    assertAnswers("a", "not b", "not c", "not d", "e");
    assertEquals(1, pool.refusals());
  }
}
