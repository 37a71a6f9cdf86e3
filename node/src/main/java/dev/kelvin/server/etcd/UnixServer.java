package dev.kelvin.server.etcd;

import dev.kelvin.transport.ClientAcceptor;
import dev.kelvin.transport.ClientConnections;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Prepares a gRPC server for Unix sockets. A server of grpc-java has only one kind of socket. */
@NullMarked
final class UnixServer {
  private UnixServer() {}

  /** Returns empty if there are no sockets. */
  static Optional<NettyServerBuilder> builder(List<UnixDomainSocketAddress> sockets) {
    if (sockets.isEmpty()) {
      return Optional.empty();
    }
    var builder = NettyServerBuilder.forAddress(sockets.getFirst());
    sockets.stream().skip(1).forEach(builder::addListenAddress);
    // Netty would warn for each connection that it has no such option.
    builder.withChildOption(ChannelOption.SO_KEEPALIVE, null);
    return Optional.of(
        builder.channelFactory(
            () ->
                ClientAcceptor.install(
                    new NioServerDomainSocketChannel(), ClientConnections.PROCESS)));
  }
}
