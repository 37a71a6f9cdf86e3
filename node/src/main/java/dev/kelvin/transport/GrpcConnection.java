package dev.kelvin.transport;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.NullMarked;

/**
 * A client's gRPC connection, for work outside its calls: finding out why the client is silent, and
 * asking it to connect again. Thread-safe.
 */
@NullMarked
public final class GrpcConnection {
  private static final AttributeKey<GrpcConnection> KEY =
      AttributeKey.valueOf(GrpcConnection.class, "grpc");

  /** What has come of a ping. */
  public enum Echo {
    ANSWERED,
    /** The host has taken it, but the process does not answer. */
    UNANSWERED,
    UNDELIVERED,
    CLOSED
  }

  private final Channel channel;
  private final ClientConnection counted;
  private final Runnable ping;
  private final Set<Runnable> streamEnds = ConcurrentHashMap.newKeySet(2);
  private volatile long pingedNanos = System.nanoTime();
  private volatile boolean called;
  private volatile boolean moved;

  private GrpcConnection(Channel channel, ClientConnection counted, Runnable ping) {
    this.channel = channel;
    this.counted = counted;
    this.ping = ping;
  }

  /**
   * Notes that a connection speaks gRPC. Ignores channels within the process.
   *
   * @param ping runs on the event loop
   */
  public static void begin(Channel channel, Runnable ping) {
    ClientConnection.of(channel)
        .ifPresent(
            counted -> channel.attr(KEY).setIfAbsent(new GrpcConnection(channel, counted, ping)));
  }

  public static Optional<GrpcConnection> of(Channel channel) {
    return Optional.ofNullable(channel.attr(KEY).get());
  }

  /**
   * Sends a ping, unless the client has not answered the last one. For one thread at a time.
   *
   * @return when that ping was sent
   */
  public long ping() {
    if (hasAnswered(pingedNanos)) {
      pingedNanos = System.nanoTime();
      onEventLoop(ping);
    }
    return pingedNanos;
  }

  private boolean hasAnswered(long sentNanos) {
    return counted.readNanos - sentNanos > 0;
  }

  private void onEventLoop(Runnable action) {
    try {
      channel.eventLoop().execute(action);
    } catch (RejectedExecutionException e) {
      // The member stops, which closes the connection.
    }
  }

  /** Tells what has come of a ping. Can read a file of the system. */
  public Echo echo(long sentNanos, SendQueues queues) {
    if (!channel.isOpen()) {
      return Echo.CLOSED;
    }
    if (hasAnswered(sentNanos)) {
      return Echo.ANSWERED;
    }
    return queues.isUnacknowledged(channel) ? Echo.UNDELIVERED : Echo.UNANSWERED;
  }

  /** Notes how a stream ends when its client is sent away. The result takes that back. */
  public Runnable addStream(Runnable end) {
    streamEnds.add(end);
    return () -> streamEnds.remove(end);
  }

  /** Notes that the client uses this connection, and does not just keep it in reserve. */
  public void called() {
    called = true;
  }

  boolean isUsed() {
    return called && !moved;
  }

  /** Asks the client to make its new calls on another connection. Its streams go on here. */
  void goAway() {
    moved = true;
    // grpc-java sends GOAWAY, and closes when the last call has ended.
    onEventLoop(
        () -> {
          var _ = channel.close();
        });
  }

  void endStreams() {
    onEventLoop(() -> List.copyOf(streamEnds).forEach(Runnable::run));
  }
}
