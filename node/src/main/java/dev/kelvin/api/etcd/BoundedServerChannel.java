package dev.kelvin.api.etcd;

import dev.kelvin.transport.FileDescriptors;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jboss.logging.Logger;

/** Accepts connections up to a maximum number, and closes further ones at once. */
final class BoundedServerChannel extends NioServerSocketChannel {
  private static final Logger LOG = Logger.getLogger(BoundedServerChannel.class);

  private final int most;
  private final AtomicInteger open = new AtomicInteger();

  /**
   * Whether the last connection was refused. With it, the log gets one line each time the limit is
   * reached.
   */
  private boolean full;

  BoundedServerChannel(int most) {
    this.most = most;
  }

  @Override
  protected int doReadMessages(List<Object> accepted) throws Exception {
    int count = super.doReadMessages(accepted);
    if (count <= 0) {
      return count;
    }
    var connection = (Channel) accepted.getLast();
    boolean room = open.get() < most;
    if (room && FileDescriptors.take(connection)) {
      full = false;
      open.incrementAndGet();
      connection.closeFuture().addListener(closed -> open.decrementAndGet());
      return count;
    }
    if (!room && !full) {
      full = true;
      LOG.warnf("Refusing client connections beyond %d", most);
    }
    accepted.removeLast();
    connection.unsafe().closeForcibly();
    // There is no connection to pass on. Netty stops accepting, and goes on after the next select.
    return 0;
  }
}
