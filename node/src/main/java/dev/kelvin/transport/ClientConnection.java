package dev.kelvin.transport;

import dev.kelvin.owner.Owner;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A connection as {@link ClientConnections} counts it. Its server tells it who uses it, and for
 * what. The static methods ignore channels within the process, and must be called on the event loop
 * of the channel.
 */
@NullMarked
public final class ClientConnection extends ChannelDuplexHandler {
  private static final AttributeKey<ClientConnection> KEY =
      AttributeKey.valueOf(ClientConnection.class, "counted");

  /** The objects and the smallest buffers of a connection, also those of its relay. */
  private static final int PLAIN_BYTES = 12 << 10;

  private static final int TLS_BYTES = 6 << 10;

  /** Longer than a write can wait for its turn and for a leader. */
  private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(20);

  private static final long DRAIN_CHECK_MILLIS = 50;

  /** What a server that takes several calls at once does for an eviction. On the event loop. */
  public interface Calls {
    /** Accepts no further calls. */
    void refuseFurther();

    /** Returns how many accepted calls are not answered yet. */
    int open();
  }

  private final ClientConnections all;

  /** A connection can be chosen for closing before it has an event loop. */
  private final CompletableFuture<Channel> registered = new CompletableFuture<>();

  // Used only on the event loop.

  /** Null if the client waits for each answer, as with HTTP/1.1. */
  private @Nullable Calls calls;

  /** Whether the client has sent something since the last answer. */
  private boolean unanswered;

  /** Unlike {@link #streams}, this counts on after an eviction. */
  private int endlessCalls;

  private boolean evicted;

  /** When bytes have last passed. */
  volatile long usedNanos = System.nanoTime();

  private volatile boolean sentAway;

  /** When the client has last sent bytes. */
  volatile long readNanos = usedNanos;

  // Changed with the lock of ClientConnections held.

  volatile Owner owner;
  int descriptors = 1;
  int heapBytes = PLAIN_BYTES;
  int streams;
  boolean closing;

  /** An earlier value of {@link #usedNanos}, by which {@link ConnectionsByOwner} sorts. */
  long sortedNanos = usedNanos;

  final long number;

  ClientConnection(ClientConnections all, Channel channel, long number) {
    this.all = all;
    this.number = number;
    owner = new Owner(Owner.Kind.ADDRESS, ClientAddresses.of(channel.remoteAddress()).getHost());
    channel.attr(KEY).set(this);
  }

  static Optional<ClientConnection> of(Channel channel) {
    return Optional.ofNullable(channel.attr(KEY).get());
  }

  boolean isDismissible() {
    return grpc().map(GrpcConnection::isUsed).orElse(true);
  }

  /** Asks the client to make its new calls on another connection. Any thread. */
  void goAway() {
    sentAway = true;
    grpc().ifPresent(GrpcConnection::goAway);
  }

  /** Whether a drain has come to this connection. One of HTTP/1.1 learns that with an answer. */
  public static boolean isSentAway(Channel channel) {
    return of(channel).filter(connection -> connection.sentAway).isPresent();
  }

  /** Makes the client open its streams again. Any thread. */
  void endStreams() {
    grpc().ifPresent(GrpcConnection::endStreams);
    if (grpc().isEmpty() && isStreaming()) {
      cutOff();
    }
  }

  private boolean isStreaming() {
    synchronized (all) {
      return streams > 0;
    }
  }

  Optional<GrpcConnection> grpc() {
    return Optional.ofNullable(registered.getNow(null)).flatMap(GrpcConnection::of);
  }

  /** Gives a connection to the first user or tenant that one of its calls names. */
  public static void identify(Channel channel, Supplier<Owner> ofCall) {
    var connection = channel.attr(KEY).get();
    if (connection != null && connection.owner.kind() == Owner.Kind.ADDRESS) {
      var owner = ofCall.get();
      if (owner.kind() != Owner.Kind.ADDRESS) {
        connection.all.give(connection, owner);
      }
    }
  }

  /**
   * Notes a call that can go on forever, until {@link #endStream}.
   *
   * @return false if there is no room for it
   */
  public static boolean beginStream(Channel channel) {
    var connection = channel.attr(KEY).get();
    if (connection == null) {
      return true;
    }
    boolean room = connection.all.beginStream(connection);
    connection.endlessCalls += room ? 1 : 0;
    return room;
  }

  public static void endStream(Channel channel) {
    var connection = channel.attr(KEY).get();
    if (connection != null) {
      connection.endlessCalls--;
      connection.all.endStream(connection);
    }
  }

  /** Sets how the calls end before the connection is closed for lack of room. */
  public static void beforeEviction(Channel channel, Calls calls) {
    var connection = channel.attr(KEY).get();
    if (connection != null) {
      connection.calls = calls;
    }
  }

  static void beginTls(Channel channel) {
    var connection = channel.attr(KEY).get();
    if (connection != null) {
      connection.all.addBytes(connection, TLS_BYTES);
    }
  }

  /**
   * Takes a descriptor for the relay of a connection to the HTTP port.
   *
   * @param connect runs on any thread when the descriptor is free
   */
  public static void beginRelay(Channel client, Runnable connect) {
    var connection = client.attr(KEY).get();
    connection.all.addDescriptor(connection);
    connection.all.whenFree(connect);
  }

  /** Counts the HTTP port's end of a relay as a part of the client's connection. */
  public static void joinRelay(Channel end) {
    var client = ClientAddresses.relayedClient(end);
    if (client != null) {
      var connection = client.attr(KEY).get();
      connection.all.merge(end.attr(KEY).getAndSet(connection), connection);
    }
  }

  /** Closes when the accepted calls are answered, except those without an end. Any thread. */
  void evict() {
    onEventLoop(
        channel -> {
          evicted = true;
          if (calls != null) {
            calls.refuseFurther();
          }
          if (isBusy() && channel.isOpen()) {
            all.drain(this);
            closeWhenIdle(channel, System.nanoTime() + DRAIN_NANOS);
          } else {
            closeNow(channel);
          }
        });
  }

  /** Closes without waiting for calls any longer. Any thread. */
  void cutOff() {
    onEventLoop(ClientConnection::closeNow);
  }

  private void onEventLoop(Consumer<Channel> action) {
    var _ =
        registered.thenAccept(channel -> channel.eventLoop().execute(() -> action.accept(channel)));
  }

  private boolean isBusy() {
    return (calls != null ? calls.open() : unanswered ? 1 : 0) > endlessCalls;
  }

  private void closeWhenIdle(Channel channel, long deadlineNanos) {
    long seenNanos = usedNanos;
    Runnable check =
        () -> {
          // An answer that has just been written needs a moment to leave.
          boolean idle = !isBusy() && usedNanos == seenNanos;
          if (idle || !channel.isOpen() || System.nanoTime() - deadlineNanos > 0) {
            closeNow(channel);
          } else {
            closeWhenIdle(channel, deadlineNanos);
          }
        };
    var _ = channel.eventLoop().schedule(check, DRAIN_CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Closes past all handlers. Those of gRPC and TLS would wait for the client. */
  private static void closeNow(Channel channel) {
    channel.unsafe().close(channel.newPromise());
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (evicted && calls == null && !unanswered) {
      // This request is not carried out, so its client can repeat it.
      ReferenceCountUtil.release(message);
      return;
    }
    unanswered = true;
    context.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    unanswered &= message instanceof ByteBuf bytes && !bytes.isReadable();
    var _ = context.write(message, promise);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    registered.complete(context.channel());
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    usedNanos = System.nanoTime();
    readNanos = usedNanos;
    context.fireChannelReadComplete();
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    usedNanos = System.nanoTime();
    context.flush();
  }
}
