package dev.kelvin.peer;

import dev.kelvin.meter.Histogram;
import java.util.concurrent.atomic.LongAdder;

/** Measures the traffic with one other member and the round-trip time. Thread-safe. */
public final class PeerMeter {
  private final LongAdder sentBytes = new LongAdder();
  private final LongAdder receivedBytes = new LongAdder();
  private final LongAdder sentFailures = new LongAdder();
  private final LongAdder receivedFailures = new LongAdder();

  /** etcd's buckets: 0.1 ms, doubled up to 3.3 s. */
  private final Histogram roundTrips = Histogram.exponential(0.0001, 2, 16);

  final Distance distance = new Distance();

  volatile boolean shortOfSpace;
  private volatile boolean connected;

  void sent(long bytes) {
    sentBytes.add(bytes);
  }

  void received(long bytes) {
    receivedBytes.add(bytes);
  }

  void sendFailed() {
    sentFailures.increment();
  }

  void receiveFailed() {
    receivedFailures.increment();
  }

  void connected(boolean now) {
    connected = now;
  }

  /** The bytes of peer messages and snapshots, without the overhead of gRPC. */
  public long sentBytes() {
    return sentBytes.sum();
  }

  /** Counted like {@link #sentBytes}. */
  public long receivedBytes() {
    return receivedBytes.sum();
  }

  /**
   * Streams to the member that broke or could not be opened, and messages that were dropped because
   * the queue was full.
   */
  public long sentFailures() {
    return sentFailures.sum();
  }

  /** Streams from the member that broke, and frames from the member that were refused. */
  public long receivedFailures() {
    return receivedFailures.sum();
  }

  /** The round-trip times in seconds. */
  public Histogram roundTrips() {
    return roundTrips;
  }

  /** Whether messages can be sent to the member now. */
  public boolean connected() {
    return connected;
  }
}
