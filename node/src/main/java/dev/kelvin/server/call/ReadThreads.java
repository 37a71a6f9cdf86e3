package dev.kelvin.server.call;

import dev.kelvin.owner.Turns;
import dev.kelvin.owner.Usage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One group of threads for reads, which owners take in {@link Turns}. Each is charged for the time
 * that its reads take. Thread-safe.
 */
@NullMarked
final class ReadThreads {
  private final ExecutorService threads;
  private final Turns turns;

  /** Whether a thread has finished a read, and has no next one yet. Guarded by {@link #turns}. */
  private boolean free;

  private @Nullable Read next;

  private record Read(Usage usage, Turns.Lane lane, Runnable task) {}

  /**
   * @param count the threads that one owner can keep busy
   * @param spare further threads for other owners
   */
  ReadThreads(String name, int count, int spare) {
    turns = new Turns(() -> count, most -> most + spare);
    threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name(name, 0).factory());
  }

  Turns.Lane lane(Usage usage) {
    return turns.lane(usage);
  }

  /** Returns false if the node stops. */
  boolean execute(Usage usage, Turns.Lane lane, Runnable task) {
    var read = new Read(usage, lane, task);
    if (threads.isShutdown()) {
      return false;
    }
    try {
      if (lane.tryStart(1) > 0) {
        threads.execute(() -> work(read));
      } else {
        lane.add(1, _ -> start(read));
      }
      return true;
    } catch (RejectedExecutionException closed) {
      return false;
    }
  }

  /** A thread that is awake takes the read, because to wake another costs more than many a read. */
  private void start(Read read) {
    if (free) {
      free = false;
      next = read;
    } else {
      threads.execute(() -> work(read));
    }
  }

  private void work(Read first) {
    for (var read = first; read != null; read = finish(read)) {
      long beginNanos = System.nanoTime();
      try {
        read.task.run();
      } catch (RuntimeException | Error e) {
        Thread.currentThread()
            .getUncaughtExceptionHandler()
            .uncaughtException(Thread.currentThread(), e);
      }
      read.usage.charge(System.nanoTime() - beginNanos);
    }
  }

  private @Nullable Read finish(Read read) {
    synchronized (turns) {
      if (threads.isShutdown()) {
        return null;
      }
      free = true;
      next = null;
      read.lane.release(1);
      free = false;
      return next;
    }
  }

  /** Drops the reads that have not started. */
  void stop() {
    synchronized (turns) {
      threads.shutdownNow();
    }
  }

  void awaitEnd() throws InterruptedException {
    var _ = threads.awaitTermination(5, TimeUnit.SECONDS);
  }
}
