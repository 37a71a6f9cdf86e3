package dev.kelvin.login;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoginQueueTest {
  private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1);
  private LoginQueue queue = new LoginQueue(thread, thread);
  private final BlockingQueue<String> done = new LinkedBlockingQueue<>();
  private final CountDownLatch gate = new CountDownLatch(1);

  @AfterEach
  void stop() {
    thread.shutdownNow();
  }

  private boolean add(String user, String name, boolean succeeds) {
    return queue.add(
        user,
        new LoginQueue.Task() {
          @Override
          public boolean run() {
            done.add(name);
            return succeeds;
          }

          @Override
          public boolean isQuick() {
            return name.startsWith("quick");
          }

          @Override
          public boolean isAbandoned() {
            return name.startsWith("gone");
          }

          @Override
          public void expire() {
            done.add(name + " expired");
          }
        });
  }

  private void holdTheThread() {
    thread.execute(
        () -> {
          try {
            gate.await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private String next() throws InterruptedException {
    return done.poll(10, TimeUnit.SECONDS);
  }

  @Test
  void thereIsNoThreadBeforeTheFirstTask() throws Exception {
    assertEquals(0, thread.getPoolSize());
    add("a", "a1", true);
    assertEquals("a1", next());
  }

  @Test
  void onlyALoneTaskPassesTheThreadsWithALowPriority() throws Exception {
    var prompt = new ArrayList<Runnable>();
    queue = new LoginQueue(thread, prompt::add);
    holdTheThread();
    add("a", "a1", true);
    add("b", "b1", true);
    prompt.forEach(Runnable::run);
    assertEquals(List.of("a1"), List.copyOf(done));
  }

  @Test
  void usersTakeTurns() throws Exception {
    holdTheThread();
    for (var name : List.of("a1", "a2", "a3", "b1", "b2")) {
      assertTrue(add(name.substring(0, 1), name, true));
    }
    assertEquals(5, queue.waiting());
    gate.countDown();
    for (var name : List.of("a1", "b1", "a2", "b2", "a3")) {
      assertEquals(name, next());
    }
  }

  @Test
  void quickTasksDoNotWaitForTheirTurn() throws Exception {
    holdTheThread();
    add("a", "a1", true);
    add("b", "b1", true);
    add("a", "quick 1", true);
    add("a", "quick 2", true);
    gate.countDown();
    for (var name : List.of("a1", "quick 1", "quick 2", "b1")) {
      assertEquals(name, next());
    }
  }

  @Test
  void noTimeGoesIntoTasksForWhichNobodyWaits() throws Exception {
    holdTheThread();
    add("a", "gone 1", true);
    add("a", "gone 2", true);
    add("a", "a1", true);
    add("b", "b1", true);
    gate.countDown();
    for (var name : List.of("gone 1 expired", "gone 2 expired", "a1", "b1")) {
      assertEquals(name, next());
    }
  }

  @Test
  void onlyTheUserWhoFailedWaits() throws Exception {
    holdTheThread();
    add("a", "a1", false);
    add("a", "a2", false);
    add("b", "b1", true);
    add("b", "b2", true);
    long start = System.nanoTime();
    gate.countDown();
    for (var name : List.of("a1", "b1", "b2", "a2")) {
      assertEquals(name, next());
    }
    assertTrue(System.nanoTime() - start >= TimeUnit.MILLISECONDS.toNanos(100));
    assertFalse(queue.isClear("a"), "its failures are remembered");
  }

  @Test
  void oneUserLeavesRoomForOthers() {
    holdTheThread();
    int added = 0;
    while (add("a", "", true)) {
      added++;
    }
    assertEquals(LoginQueue.MAX_WAITING / 2, added);
    while (add("user " + added, "", true)) {
      added++;
    }
    assertEquals(LoginQueue.MAX_WAITING, added);
    assertEquals(LoginQueue.MAX_WAITING, queue.waiting());
    gate.countDown();
  }
}
