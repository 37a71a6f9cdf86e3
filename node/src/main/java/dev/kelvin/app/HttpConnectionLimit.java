package dev.kelvin.app;

import dev.kelvin.transport.BoundedServerChannel;
import dev.kelvin.transport.FileDescriptors;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ServerChannel;
import io.vertx.core.impl.VertxBuilder;
import io.vertx.core.impl.transports.JDKTransport;
import io.vertx.core.spi.VertxServiceProvider;

/**
 * Limits the connections of the HTTP port as they are accepted. The limit of Quarkus closes them
 * later, on another thread, so a burst would take all file descriptors.
 */
public final class HttpConnectionLimit extends JDKTransport implements VertxServiceProvider {
  @Override
  public void init(VertxBuilder builder) {
    // Despite its name, this method sets the transport.
    builder.findTransport(this);
  }

  @Override
  public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domainSocket) {
    return () -> new BoundedServerChannel(FileDescriptors.HTTP_CONNECTIONS, _ -> true);
  }
}
