package dev.kelvin.bench.load;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import org.HdrHistogram.AbstractHistogram;
import org.HdrHistogram.ConcurrentHistogram;

/**
 * Puts keys at a fixed rate while something else happens. Latency counts from the time when a put
 * was due, so a stall counts for every put that it delays.
 */
public final class PacedPuts {
  public static final int KEY_LENGTH = 16;

  private static final long PATIENCE_SECONDS = 5;

  /** Other puts have to wait, and the wait counts as latency. */
  private static final int MOST_UNDER_WAY = 10_000;

  /**
   * @param latency the latency of the acknowledged puts, in nanoseconds
   * @param failed the number of puts that were refused, or not answered in time
   * @param longestGap the longest time without an acknowledgement
   */
  public record Result(AbstractHistogram latency, long failed, Duration longestGap) {
    /** A percentile of the latency, in milliseconds; NaN if no put was acknowledged. */
    public double millis(double percentile) {
      return latency.getTotalCount() == 0
          ? Double.NaN
          : latency.getValueAtPercentile(percentile) / 1e6;
    }
  }

  private final Connections connections;
  private final Semaphore underWay = new Semaphore(MOST_UNDER_WAY);
  private final ConcurrentHistogram latency = new ConcurrentHistogram(3);
  private final LongAdder failed = new LongAdder();
  private final SteadyWriters.Gap gap = new SteadyWriters.Gap(System.nanoTime());
  private volatile boolean running = true;

  private PacedPuts(Connections connections) {
    this.connections = connections;
  }

  /** Puts small keys until {@code work} ends, and waits for the answers. */
  public static Result run(Connections connections, int perSecond, Work work)
      throws InterruptedException {
    return run(connections, perSecond, PacedPuts::small, work);
  }

  /** The same with other puts, which are made from their numbers. */
  public static Result run(
      Connections connections, int perSecond, IntFunction<PutRequest.Builder> put, Work work)
      throws InterruptedException {
    var puts = new PacedPuts(connections);
    var sender =
        Thread.ofPlatform().name("bench-puts").daemon().start(() -> puts.send(perSecond, put));
    try {
      work.run();
    } finally {
      puts.running = false;
    }
    sender.join();
    puts.underWay.acquire(MOST_UNDER_WAY);
    puts.gap.acknowledged(System.nanoTime());
    return new Result(puts.latency, puts.failed.sum(), puts.gap.longest());
  }

  private static PutRequest.Builder small(int number) {
    var key = ByteString.copyFrom(Template.key(number, KEY_LENGTH));
    return PutRequest.newBuilder().setKey(key).setValue(key);
  }

  private void send(int perSecond, IntFunction<PutRequest.Builder> put) {
    var schedule = new Schedule(System.nanoTime(), perSecond);
    for (int i = 0; running; i++) {
      long due = schedule.intended(i);
      Pause.until(due);
      underWay.acquireUninterruptibly();
      KVGrpc.newStub(connections.get(i))
          .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
          .put(
              put.apply(i).build(),
              new Answer<>(
                  _ -> {
                    long now = System.nanoTime();
                    latency.recordValue(now - due);
                    gap.acknowledged(now);
                    underWay.release();
                  },
                  () -> {
                    failed.increment();
                    underWay.release();
                  }));
    }
  }
}
