package dev.kelvin.transport;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jboss.logging.Logger;

/** Accepts connections up to a maximum number, and closes further ones at once. */
public final class BoundedServerChannel extends NioServerSocketChannel {
  private static final Logger LOG = Logger.getLogger(BoundedServerChannel.class);

  private final int most;
  private final Predicate<Channel> admission;
  private final AtomicInteger open = new AtomicInteger();

  /**
   * Whether the last connection was refused. With it, the log gets one line each time the limit is
   * reached.
   */
  private boolean full;

  /**
   * @param admission can refuse a connection below the maximum
   */
  public BoundedServerChannel(int most, Predicate<Channel> admission) {
    this.most = most;
    this.admission = admission;
  }

  @Override
  protected int doReadMessages(List<Object> accepted) throws Exception {
    int count = super.doReadMessages(accepted);
    if (count <= 0) {
      return count;
    }
    var connection = (Channel) accepted.getLast();
    boolean room = open.get() < most;
    if (room && admission.test(connection)) {
      full = false;
      open.incrementAndGet();
      connection.closeFuture().addListener(closed -> open.decrementAndGet());
      return count;
    }
    if (!room && !full) {
      full = true;
      LOG.warnf("Refusing client connections beyond %d on port %d", most, localAddress().getPort());
    }
    accepted.removeLast();
    connection.unsafe().closeForcibly();
    // There is no connection to pass on. Netty stops accepting, and goes on after the next select.
    return 0;
  }
}
