package dev.kelvin.cli.etcdctl;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Client;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.Method;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.client.UnknownOutcomeException;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Puts random keys from many connections, and measures their latencies. Thread-safe. */
@NullMarked
final class PutLoad {
  /**
   * @param puts the most that are sent
   * @param limit the time over which they are spread; zero to send them as fast as possible
   */
  record Plan(int clients, int puts, Duration limit, int keyBytes, int valueBytes) {}

  private final Plan plan;
  private final ByteString prefix;
  private final Session session;
  private final DoubleSummaryStatistics seconds = new DoubleSummaryStatistics();
  private final Map<String, Integer> errors = new TreeMap<>();
  private double squaredSeconds;
  private int begun;
  private long beginNanos;
  private long endNanos;
  private volatile boolean stopped;

  PutLoad(Plan plan, ByteString prefix, Session session) {
    this.plan = plan;
    this.prefix = prefix;
    this.session = session;
  }

  /** Returns when all puts have ended. Connections and logins come before the measurement. */
  void run() {
    var clients = IntStream.range(0, plan.clients()).mapToObj(this::client).toList();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var probe = RangeRequest.newBuilder().setKey(prefix.concat(Keys.ZERO)).build();
      clients.forEach(client -> client.call(Method.RANGE, probe));
      beginNanos = System.nanoTime();
      clients.stream()
          .map(client -> CompletableFuture.runAsync(() -> send(client), threads))
          .toList()
          .forEach(CompletableFuture::join);
      endNanos = System.nanoTime();
    } finally {
      clients.forEach(Client::close);
    }
  }

  /** Lets the puts that are under way end, and begins no more. */
  void stop() {
    stopped = true;
  }

  boolean isStopped() {
    return stopped;
  }

  private Client client(int number) {
    List<Endpoint> endpoints = new ArrayList<>(session.endpoints());
    Collections.rotate(endpoints, number);
    return session.client(endpoints, session.timeout());
  }

  private void send(Client client) {
    var value = ByteString.copyFrom(new byte[plan.valueBytes()]);
    var key = new byte[plan.keyBytes()];
    for (int put = next(); put < plan.puts() && !stopped; put = next()) {
      long limitNanos = plan.limit().toNanos();
      LockSupport.parkNanos(beginNanos + limitNanos / plan.puts() * put - System.nanoTime());
      long sentNanos = System.nanoTime();
      if (limitNanos > 0 && sentNanos - beginNanos > limitNanos) {
        return;
      }
      ThreadLocalRandom.current().nextBytes(key);
      var request = PutRequest.newBuilder().setKey(prefix.concat(ByteString.copyFrom(key)));
      try {
        client.call(Method.PUT, request.setValue(value).build());
        done((System.nanoTime() - sentNanos) / 1e9);
      } catch (ServerException | NoEndpointException | UnknownOutcomeException e) {
        failed(String.valueOf(e.getMessage()));
      }
    }
  }

  private synchronized int next() {
    session.progress("%d of %d puts".formatted(seconds.getCount(), plan.puts()));
    return begun++;
  }

  private synchronized void done(double latencySeconds) {
    seconds.accept(latencySeconds);
    squaredSeconds += latencySeconds * latencySeconds;
  }

  private synchronized void failed(String error) {
    errors.merge(error, 1, Integer::sum);
  }

  /** How often each error has occurred. */
  synchronized Map<String, Integer> errors() {
    return new TreeMap<>(errors);
  }

  synchronized double putsPerSecond() {
    return seconds.getCount() * 1e9 / (endNanos - beginNanos);
  }

  synchronized double slowestSeconds() {
    return Math.max(0, seconds.getMax());
  }

  synchronized double deviationSeconds() {
    double mean = seconds.getAverage();
    return Math.sqrt(Math.max(0, squaredSeconds / Math.max(1, seconds.getCount()) - mean * mean));
  }
}
