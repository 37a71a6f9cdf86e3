package dev.kelvin.bench.load;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Writers that put keys all the time, each with one write at a time. They continue when a server
 * fails. After a failed call, a writer pauses and repeats the put at the next endpoint, until it is
 * acknowledged or the time limit has passed. A put is repeated with the same key and value, so the
 * repetition does not change the data.
 */
public final class SteadyWriters implements AutoCloseable {
  /** Receives each acknowledgement. Several threads call it. */
  public interface Acknowledgements {
    /**
     * @param sentNanos when the acknowledged try was sent, as a time of {@link System#nanoTime}
     */
    void acknowledged(String key, String value, long revision, long sentNanos);
  }

  /**
   * @param prefix the prefix of all keys; ends with a slash
   * @param interval the pause between two writes of one writer
   * @param attempt the time limit for one call
   * @param patience the time limit for one write, with all its calls
   */
  public record Plan(
      String prefix, int writers, Duration interval, Duration attempt, Duration patience) {}

  private static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Plan plan;
  private final Connections connections;
  private final Acknowledgements acknowledgements;
  private final List<Thread> threads = new ArrayList<>();
  private final LongAdder givenUp = new LongAdder();
  private final LongAdder failedAttempts = new LongAdder();
  private final Gap gap = new Gap(System.nanoTime());
  private volatile boolean running = true;

  /**
   * Starts the writers.
   *
   * @param connections one connection to each endpoint
   */
  public SteadyWriters(Plan plan, Connections connections, Acknowledgements acknowledgements) {
    this.plan = plan;
    this.connections = connections;
    this.acknowledgements = acknowledgements;
    for (int i = 0; i < plan.writers; i++) {
      int writer = i;
      threads.add(
          Thread.ofPlatform().name("bench-writer-" + i).daemon().start(() -> write(writer)));
    }
  }

  /** The longest time in which no write of any writer was acknowledged. */
  public Duration longestGap() {
    return gap.longest();
  }

  /** The number of calls that were refused, or not answered in time. */
  public long failedAttempts() {
    return failedAttempts.sum();
  }

  /**
   * The number of writes that were not acknowledged within the time limit. Their outcome is
   * unknown.
   */
  public long givenUp() {
    return givenUp.sum();
  }

  private void write(int writer) {
    int endpoint = writer;
    for (long sequence = 0; running; sequence++) {
      String key = plan.prefix + writer + "/" + sequence;
      endpoint = put(key, Long.toString(sequence), endpoint);
      LockSupport.parkNanos(plan.interval.toNanos());
    }
  }

  /** Writes a key. Returns the endpoint for the next write. */
  private int put(String key, String value, int first) {
    var request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .build();
    long end = System.nanoTime() + plan.patience.toNanos();
    long pause = SHORTEST_PAUSE_NANOS;
    int endpoint = first;
    while (running && System.nanoTime() < end) {
      long sent = System.nanoTime();
      try {
        var answer =
            KVGrpc.newBlockingStub(connections.get(endpoint))
                .withDeadlineAfter(plan.attempt.toNanos(), TimeUnit.NANOSECONDS)
                .put(request);
        gap.acknowledged(System.nanoTime());
        acknowledgements.acknowledged(key, value, answer.getHeader().getRevision(), sent);
        return endpoint;
      } catch (StatusRuntimeException e) {
        failedAttempts.increment();
        // Another member may accept the write, whatever the error is. The time limit ends the
        // tries.
        endpoint = (endpoint + 1) % connections.size();
        // Otherwise gRPC would wait for a second or longer before it connects to a failed server
        // again.
        connections.get(endpoint).resetConnectBackoff();
        LockSupport.parkNanos(pause);
        pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
      }
    }
    if (running) {
      givenUp.increment();
    }
    return endpoint;
  }

  @Override
  public void close() {
    running = false;
    for (var thread : threads) {
      try {
        LockSupport.unpark(thread);
        thread.join(plan.attempt.plusSeconds(1));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
    gap.acknowledged(System.nanoTime());
  }

  /**
   * Measures the longest time between two acknowledgements. The start and the end also count as
   * acknowledgements.
   */
  public static final class Gap {
    private long last;
    private long longest;

    public Gap(long start) {
      this.last = start;
    }

    public synchronized void acknowledged(long nanoTime) {
      longest = Math.max(longest, nanoTime - last);
      last = Math.max(last, nanoTime);
    }

    public synchronized Duration longest() {
      return Duration.ofNanos(longest);
    }
  }
}
