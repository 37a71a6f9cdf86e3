package dev.kelvin.api.etcd;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalServerChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.UUID;

/**
 * Offers the services of the client port to other servers of this node. The connection stays in the
 * memory of the process, so it needs no port and no TLS, and nobody else can use it. Its calls have
 * the same checks, limits and metrics as those of clients. The server starts when it is needed.
 */
final class InnerServer {
  /** Bytes that a call can receive before somebody asks for them. */
  private static final int WINDOW = 64 << 10;

  private final LocalAddress address = new LocalAddress("client-port-" + UUID.randomUUID());
  private final NettyServerBuilder builder =
      NettyServerBuilder.forAddress(address).channelType(LocalServerChannel.class);
  private final EventLoopGroup loops;
  private volatile Server server;
  private volatile ManagedChannel channel;

  /**
   * @param loops threads of the client side
   */
  InnerServer(EventLoopGroup loops) {
    this.loops = loops;
  }

  /** Takes the services and limits, before {@link #connect} is called. */
  NettyServerBuilder builder() {
    return builder;
  }

  /** Starts the server. Must not be called on one of its threads. */
  Channel connect() {
    try {
      server = builder.build().start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    channel =
        NettyChannelBuilder.forAddress(address)
            .channelType(LocalChannel.class, LocalAddress.class)
            .eventLoopGroup(loops)
            // Removes gRPC's default, about which a local channel would log a warning.
            .withOption(ChannelOption.SO_KEEPALIVE, null)
            .usePlaintext()
            .flowControlWindow(WINDOW)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .disableRetry()
            .build();
    return channel;
  }

  /** Refuses new calls. Those that were begun go on. */
  void stop() {
    if (channel != null) {
      channel.shutdown();
      server.shutdown();
    }
  }
}
