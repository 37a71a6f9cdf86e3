package dev.kelvin.api.etcd;

import dev.kelvin.task.RepeatedWarning;
import dev.kelvin.transport.FileDescriptors;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/** Prepares a gRPC server for Unix sockets. A server of grpc-java has only one kind of socket. */
@NullMarked
final class UnixServer {
  private UnixServer() {}

  /**
   * Returns empty if there are no sockets.
   *
   * @param maxConnections for each socket
   */
  static Optional<NettyServerBuilder> builder(
      List<UnixDomainSocketAddress> sockets, int maxConnections) {
    if (sockets.isEmpty()) {
      return Optional.empty();
    }
    var builder = NettyServerBuilder.forAddress(sockets.getFirst());
    sockets.stream().skip(1).forEach(builder::addListenAddress);
    // Netty would warn for each connection that it has no such option.
    builder.withChildOption(ChannelOption.SO_KEEPALIVE, null);
    return Optional.of(
        builder.channelFactory(
            () -> {
              var channel = new NioServerDomainSocketChannel();
              channel.pipeline().addLast(new ConnectionLimit(maxConnections));
              return channel;
            }));
  }

  /** Closes connections beyond a number at once. */
  private static final class ConnectionLimit extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = Logger.getLogger("kelvin.api");

    private final int most;
    private final AtomicInteger open = new AtomicInteger();
    private final RepeatedWarning full = new RepeatedWarning();

    ConnectionLimit(int most) {
      this.most = most;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      var connection = (Channel) accepted;
      boolean room = open.get() < most;
      if (room && FileDescriptors.take(connection)) {
        open.incrementAndGet();
        var _ = connection.closeFuture().addListener(_ -> open.decrementAndGet());
        context.fireChannelRead(connection);
        return;
      }
      if (!room && full.due()) {
        LOG.warnf("Refusing connections beyond %d on %s", most, context.channel().localAddress());
      }
      connection.unsafe().closeForcibly();
    }
  }
}
