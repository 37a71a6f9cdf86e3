package dev.kelvin.server.etcd;

import dev.kelvin.transport.GrpcInternals;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Finds out from the first bytes of a connection whether the client speaks HTTP/1.1. Such a
 * connection goes to {@link HttpRelay}. All others go to the gRPC server, which also tells clients
 * of other protocols what is wrong. Then this handler is gone, so it costs HTTP/2 nothing.
 */
final class ProtocolDetector extends ByteToMessageDecoder {
  /** The first word that a client of HTTP/2 sends. No method of HTTP/1.1 begins like this. */
  private static final String HTTP2 = "PRI";

  private final ChannelHandler http2;
  private final Runnable release;
  private final HttpRelay relay;

  /** The event with which grpc-java begins to set up the connection. */
  private Object negotiation;

  private boolean relayed;

  private ProtocolDetector(ChannelHandler http2, Runnable release, HttpRelay relay) {
    this.http2 = http2;
    this.release = release;
    this.relay = relay;
  }

  /**
   * @param http2 sets up the connections that do not speak HTTP/1.1
   */
  static GrpcInternals.Negotiator negotiator(GrpcInternals.Negotiator http2, HttpRelay relay) {
    return http2.after((next, release) -> new ProtocolDetector(next, release, relay));
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (negotiation == null) {
      negotiation = event;
    } else {
      super.userEventTriggered(context, event);
    }
  }

  /**
   * Reads nothing more until the relay takes over. Netty would read on, and keep all that the
   * client sends, because no other handler has got anything yet.
   */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) throws Exception {
    if (!relayed) {
      super.channelReadComplete(context);
    }
  }

  /** Consumes nothing. Netty passes all bytes on to the handler that replaces this one. */
  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (relayed) {
      return;
    }
    int length = Math.min(in.readableBytes(), HTTP2.length());
    var word = in.toString(in.readerIndex(), length, StandardCharsets.US_ASCII);
    if (word.equals(HTTP2) || !word.chars().allMatch(c -> c >= 'A' && c <= 'Z')) {
      context.pipeline().replace(this, null, http2);
      context.fireUserEventTriggered(negotiation);
    } else if (length == HTTP2.length()) {
      relayed = true;
      // The gRPC server forgets this connection, and closes it neither when it stops nor because
      // there is no handshake.
      release.run();
      relay.connect(context);
    }
  }
}
