package dev.kelvin.server.etcd;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.local.LocalAddress;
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

  private final LocalAddress address = new LocalAddress("client-port-" + UUID.randomUUID());
  private final NettyServerBuilder builder =
      NettyServerBuilder.forAddress(address).channelType(LocalServerChannel.class);

  private volatile Server server;

  /** Takes the services and limits, before {@link #start} is called. */
  NettyServerBuilder builder() {
    return builder;
  }

  /** Starts the server. Must not be called on one of its threads. */
  LocalAddress start() {
    try {
      server = builder.build().start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return address;
  }

  /** Refuses new calls. Those that were begun go on. */
  void stop() {
    if (server != null) {
      server.shutdown();
    }
  }
}
