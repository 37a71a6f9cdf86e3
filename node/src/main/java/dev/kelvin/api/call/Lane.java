package dev.kelvin.api.call;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The tasks of one tenant for one group of threads. Only a few are with the threads at a time, and
 * the others wait here. So tenants take turns. Thread-safe.
 */
@NullMarked
final class Lane {
  private final Predicate<Runnable> threads;
  private final int width;
  private final AtomicInteger allWaiting;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int running;

  /**
   * @param threads takes a task, unless the node stops
   * @param allWaiting the number of tasks in all lanes of these threads
   */
  Lane(Predicate<Runnable> threads, int width, AtomicInteger allWaiting) {
    this.threads = threads;
    this.width = width;
    this.allWaiting = allWaiting;
  }

  /** Whether this lane has less than half of the places that the others leave. */
  synchronized boolean hasRoom(int places) {
    return allWaiting.get() + waiting.size() < places;
  }

  /** Returns false if the node stops. */
  boolean execute(Runnable task) {
    synchronized (this) {
      if (running == width) {
        allWaiting.incrementAndGet();
        return waiting.add(task);
      }
      running++;
    }
    return start(task);
  }

  private boolean start(Runnable task) {
    return threads.test(
        () -> {
          try {
            task.run();
          } finally {
            next().ifPresent(this::start);
          }
        });
  }

  private synchronized Optional<Runnable> next() {
    if (waiting.isEmpty()) {
      running--;
    } else {
      allWaiting.decrementAndGet();
    }
    return Optional.ofNullable(waiting.poll());
  }
}
