package dev.kelvin.server.rest;

import dev.kelvin.transport.VertxInternals;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Waits until the client has received the response to its current request, and then removes itself.
 * Closes the connection if the client receives nothing of the response for a time.
 */
final class UnreadResponse extends IdleStateHandler {
  private final Runnable whenLeft;

  /** Messages that were written, and that the client has not taken. */
  private int unsent;

  /**
   * @param patience how long the client may receive nothing; checked at intervals of this length
   * @param whenLeft called once, when the client has received the response or is gone
   */
  UnreadResponse(Duration patience, Runnable whenLeft) {
    super(true, 0, patience.toMillis(), 0, TimeUnit.MILLISECONDS);
    this.whenLeft = whenLeft;
  }

  /** Watches the response to a request. Called on the event loop of the request. */
  static void watch(HttpServerRequest request, Duration patience, Runnable whenLeft) {
    var server = VertxInternals.handlerContext(request);
    if (server.channel().isActive()) {
      server.pipeline().addBefore(server.name(), null, new UnreadResponse(patience, whenLeft));
    } else {
      whenLeft.run();
    }
  }

  /**
   * Closes the connection of a request at once. Vert.x's own methods wait until the client has
   * received everything, and its {@code reset} never calls the end handler.
   */
  static void disconnect(HttpServerRequest request) {
    VertxInternals.handlerContext(request).close();
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise)
      throws Exception {
    unsent++;
    var sent = promise.unvoid().addListener(_ -> unsent--);
    if (RequestQueue.endsResponse(message)) {
      sent.addListener(_ -> end(context));
    }
    super.write(context, message, sent);
  }

  private void end(ChannelHandlerContext context) {
    if (!context.isRemoved()) {
      context.pipeline().remove(this);
    }
  }

  @Override
  protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) {
    // At the first event, Netty has nothing yet to compare the unsent bytes with.
    if (unsent > 0 && !event.isFirst()) {
      context.close();
    }
  }

  /** Also called when the connection is closed. */
  @Override
  public void handlerRemoved(ChannelHandlerContext context) throws Exception {
    super.handlerRemoved(context);
    whenLeft.run();
  }
}
