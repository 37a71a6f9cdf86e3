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
public final class GrpcConnection implements Spreading.Connection {
  private static final AttributeKey<GrpcConnection> KEY =
      AttributeKey.valueOf(GrpcConnection.class, "grpc");

  /** A stream that its client opens again when it ends. */
  public interface Stream {
    /** Whether the client would then go on without its application's notice. Can read the disk. */
    boolean isResumable();

    void endForMove();
  }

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
  private final String host;
  private final Runnable ping;
  private final Set<Stream> streams = ConcurrentHashMap.newKeySet(2);
  private volatile long pingedNanos = System.nanoTime();
  private volatile boolean called;
  private volatile boolean moved;

  private GrpcConnection(Channel channel, ClientConnection counted, Runnable ping) {
    this.channel = channel;
    this.counted = counted;
    this.ping = ping;
    host = ClientAddresses.of(channel).getHost();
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

  /** Lets a stream have a say in whether the connection moves. The result takes that back. */
  public Runnable add(Stream stream) {
    streams.add(stream);
    return () -> streams.remove(stream);
  }

  @Override
  public String host() {
    return host;
  }

  @Override
  public boolean isStreaming() {
    return counted.isStreaming();
  }

  @Override
  public boolean tryMove() {
    if (moved || !channel.isOpen() || !streams.stream().allMatch(Stream::isResumable)) {
      return false;
    }
    move();
    return true;
  }

  /** Notes that the client uses this connection, and does not just keep it in reserve. */
  public void called() {
    called = true;
  }

  boolean isUsed() {
    return called && !moved;
  }

  /** Asks a client that has made calls to connect again, because this member serves no more. */
  public void dismiss() {
    if (isUsed()) {
      move();
    }
  }

  private void move() {
    goAway();
    endStreams();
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
    onEventLoop(() -> List.copyOf(streams).forEach(Stream::endForMove));
  }
}
