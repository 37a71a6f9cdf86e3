package dev.kelvin.bench.load;

import dev.kelvin.checker.client.TokenHeader;
import dev.kelvin.client.Endpoint;
import dev.kelvin.tls.ChannelSecurity;
import dev.kelvin.tls.ClientTls;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * gRPC connections that are spread evenly over endpoints. They share two event loops, which also
 * run the callbacks. The generator runs on the same machine as the servers, so it must use little
 * CPU.
 */
public final class Connections implements AutoCloseable {
  private static final int EVENT_LOOPS = 2;
  private static final int LARGEST_ANSWER_BYTES = Integer.MAX_VALUE;

  private final EventLoopGroup loops =
      new NioEventLoopGroup(EVENT_LOOPS, new DefaultThreadFactory("bench-io", true));
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final IntFunction<ManagedChannel> opener;

  /**
   * @param count the number of connections; at least one
   * @param tls for the endpoints that have TLS
   * @param token the token of a user; empty for none
   */
  public Connections(List<Endpoint> endpoints, int count, Optional<ClientTls> tls, String token) {
    opener = i -> open(endpoints.get(i % endpoints.size()), tls, token);
    for (int i = 0; i < count; i++) {
      channels.add(opener.apply(i));
    }
  }

  /** Opens another connection to the server of connection {@code i}. The caller must close it. */
  public ManagedChannel another(int i) {
    return opener.apply(i);
  }

  private ManagedChannel open(Endpoint endpoint, Optional<ClientTls> tls, String token) {
    var credentials = ChannelSecurity.of(tls.filter(_ -> endpoint.tls()));
    var server = new InetSocketAddress(endpoint.host(), endpoint.port());
    var channel =
        NettyChannelBuilder.forAddress(server, credentials)
            .eventLoopGroup(loops)
            .channelType(NioSocketChannel.class)
            .directExecutor()
            .disableRetry()
            .maxInboundMessageSize(LARGEST_ANSWER_BYTES);
    if (!token.isEmpty()) {
      channel.intercept(TokenHeader.with(token));
    }
    return channel.build();
  }

  /** Waits until each connection is open or has failed, but no longer than {@code limit}. */
  public void awaitOpen(Duration limit) throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    channels.forEach(channel -> channel.getState(true));
    for (var channel : channels) {
      for (var state : List.of(ConnectivityState.IDLE, ConnectivityState.CONNECTING)) {
        var left = new CountDownLatch(1);
        channel.notifyWhenStateChanged(state, left::countDown);
        if (!left.await(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          return;
        }
      }
    }
  }

  public ManagedChannel get(int i) {
    return channels.get(i % channels.size());
  }

  public int size() {
    return channels.size();
  }

  /** Runs {@code task} on an event loop after a delay, unless the connections are closed before. */
  void later(Runnable task, long delayMillis) {
    try {
      loops.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      if (!loops.isShuttingDown()) {
        throw e;
      }
    }
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }
}
