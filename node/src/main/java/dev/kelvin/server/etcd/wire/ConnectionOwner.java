package dev.kelvin.server.etcd.wire;

import dev.kelvin.login.Caller;
import dev.kelvin.owner.Owner;
import dev.kelvin.transport.ClientConnection;
import dev.kelvin.transport.GrpcConnection;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Finds the owner of a gRPC connection, and tells the client if the node has to close it. */
@NullMarked
final class ConnectionOwner extends Http2FrameListenerDecorator {
  private static final String EVICTED = "kelvin: too many connections; share one among many calls";

  private final Http2ConnectionHandler handler;
  private final Function<Caller, Owner> owners;
  private boolean called;

  ConnectionOwner(
      Http2ConnectionHandler handler, Http2FrameListener next, Function<Caller, Owner> owners) {
    super(next);
    this.handler = handler;
    this.owners = owners;
  }

  @Override
  public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings)
      throws Http2Exception {
    ClientConnection.beforeEviction(
        context.channel(),
        new ClientConnection.Calls() {
          @Override
          public void refuseFurther() {
            goAway(context);
          }

          @Override
          public int open() {
            return handler.connection().numActiveStreams();
          }
        });
    GrpcConnection.begin(context.channel(), () -> ping(context));
    super.onSettingsRead(context, settings);
  }

  private void ping(ChannelHandlerContext context) {
    var _ = handler.encoder().writePing(context, false, 0, context.newPromise());
    context.flush();
  }

  /** A client can then safely repeat the calls that have not arrived. */
  private void goAway(ChannelHandlerContext context) {
    var _ =
        handler.goAway(
            context,
            handler.connection().remote().lastStreamCreated(),
            Http2Error.NO_ERROR.code(),
            ByteBufUtil.writeAscii(context.alloc(), EVICTED),
            context.newPromise());
    context.flush();
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int id,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean end)
      throws Http2Exception {
    var channel = context.channel();
    // Without a token, a further call names nobody whom the first has not named.
    if (!called || Callers.withToken(headers) != null) {
      called = true;
      GrpcConnection.of(channel).ifPresent(GrpcConnection::called);
      ClientConnection.identify(channel, () -> owners.apply(Callers.of(headers, channel)));
    }
    super.onHeadersRead(context, id, headers, dependency, weight, exclusive, padding, end);
  }
}
