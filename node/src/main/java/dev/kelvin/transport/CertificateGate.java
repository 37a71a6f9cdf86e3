package dev.kelvin.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.net.SocketAddress;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Stays in a TLS connection without a certificate, and closes it at the first bytes that come while
 * a certificate is needed. Authentication can be switched off long after the handshake.
 */
@NullMarked
final class CertificateGate extends ChannelInboundHandlerAdapter {
  private final BooleanSupplier needed;
  private final BiConsumer<SocketAddress, String> mistakes;

  CertificateGate(BooleanSupplier needed, BiConsumer<SocketAddress, String> mistakes) {
    this.needed = needed;
    this.mistakes = mistakes;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!needed.getAsBoolean()) {
      context.fireChannelRead(message);
      return;
    }
    ReferenceCountUtil.release(message);
    mistakes.accept(
        context.channel().remoteAddress(),
        "was refused: it needs a certificate while authentication is not enabled");
    var _ = context.close();
  }
}
