package dev.kelvin.memory;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The reservations that wait for one pool, in the order of their arrival. Thread-safe. It holds no
 * lock while it calls their owners, who have locks of their own.
 */
final class WaitQueue {
  private static final Logger LOG = Logger.getLogger(WaitQueue.class);

  /** The most memory that the waiting requests themselves take. */
  private static final long MAX_WAITING_BYTES = 8 << 20;

  private static final int WAITER_BYTES = 512;

  /** Nobody tells the queue when a client leaves, or when another pool frees shared memory. */
  private static final Executor TIMER =
      CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS, Runnable::run);

  private record Waiter(
      Reservation reservation,
      long bytes,
      int requestBytes,
      BooleanSupplier gone,
      AtomicReference<@Nullable Consumer<Boolean>> then) {
    boolean isAnswered() {
      return then.get() == null;
    }
  }

  private final MemoryPool pool;
  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

  /** Those of them that can also take the reserve, and so pass the others. */
  private final Queue<Waiter> urgent = new ConcurrentLinkedQueue<>();

  private final AtomicLong waitingBytes = new AtomicLong();

  /** Calls of {@link #serve} that are not done. The thread of the first does them all. */
  private final AtomicInteger rounds = new AtomicInteger();

  private final AtomicBoolean timerSet = new AtomicBoolean();

  /** With those of all shares of the pool. */
  private final AtomicLong allWaitingBytes;

  /** Those of them that have waiters, or had some a moment ago. */
  private final Set<WaitQueue> active;

  /**
   * @param whole the queue of the pool of which this one is a share
   */
  WaitQueue(MemoryPool pool, @Nullable WaitQueue whole) {
    this.pool = pool;
    active = whole == null ? ConcurrentHashMap.newKeySet() : whole.active;
    allWaitingBytes = whole == null ? new AtomicLong() : whole.allWaitingBytes;
  }

  /** A share gets the same part of what the others leave as of the pool. */
  private boolean isOverfull() {
    long own = waitingBytes.get();
    return own > (MAX_WAITING_BYTES - allWaitingBytes.get() + own) * pool.eighths() / 8;
  }

  private void count(long bytes) {
    waitingBytes.addAndGet(bytes);
    allWaitingBytes.addAndGet(bytes);
  }

  boolean isEmpty() {
    return waitingBytes.get() == 0;
  }

  boolean anyWaits() {
    return allWaitingBytes.get() > 0;
  }

  /** The waiters of all shares. */
  int size() {
    return active.stream().mapToInt(queue -> queue.waiters.size()).sum();
  }

  /** As {@link Reservation#await}. */
  Runnable add(
      Reservation reservation,
      long bytes,
      int requestBytes,
      BooleanSupplier gone,
      Consumer<Boolean> then) {
    var waiter =
        new Waiter(
            reservation, bytes, requestBytes + WAITER_BYTES, gone, new AtomicReference<>(then));
    count(waiter.requestBytes);
    if (isOverfull()) {
      dropGone();
    }
    if (isOverfull()) {
      pool.refused();
      drop(waiter);
    } else {
      waiters.add(waiter);
      active.add(this);
      if (reservation.fitsReserve(bytes)) {
        urgent.add(waiter);
      }
      serve();
      setTimer();
    }
    return () -> {
      drop(waiter);
      serve();
    };
  }

  /** Passes free memory on to those who wait, in all shares. */
  void serveAll() {
    if (anyWaits()) {
      active.forEach(WaitQueue::serve);
    }
  }

  private void serve() {
    if (!isEmpty() && rounds.getAndIncrement() == 0) {
      for (int due = 1; due > 0; due = rounds.addAndGet(-due)) {
        serve(urgent, this::offerReserve);
        serve(waiters, this::offerPool);
      }
    }
  }

  private static void serve(Queue<Waiter> queue, Consumer<Waiter> offer) {
    for (var first = queue.peek(); first != null; first = queue.peek()) {
      if (!first.isAnswered()) {
        offer.accept(first);
      }
      if (!first.isAnswered()) {
        return;
      }
      queue.remove(first);
    }
  }

  private void offerReserve(Waiter waiter) {
    if (pool.tryTakeReserve(waiter.bytes)) {
      answer(waiter, 0, waiter.bytes);
    }
  }

  private void offerPool(Waiter waiter) {
    boolean hopeless = pool.isHopeless();
    boolean alone =
        pool.isIdle()
            || (waiter.bytes > pool.limitBytes() && pool.usedBytes() < pool.limitBytes() / 4);
    if (waiter.gone.getAsBoolean()) {
      drop(waiter);
    } else if (pool.tryTake(waiter.bytes) || (alone && pool.tryTakeAlone(waiter.bytes))) {
      answer(waiter, waiter.bytes, 0);
    } else if (hopeless) {
      // Leases and watches can keep the missing memory for ever.
      pool.refused();
      drop(waiter);
    }
  }

  private void drop(Waiter waiter) {
    answer(waiter, 0, 0);
  }

  /** Ends a wait with the bytes that were taken for it, from the pool or from its reserve. */
  private void answer(Waiter waiter, long bytes, long reserveBytes) {
    var then = waiter.then.getAndSet(null);
    boolean granted =
        then != null && bytes + reserveBytes > 0 && waiter.reservation.accept(bytes, reserveBytes);
    if (!granted) {
      pool.giveBack(bytes, reserveBytes);
    }
    if (then == null) {
      return;
    }
    count(-waiter.requestBytes);
    try {
      then.accept(granted);
    } catch (RejectedExecutionException stopping) {
      waiter.reservation.close();
    } catch (RuntimeException | Error e) {
      LOG.error("A request could not go on", e);
      waiter.reservation.close();
    }
  }

  private void dropGone() {
    for (var waiter : waiters) {
      if (waiter.gone.getAsBoolean()) {
        drop(waiter);
      }
    }
    waiters.removeIf(Waiter::isAnswered);
    urgent.removeIf(Waiter::isAnswered);
  }

  private void setTimer() {
    if (active.contains(this) && !timerSet.getAndSet(true)) {
      TIMER.execute(
          () -> {
            timerSet.set(false);
            dropGone();
            serve();
            active.remove(this);
            if (!waiters.isEmpty()) {
              active.add(this);
            }
            setTimer();
          });
    }
  }
}
