package dev.kelvin.server.cache;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Counts the connections and requests of one TCP server since the start of the node. */
public final class TcpServerMeter {
  /** How a request ended. */
  public enum Result {
    OK,
    NOT_FOUND,
    ERROR
  }

  private final String protocol;
  private final AtomicLong connections = new AtomicLong();
  private final LongAdder accepted = new LongAdder();
  private final LongAdder refused = new LongAdder();
  private final LongAdder timedOut = new LongAdder();
  private final LongAdder[] results = {new LongAdder(), new LongAdder(), new LongAdder()};

  TcpServerMeter(String protocol) {
    this.protocol = protocol;
  }

  /** {@code cache} or {@code json}. */
  public String protocol() {
    return protocol;
  }

  /** Number of open connections. */
  public long connections() {
    return connections.get();
  }

  /** Number of connections that were accepted, including closed ones. */
  public long accepted() {
    return accepted.sum();
  }

  /** Number of connections that were closed because the node had no room for them. */
  public long refused() {
    return refused.sum();
  }

  /** Number of connections that were closed because the client sent or read too slowly. */
  public long timedOut() {
    return timedOut.sum();
  }

  /** Number of requests with this result. */
  public long answered(Result result) {
    return results[result.ordinal()].sum();
  }

  void opened() {
    connections.incrementAndGet();
    accepted.increment();
  }

  void refuse() {
    refused.increment();
  }

  void closed() {
    connections.decrementAndGet();
  }

  void slow() {
    timedOut.increment();
  }

  void count(Result result) {
    results[result.ordinal()].increment();
  }
}
