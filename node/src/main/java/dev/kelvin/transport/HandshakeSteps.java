package dev.kelvin.transport;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the computations of one connection's TLS handshake on shared threads, and limits the time
 * that the client takes in between. A crowd of clients is admitted one after the other: older
 * handshakes go first, and none fails because it had to wait for a thread. Used only on the event
 * loop of the connection.
 */
final class HandshakeSteps implements Executor {
  private static final int LOOKUP_THREADS = 16;

  /** How often the client's time is checked while a step is unfinished. */
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Step(long sinceNanos, Runnable work) implements Runnable, Comparable<Step> {
    @Override
    public void run() {
      work.run();
    }

    @Override
    public int compareTo(Step other) {
      return Long.signum(sinceNanos - other.sinceNanos);
    }
  }

  private final Executor threads;
  private final Channel channel;
  private final Runnable timedOut;
  private final long beginNanos = System.nanoTime();

  /** When the client's time is up. It moves by the time that each step takes. */
  private final AtomicLong deadlineNanos;

  /** Number of steps that wait or run. */
  private final AtomicInteger steps = new AtomicInteger();

  private volatile boolean started;
  private Future<?> timer;
  private boolean over;

  /**
   * @param threads from {@link #threads}
   * @param patience time that the client may take in all
   * @param timedOut called when it has taken longer
   */
  HandshakeSteps(Executor threads, Channel channel, Duration patience, Runnable timedOut) {
    this.threads = threads;
    this.channel = channel;
    this.timedOut = timedOut;
    deadlineNanos = new AtomicLong(beginNanos + patience.toNanos());
    checkAfter(patience.toNanos());
  }

  /**
   * Makes the threads for the handshakes of a port. Each step takes milliseconds, for which it must
   * not hold up an event loop. The threads end when they have nothing to do.
   *
   * @param lookups whether handshakes may wait for DNS. There are more threads then, so that a
   *     client whose name cannot be found does not hold up the others.
   */
  static Executor threads(boolean lookups) {
    int threads =
        lookups ? LOOKUP_THREADS : Math.min(2, Runtime.getRuntime().availableProcessors());
    var executor =
        new ThreadPoolExecutor(
            threads,
            threads,
            10,
            TimeUnit.SECONDS,
            new PriorityBlockingQueue<>(),
            Thread.ofPlatform().name("tls-", 1).daemon().factory());
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  /** A step after the handshake, such as for new keys, waits like a new handshake. */
  @Override
  public void execute(Runnable work) {
    long now = System.nanoTime();
    steps.incrementAndGet();
    threads.execute(
        new Step(
            over ? now : beginNanos,
            () -> {
              started = true;
              if (channel.isOpen()) {
                work.run();
              }
              deadlineNanos.addAndGet(System.nanoTime() - now);
              steps.decrementAndGet();
            }));
  }

  /** Whether a thread has taken the first step. */
  boolean started() {
    return started;
  }

  private void checkAfter(long nanos) {
    timer = channel.eventLoop().schedule(this::check, nanos, TimeUnit.NANOSECONDS);
  }

  private void check() {
    long leftNanos = steps.get() > 0 ? RECHECK_NANOS : deadlineNanos.get() - System.nanoTime();
    if (leftNanos > 0) {
      checkAfter(leftNanos);
    } else {
      timedOut.run();
    }
  }

  /** Called when the handshake has succeeded or failed. */
  void end() {
    over = true;
    timer.cancel(false);
  }
}
