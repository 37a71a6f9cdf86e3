package dev.kelvin.transport;

import dev.kelvin.tls.TlsFailure;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Stands before all other handlers of a connection until it is clear whether the client speaks TLS.
 * If it does, a handler that decrypts takes this one's place. A client that is not admitted is
 * disconnected.
 */
final class TlsEntry extends ChannelInboundHandlerAdapter {
  /** The first byte of a client that speaks TLS. No other protocol of a node begins with it. */
  private static final byte HANDSHAKE = 0x16;

  /** Time that a client may take for its part of the handshake. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /** The most that a client may send before the node has answered. A greeting is far shorter. */
  private static final int MAX_GREETING_BYTES = 64 << 10;

  private final SslContext tls;
  private final Predicate<SocketAddress> optional;
  private final BooleanSupplier needsCertificate;
  private final boolean namesUsers;
  private final ChannelHandler next;
  private final Executor handshakes;
  private final BiConsumer<SocketAddress, String> mistakes;

  /** The events for the next handler that came before it. */
  private final List<Object> events = new ArrayList<>(1);

  /**
   * @param optional whether clients may do without TLS at an address of the node
   * @param needsCertificate whether a client without one is refused now; null if the handshake has
   *     decided that
   * @param next the handler that takes this one's place when the client is admitted; null if all
   *     others are there already
   * @param handshakes from {@link HandshakeSteps#threads}
   * @param mistakes is told of clients that are not admitted, and why
   */
  TlsEntry(
      SslContext tls,
      Predicate<SocketAddress> optional,
      BooleanSupplier needsCertificate,
      boolean namesUsers,
      ChannelHandler next,
      Executor handshakes,
      BiConsumer<SocketAddress, String> mistakes) {
    this.tls = tls;
    this.optional = optional;
    this.needsCertificate = needsCertificate;
    this.namesUsers = namesUsers;
    this.next = next;
    this.handshakes = handshakes;
    this.mistakes = mistakes;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    if (!namesUsers) {
      CommonName.ignore(context.channel());
    }
    if (!optional.test(context.channel().localAddress())) {
      decrypt(context);
    }
  }

  private SslHandler decrypt(ChannelHandlerContext context) {
    ClientConnection.beginTls(context.channel());
    var steps = new HandshakeSteps(handshakes, context.channel(), PATIENCE, () -> giveUp(context));
    // The check of a client's certificate can need its address.
    var handler =
        context.channel().remoteAddress() instanceof InetSocketAddress client
            ? tls.newHandler(
                context.alloc(), client.getAddress().getHostAddress(), client.getPort(), steps)
            : tls.newHandler(context.alloc(), steps);
    // The handler's own limit would count the time for which the steps wait.
    handler.setHandshakeTimeoutMillis(0);
    handler.handshakeFuture().addListener(_ -> steps.end());
    // The handler keeps all that arrives while a step waits.
    handler.setCumulator(
        (allocator, kept, more) -> {
          if (steps.started() || kept.readableBytes() <= MAX_GREETING_BYTES) {
            return SslHandler.MERGE_CUMULATOR.cumulate(allocator, kept, more);
          }
          more.release();
          context.executor().execute(() -> giveUp(context));
          return kept;
        });
    context.pipeline().addBefore(context.name(), null, handler);
    return handler;
  }

  /**
   * Closes the connection past the handler that decrypts, which would first try to send an alert.
   */
  private void giveUp(ChannelHandlerContext context) {
    if (context.channel().isOpen()) {
      mistakes.accept(context.channel().remoteAddress(), "did not complete the TLS handshake");
      context.pipeline().context(SslHandler.class).close();
    }
  }

  /** Takes the first bytes. If this port takes only TLS, a handler before this one has them. */
  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
    var bytes = (ByteBuf) message;
    if (bytes.getByte(bytes.readerIndex()) == HANDSHAKE) {
      var handler = decrypt(context);
      handler.channelRead(context.pipeline().context(handler), message);
    } else {
      admit(context);
      context.fireChannelRead(message);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake) {
      if (handshake.isSuccess()) {
        if (needsCertificate != null && PortTls.clientCertificate(context.channel()).isEmpty()) {
          context
              .pipeline()
              .addBefore(context.name(), null, new CertificateGate(needsCertificate, mistakes));
        }
        admit(context);
      } else {
        tell(context, handshake.cause());
      }
    } else if (next != null) {
      events.add(event);
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  private void admit(ChannelHandlerContext context) {
    if (next == null) {
      context.pipeline().remove(this);
    } else {
      context.pipeline().replace(this, null, next);
      events.forEach(context::fireUserEventTriggered);
    }
  }

  /** The handler that decrypts sends an alert, and then closes the connection. */
  private void tell(ChannelHandlerContext context, Throwable cause) {
    if (hasLeft(cause)) {
      return;
    }
    var mistake =
        cause instanceof NotSslRecordException
            ? "does not speak TLS, which this port requires"
            : "was refused: " + TlsFailure.reason(cause);
    mistakes.accept(context.channel().remoteAddress(), mistake);
  }

  /** Probes and load balancers connect and say nothing. Other clients give up at their deadline. */
  private static boolean hasLeft(Throwable cause) {
    return cause != null
        && (cause instanceof ClosedChannelException
            || String.valueOf(cause.getMessage()).contains("user_canceled")
            || hasLeft(cause.getCause()));
  }

  /** Those of the handshake were told already, and the others end the connection, too. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}
