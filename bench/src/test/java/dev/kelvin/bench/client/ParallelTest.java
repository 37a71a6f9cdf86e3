package dev.kelvin.bench.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ParallelTest {
  @Test
  void eachCallIsMadeOnce() throws InterruptedException {
    var made = new ConcurrentLinkedQueue<Integer>();
    Parallel.each(List.of("a", "b", "c"), 1000, (_, number) -> made.add(number));
    assertEquals(IntStream.range(0, 1000).boxed().toList(), made.stream().sorted().toList());
  }

  @Test
  void aWrongAnswerEndsTheRunWhileAnotherClientWaits() {
    var answer = new CountDownLatch(1);
    Parallel.Call<String> call =
        (_, number) -> {
          Expect.number(number, 0);
          answer.await();
        };
    var failure =
        assertThrows(IllegalStateException.class, () -> Parallel.each(List.of("a", "b"), 2, call));
    answer.countDown();
    assertTrue(failure.getMessage().contains("1 in place of 0"), failure.getMessage());
  }
}
