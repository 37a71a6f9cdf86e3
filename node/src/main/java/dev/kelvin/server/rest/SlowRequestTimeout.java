package dev.kelvin.server.rest;

import dev.kelvin.transport.VertxInternals;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.Future;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;

/**
 * Closes a connection if data has arrived and nothing was written for too long, even if more data
 * keeps arriving. This happens if the head or the body of a request does not end. Complete requests
 * are answered much sooner, or {@link #arrived} is called. This handler must be the first one in
 * the pipeline.
 */
final class SlowRequestTimeout extends ChannelDuplexHandler {
  private static final Logger LOG = Logger.getLogger(SlowRequestTimeout.class);

  private final long limitNanos;
  private final LongSupplier clock;
  private boolean waiting;
  private long since;
  private Future<?> timer;

  /**
   * @param clock returns nanoseconds, like {@link System#nanoTime}
   */
  SlowRequestTimeout(long limitNanos, LongSupplier clock) {
    this.limitNanos = limitNanos;
    this.clock = clock;
  }

  /**
   * Lets the response to a complete request take any time. Must be called on the event loop of the
   * request.
   */
  static void arrived(HttpServerRequest request) {
    var timeout = VertxInternals.handlerContext(request).pipeline().get(SlowRequestTimeout.class);
    // Without the options of jvm.options, a connection has no such handler.
    if (timeout != null) {
      timeout.waiting = false;
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!waiting) {
      waiting = true;
      since = clock.getAsLong();
      if (timer == null) {
        arm(context, limitNanos);
      }
    }
    context.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    waiting = false;
    context.write(message, promise);
  }

  /**
   * Starts the timer. It keeps running when a request is answered, so that not every request needs
   * a new timer.
   */
  private void arm(ChannelHandlerContext context, long nanos) {
    timer = context.executor().schedule(() -> look(context), nanos, TimeUnit.NANOSECONDS);
  }

  private void look(ChannelHandlerContext context) {
    timer = null;
    if (!waiting) {
      return;
    }
    long left = limitNanos - (clock.getAsLong() - since);
    if (left > 0) {
      arm(context, left);
    } else {
      LOG.debugf("%s: closed, a request did not become whole", context.channel());
      context.close();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (timer != null) {
      timer.cancel(false);
    }
    context.fireChannelInactive();
  }
}
