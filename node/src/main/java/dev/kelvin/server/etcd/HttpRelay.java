package dev.kelvin.server.etcd;

import dev.kelvin.transport.ClientAddresses;
import dev.kelvin.transport.ClientConnection;
import dev.kelvin.transport.PortTls;
import io.grpc.Status;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Relays connections from the client port to the node's HTTP port, byte for byte. So clients find
 * health checks, metrics and the JSON gateway on the client port, as with etcd. Each side is read
 * only while the other one accepts data. This limits the memory of a connection.
 */
final class HttpRelay {
  /** Time in which a client must take the end of an answer when the other side has closed. */
  private static final int LAST_SECONDS = 10;

  /**
   * Time after which a connection is closed that takes no data. Meanwhile, the other side is not
   * read, so its end is not noticed. The HTTP port closes idle connections after the same time.
   */
  private static final int STALLED_MINUTES = 30;

  private final Supplier<InetSocketAddress> http;
  private final PortTls tls;

  /**
   * @param tls of both ports. A client has passed it when its connection is relayed.
   */
  HttpRelay(Supplier<InetSocketAddress> http, PortTls tls) {
    this.http = http;
    this.tls = tls;
  }

  /**
   * Connects a client with the HTTP port, and then replaces the handler of this context. Until
   * then, that handler must keep what the client sends.
   */
  void connect(ChannelHandlerContext context) {
    var client = context.channel();
    client.config().setAutoRead(false);
    ClientConnection.beginRelay(client, () -> open(context));
  }

  private void open(ChannelHandlerContext context) {
    var client = context.channel();
    if (!client.isActive()) {
      return;
    }
    new Bootstrap()
        .group(client.eventLoop())
        .channel(NioSocketChannel.class)
        .handler(new Side(client))
        .connect(http.get())
        .addListener(
            (ChannelFuture connected) -> {
              if (connected.isSuccess()) {
                join(context, connected.channel());
              } else {
                refuse(context, "the HTTP port of this node is not open");
              }
            });
  }

  private void join(ChannelHandlerContext context, Channel server) {
    var client = context.channel();
    if (!client.isActive()) {
      server.close();
      return;
    }
    var pipeline = context.pipeline();
    // grpc-java's handler behind this one would hold back what is written.
    while (pipeline.last() != context.handler()) {
      pipeline.removeLast();
    }
    ClientAddresses.relay(client, server);
    tls.relayMark().ifPresent(mark -> server.write(mark.bytes()));
    pipeline.replace(context.handler(), null, new Side(server));
    client.config().setAutoRead(true);
  }

  /**
   * Refuses a client with an error of the JSON gateway. Its clients then go on with another node.
   * They take any other text for a failure of the whole cluster.
   */
  private static void refuse(ChannelHandlerContext context, String reason) {
    var answer =
        """
        HTTP/1.1 503 Service Unavailable\r
        Content-Type: application/json\r
        Connection: close\r
        \r
        {"error":"%1$s","code":%2$d,"message":"%1$s"}
        """
            .formatted(reason, Status.Code.UNAVAILABLE.value());
    context
        .writeAndFlush(Unpooled.copiedBuffer(answer, StandardCharsets.US_ASCII))
        .addListener(ChannelFutureListener.CLOSE);
  }

  /** One of the two connections. It passes everything on to the other one. */
  static final class Side extends ChannelInboundHandlerAdapter {
    private final Channel other;

    /** Closes the connection; null while it takes data. */
    private Future<?> stalled;

    Side(Channel other) {
      this.other = other;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      other.write(message);
      if (!other.isWritable()) {
        context.channel().config().setAutoRead(false);
      }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      other.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      boolean writable = context.channel().isWritable();
      other.config().setAutoRead(writable);
      forgetStall();
      if (!writable) {
        stalled =
            context.executor().schedule(() -> context.close(), STALLED_MINUTES, TimeUnit.MINUTES);
      }
    }

    private void forgetStall() {
      if (stalled != null) {
        stalled.cancel(false);
        stalled = null;
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      forgetStall();
      var last = other.writeAndFlush(Unpooled.EMPTY_BUFFER);
      last.addListener(ChannelFutureListener.CLOSE);
      if (!last.isDone()) {
        context.executor().schedule(() -> other.close(), LAST_SECONDS, TimeUnit.SECONDS);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }
}
