package dev.kelvin.server.rest;

import static dev.kelvin.transport.VertxInternals.DECODER;
import static dev.kelvin.transport.VertxInternals.HANDLER;

import dev.kelvin.transport.ClientConnection;
import dev.kelvin.transport.PortTls;
import dev.kelvin.transport.VertxInternals;
import io.netty.bootstrap.ChannelInitializerExtension;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.AttributeKey;
import io.quarkus.arc.Arc;
import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.vertx.core.Context;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import jakarta.inject.Singleton;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Adds handlers to each connection of the HTTP port. {@link SlowRequestTimeout} limits the time
 * that a request may take to arrive, because Vert.x only has a limit for connections without any
 * traffic. {@link RequestQueue} limits what a client can send ahead. {@link StopResponse} explains
 * refusals while the node stops. With TLS, a handler of {@link PortTls} comes first, and Vert.x
 * gets the decrypted bytes. The TLS of Quarkus and Vert.x takes no plaintext on the same port,
 * which probes and the client port need.
 *
 * <p>Netty loads this class as a service, which a system property has to enable (jvm.options). It
 * calls the class for the connections of all ports.
 */
public final class HttpConnections extends ChannelInitializerExtension {
  /** Time limit for a request, from its first byte to the response (docs/rest.md). */
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** Reads at most 16 KiB at once. Each connection can hold this much while its requests wait. */
  private static final RecvByteBufAllocator READS =
      new AdaptiveRecvByteBufAllocator(64, 2 << 10, 16 << 10).maxMessagesPerRead(16);

  /** Set on connections whose clients the client port has admitted. */
  private static final AttributeKey<Boolean> RELAYED =
      AttributeKey.valueOf(HttpConnections.class, "relayed");

  private PortTls tls;

  /**
   * Only the HTTP port accepts connections on a thread of Vert.x. Other nodes connect before
   * Quarkus has started, so its configuration cannot tell the port.
   */
  @Override
  public void postInitializeServerChildChannel(Channel channel) {
    if (Context.isOnVertxThread()) {
      channel.config().setRecvByteBufAllocator(READS);
      channel.pipeline().addFirst(new Entry(this::tls));
    }
  }

  private synchronized PortTls tls() {
    if (tls == null) {
      tls = Arc.container().instance(PortTls.class).get();
    }
    return tls;
  }

  /** Whether a request came over the client port, which has admitted its client. */
  public static boolean isRelayed(HttpServerRequest request) {
    return VertxInternals.handlerContext(request).channel().hasAttr(RELAYED);
  }

  /**
   * Adds the handlers when the first bytes arrive. Vert.x has added its own by then. A connection
   * without an HTTP decoder gets none.
   */
  static final class Entry extends ChannelInboundHandlerAdapter {
    private final Supplier<PortTls> tls;

    Entry(Supplier<PortTls> tls) {
      this.tls = tls;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      var pipeline = context.pipeline();
      if (pipeline.get(DECODER) instanceof ByteToMessageDecoder decoder) {
        pipeline.addAfter(
            context.name(), null, new SlowRequestTimeout(LIMIT_NANOS, System::nanoTime));
        var security = tls.get();
        if (security.relayMark().filter(mark -> mark.removeFrom((ByteBuf) message)).isPresent()) {
          context.channel().attr(RELAYED).set(true);
          ClientConnection.joinRelay(context.channel());
        } else {
          security.httpEntry().ifPresent(entry -> pipeline.addAfter(context.name(), null, entry));
        }
        // A connection that Vert.x refuses has no such handler.
        if (pipeline.get(HANDLER) != null) {
          pipeline.addBefore(HANDLER, null, new RequestQueue(decoder));
          pipeline.addBefore(HANDLER, null, new StopResponse());
        }
      }
      context.fireChannelRead(message);
      pipeline.remove(this);
    }
  }

  /** Turns HTTP/2 off. No client needs it, and it would need protection of its own. */
  @Singleton
  static final class Options implements HttpServerOptionsCustomizer {
    @Override
    public void customizeHttpServer(HttpServerOptions options) {
      options.setHttp2ClearTextEnabled(false);
    }
  }
}
