package dev.kelvin.server.rest;

import dev.kelvin.error.ApiError;
import dev.kelvin.transport.LocalCall;
import io.grpc.Status;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.Promise;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Carries {@link LocalCall}s over HTTP/2 in the memory of this node. Confined to one event loop.
 */
@NullMarked
final class InnerConnection {
  /** After so many, a new connection takes over. So none reaches the server's limit for calls. */
  private static final int MAX_CALLS = 8000;

  /** Only the windows of the calls hold responses back. */
  private static final int CONNECTION_WINDOW_BYTES = 1 << 30;

  private static final Status STOPPED = Status.UNAVAILABLE.withDescription(ApiError.STOPPED.text());
  private static final FastThreadLocal<InnerConnection> CURRENT = new FastThreadLocal<>();

  private final Http2ConnectionHandler handler;
  private final Channel channel;
  private final Promise<ChannelHandlerContext> ready;
  private final Map<Integer, Call> calls = new HashMap<>();
  private int begunCalls;
  private int receivedBytes;

  private InnerConnection(EventLoop loop, LocalAddress server) {
    ready = loop.newPromise();
    var connection = new DefaultHttp2Connection(false);
    connection.local().flowController(new ManualWindows(connection));
    handler =
        new Http2ConnectionHandlerBuilder()
            .connection(connection)
            .frameListener(new Frames())
            // The server may end any number of calls whose clients do not read.
            .decoderEnforceMaxRstFramesPerWindow(0, 0)
            .initialSettings(new Http2Settings().initialWindowSize(LocalCall.WINDOW_BYTES))
            .build();
    channel =
        new Bootstrap()
            .group(loop)
            .channel(LocalChannel.class)
            .handler(handler)
            .connect(server)
            .channel();
    connection.addListener(
        new Http2ConnectionAdapter() {
          @Override
          public void onStreamClosed(Http2Stream stream) {
            end(stream.id(), STOPPED);
          }
        });
    channel
        .closeFuture()
        .addListener(_ -> List.copyOf(calls.keySet()).forEach(id -> end(id, STOPPED)));
  }

  /**
   * Begins a call. Must be called on the event loop.
   *
   * @param request all its messages, with their prefixes
   */
  static Call call(
      EventLoop loop,
      LocalAddress server,
      Http2Headers headers,
      ByteBuf request,
      LocalCall.Listener listener) {
    var connection = CURRENT.get();
    if (connection == null || connection.begunCalls == MAX_CALLS || !connection.channel.isOpen()) {
      connection = new InnerConnection(loop, server);
      CURRENT.set(connection);
    }
    return connection.begin(headers, request, listener);
  }

  private Call begin(Http2Headers headers, ByteBuf request, LocalCall.Listener listener) {
    var call = new Call(2 * ++begunCalls + 1, listener);
    calls.put(call.id, call);
    if (!channel.isOpen()) {
      end(call.id, STOPPED);
    }
    ready.addListener(_ -> call.send(headers, request));
    return call;
  }

  private void end(int id, Status status) {
    var call = remove(id);
    if (call != null) {
      call.listener.closed(status);
    }
  }

  private @Nullable Call remove(int id) {
    var call = calls.remove(id);
    if (call != null && calls.isEmpty() && begunCalls == MAX_CALLS) {
      channel
          .eventLoop()
          .execute(
              () -> channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE));
    }
    return call;
  }

  private void widen(ChannelHandlerContext context, int id, int bytes) {
    handler
        .encoder()
        .frameWriter()
        .writeWindowUpdate(context, id, bytes, context.newPromise())
        .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    channel.flush();
  }

  final class Call implements LocalCall {
    private final int id;
    private final LocalCall.Listener listener;
    private long windowBytes = WINDOW_BYTES;

    private Call(int id, LocalCall.Listener listener) {
      this.id = id;
      this.listener = listener;
    }

    private void send(Http2Headers headers, ByteBuf request) {
      if (!calls.containsKey(id)) {
        return;
      }
      var context = ready.getNow();
      handler
          .encoder()
          .writeHeaders(context, id, headers, 0, false, context.newPromise())
          .addListener(
              written -> {
                if (!written.isSuccess()) {
                  end(id, STOPPED);
                }
              });
      handler
          .encoder()
          .writeData(context, id, request, 0, true, context.newPromise())
          .addListener(_ -> listener.sent());
      channel.flush();
    }

    @Override
    public void allow(long bytes) {
      if (2 * windowBytes < bytes && calls.containsKey(id)) {
        int more = (int) (bytes - windowBytes);
        windowBytes = bytes;
        widen(ready.getNow(), id, more);
      }
    }

    @Override
    public void cancel() {
      remove(id);
      if (handler.connection().stream(id) != null) {
        var context = ready.getNow();
        handler
            .resetStream(context, id, Http2Error.CANCEL.code(), context.newPromise())
            .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        channel.flush();
      }
    }
  }

  private final class Frames extends Http2FrameAdapter {
    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) {
      if (!ready.isDone()) {
        widen(context, Http2CodecUtil.CONNECTION_STREAM_ID, CONNECTION_WINDOW_BYTES);
        ready.trySuccess(context);
      }
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean end) {
      var call = calls.get(id);
      if (call != null) {
        call.windowBytes -= data.readableBytes();
        call.listener.received(data);
      }
      return 0;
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
        boolean end) {
      if (end) {
        var text = headers.get("grpc-message", "").toString().replace("+", "%2B");
        end(
            id,
            Status.fromCodeValue(headers.getInt("grpc-status", Status.Code.UNKNOWN.value()))
                .withDescription(URLDecoder.decode(text, StandardCharsets.UTF_8)));
      }
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext context, int id, long error) {
      end(id, GatewayError.status(ApiError.BROKEN_OFF));
    }
  }

  /** Netty would widen the window of a call whenever bytes have arrived. */
  private final class ManualWindows extends DefaultHttp2LocalFlowController {
    ManualWindows(Http2Connection connection) {
      super(connection);
    }

    @Override
    public void receiveFlowControlledFrame(
        Http2Stream stream, ByteBuf data, int padding, boolean end) {
      receivedBytes += data.readableBytes() + padding;
      if (receivedBytes > CONNECTION_WINDOW_BYTES / 1024) {
        widen(ready.getNow(), Http2CodecUtil.CONNECTION_STREAM_ID, receivedBytes);
        receivedBytes = 0;
      }
    }

    @Override
    public boolean consumeBytes(Http2Stream stream, int bytes) {
      return false;
    }
  }
}
