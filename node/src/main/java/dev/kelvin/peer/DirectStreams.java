package dev.kelvin.peer;

import dev.kelvin.transport.GrpcInternals;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.Optional;

/** Offers the DATA frames of a connection to its {@link DirectStream}s, before grpc-java. */
public final class DirectStreams extends Http2FrameListenerDecorator {
  private static final FastThreadLocal<DirectStream> READING = new FastThreadLocal<>();

  private final Http2Connection connection;
  private final Http2Connection.PropertyKey streams;

  private DirectStreams(Http2ConnectionHandler handler) {
    super(handler.decoder().frameListener());
    connection = handler.connection();
    streams = connection.newKey();
  }

  /** Returns the negotiator of a server whose connections have direct streams. */
  public static GrpcInternals.Negotiator ofServer() {
    return GrpcInternals.plaintext(DirectStreams::install);
  }

  /**
   * Returns a new connection of a client, with direct streams. It is closed if the server does not
   * begin to answer.
   */
  static Channel ofClient() {
    var channel = new NioSocketChannel();
    channel.pipeline().addFirst(new FirstAnswer());
    return channel;
  }

  private static void install(Http2ConnectionHandler handler) {
    handler.decoder().frameListener(new DirectStreams(handler));
  }

  /**
   * Returns the stream of the message that grpc-java is passing to a call. It is empty if the
   * message had to wait, for example for a client's call to finish its start.
   */
  static Optional<DirectStream> reading() {
    return Optional.ofNullable(READING.get());
  }

  /** Returns the connection of the message that grpc-java is passing to a call of a server. */
  public static Optional<Channel> readingConnection() {
    return reading().map(DirectStream::channel);
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean end)
      throws Http2Exception {
    var stream = connection.stream(id);
    DirectStream direct = stream.getProperty(streams);
    if (direct == null) {
      direct = new DirectStream(context, connection, stream);
      stream.setProperty(streams, direct);
    }
    if (!end && direct.take(data)) {
      return data.readableBytes() + padding;
    }
    READING.set(direct);
    try {
      return super.onDataRead(context, id, data, padding, end);
    } finally {
      READING.set(null);
    }
  }

  /**
   * Waits for the first bytes for the HTTP/2 handler of a client, which grpc-java adds after a TLS
   * handshake. No DATA frame can arrive before that handler has sent a request. grpc-java would
   * wait for these bytes forever, because its keepalive begins only after them.
   */
  private static final class FirstAnswer extends ReadTimeoutHandler {
    private static final int SECONDS = 5;

    FirstAnswer() {
      super(SECONDS);
    }

    @Override
    protected void readTimedOut(ChannelHandlerContext context) {
      var reason = "it accepts a connection, but does not answer within " + SECONDS + " s";
      context.fireExceptionCaught(Status.UNAVAILABLE.withDescription(reason).asException());
      context.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
      var handler = context.pipeline().get(Http2ConnectionHandler.class);
      if (handler != null) {
        install(handler);
        context.pipeline().remove(this);
      }
      super.channelRead(context, bytes);
    }
  }
}
