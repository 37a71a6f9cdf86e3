package dev.kelvin.api.etcd;

import dev.kelvin.transport.GrpcSetup;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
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
  private final GrpcHttp2ConnectionHandler connection;
  private final HttpRelay relay;

  /** The event with which grpc-java begins to set up the connection. */
  private Object negotiation;

  private boolean relayed;

  private ProtocolDetector(
      ChannelHandler http2, GrpcHttp2ConnectionHandler connection, HttpRelay relay) {
    this.http2 = http2;
    this.connection = connection;
    this.relay = relay;
  }

  /**
   * @param http2 sets up the connections that do not speak HTTP/1.1
   */
  static InternalProtocolNegotiator.ProtocolNegotiator negotiator(
      InternalProtocolNegotiator.ProtocolNegotiator http2, HttpRelay relay) {
    return new GrpcSetup(
        http2, connection -> new ProtocolDetector(http2.newHandler(connection), connection, relay));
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
      connection.notifyUnused();
      relay.connect(context);
    }
  }
}
