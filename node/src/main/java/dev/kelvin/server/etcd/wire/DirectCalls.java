package dev.kelvin.server.etcd.wire;

import dev.kelvin.login.Caller;
import dev.kelvin.memory.Reservation;
import dev.kelvin.owner.Owner;
import dev.kelvin.transport.GrpcFraming;
import dev.kelvin.transport.GrpcInternals;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Handles the most frequent calls of one connection without grpc-java, because grpc-java would cost
 * more than all the rest of a read. Netty still manages the connection, its streams and flow
 * control.
 *
 * <p>A call is handled here if its method is one of the given ones and its request is one
 * uncompressed message in one DATA frame. The end of the stream can be in that frame or in an empty
 * one after it. All clients send small requests like this. All other calls go to grpc-java
 * unchanged: streams, long or compressed requests, other methods, and malformed ones. Calls whose
 * requests stay incomplete go there, too, because {@link UploadMemory} limits them. Deadlines are
 * not checked here, because a client resets the stream when its deadline has passed.
 */
public final class DirectCalls extends Http2FrameListenerDecorator {
  /** A method whose calls are handled here, and its metrics. */
  record Method(String name, Call.Method handler, CallMeters.Method meter) {}

  private static final AsciiString POST = AsciiString.cached("POST");
  private static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
  private static final AsciiString GRPC = AsciiString.cached("application/grpc");
  private static final AsciiString GRPC_PROTO = AsciiString.cached("application/grpc+proto");
  private static final AsciiString HAS_LEADER = AsciiString.cached("hasleader");
  private static final AsciiString TRUE = AsciiString.cached("true");

  private static final short NO_WEIGHT = 16;

  /** Further calls of a connection go to grpc-java, where their objects count in a pool. */
  static final int MAX_CALLS = 8192;

  /** Time after which a call goes to grpc-java if its request is still incomplete. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Http2ConnectionHandler handler;
  private final Map<CharSequence, Method> methods;
  private final ResponseEncoder answers;
  private final CallMeters meters;
  private final Http2Connection connection;
  private final Http2Connection.PropertyKey calls;
  private final Http2LocalFlowController local;
  private final DirectResponses out;

  /** For requests that wait for the end of their streams. Without it, they go to grpc-java. */
  private final Reservation kept;

  /** Whether {@link #look} is due. */
  private boolean looking;

  private DirectCalls(
      Http2ConnectionHandler handler,
      Http2FrameListener next,
      DirectResponses out,
      Map<CharSequence, Method> methods,
      ResponseEncoder answers,
      CallMeters meters,
      Reservation kept) {
    super(next);
    this.handler = handler;
    this.methods = methods;
    this.answers = answers;
    this.meters = meters;
    connection = handler.connection();
    calls = connection.newKey();
    local = handler.decoder().flowController();
    this.out = out;
    this.kept = kept;
    connection.addListener(
        new Http2ConnectionAdapter() {
          @Override
          public void onStreamClosed(Http2Stream stream) {
            DirectCall call = stream.getProperty(calls);
            if (call == null) {
              return;
            }
            release(call);
            if (call.abandoned()) {
              out.abandoned(stream);
            }
          }
        });
  }

  /**
   * Installs the direct calls in front of grpc-java on every connection. With TLS, another handler
   * decrypts before.
   *
   * @param methods by full name, as in {@code etcdserverpb.KV/Put}
   * @param uploads limits the memory of requests that go to grpc-java
   * @param mistakes logs protocol errors of clients
   */
  public static GrpcInternals.Negotiator negotiator(
      Map<String, Call.Method> methods,
      UploadMemory uploads,
      Function<Caller, Owner> owners,
      ResponseEncoder answers,
      CallMeters meters,
      ClientErrorLog mistakes) {
    var byPath = new HashMap<CharSequence, Method>();
    methods.forEach(
        (name, handler) ->
            byPath.put(AsciiString.of("/" + name), new Method(name, handler, meters.method(name))));
    return GrpcInternals.plaintext(
        handler -> {
          var out = new DirectResponses(handler);
          var next = uploads.bound(handler, out);
          var calls =
              new DirectCalls(handler, next, out, byPath, answers, meters, uploads.reserve());
          var checks = new CallChecks(handler, calls, out, mistakes);
          handler.decoder().frameListener(new ConnectionOwner(handler, checks, owners));
        });
  }

  @Override
  public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings)
      throws Http2Exception {
    if (settings.headerTableSize() != null) {
      // Netty would keep headers of responses up to the size that the client allows. This can be
      // 4 GiB.
      long size = Math.min(settings.headerTableSize(), Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE);
      handler.encoder().configuration().headersConfiguration().maxHeaderTableSize(size);
      out.tableSize(size);
    }
    super.onSettingsRead(context, settings);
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
    var stream = connection.stream(id);
    giveBack(context, stream);
    var method = end ? null : methods.get(headers.path());
    var type = headers.get(CONTENT_TYPE);
    if (method != null
        && connection.numActiveStreams() <= MAX_CALLS
        && POST.contentEquals(headers.method())
        && (GRPC.equals(type) || GRPC_PROTO.equals(type))) {
      boolean needsLeader = TRUE.equals(headers.get(HAS_LEADER));
      stream.setProperty(
          calls,
          new DirectCall(
              method, headers, needsLeader, stream, context.executor(), out, answers, meters));
      lookLater(context);
    } else {
      super.onHeadersRead(context, id, headers, dependency, weight, exclusive, padding, end);
    }
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean end)
      throws Http2Exception {
    var stream = connection.stream(id);
    DirectCall call = stream.getProperty(calls);
    if (call == null) {
      return super.onDataRead(context, id, data, padding, end);
    }
    int length = data.readableBytes();
    if (!call.keeps() && GrpcFraming.isOneMessage(data) && (end || kept.tryGrow(length))) {
      var request = GrpcFraming.message(data);
      if (!end) {
        call.keep(request);
      }
      // grpc-java does not know this stream. It only notes that the client is alive, and measures
      // the bandwidth.
      super.onDataRead(context, id, data, padding, end);
      if (end) {
        call.handle(request);
      }
      // If the stream goes on, the call may still go to grpc-java. It then returns these bytes to
      // flow control.
      return end ? length + padding : padding;
    }
    if (call.keeps() && end && length == 0) {
      var request = release(call);
      local.consumeBytes(stream, GrpcFraming.PREFIX_BYTES + request.length);
      call.handle(request);
      return padding;
    }
    giveBack(context, stream);
    return super.onDataRead(context, id, data, padding, end);
  }

  /** Returns the request that waits for the end of its stream, or null, and frees its memory. */
  private byte[] release(DirectCall call) {
    var request = call.release();
    if (request != null) {
      kept.shrink(GrpcFraming.PREFIX_BYTES + request.length);
    }
    return request;
  }

  private void lookLater(ChannelHandlerContext context) {
    if (!looking) {
      looking = true;
      context.executor().schedule(() -> look(context), PATIENCE_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  /** Passes the calls to grpc-java whose requests have been incomplete for too long. */
  private void look(ChannelHandlerContext context) {
    looking = false;
    try {
      connection.forEachActiveStream(
          stream -> {
            DirectCall call = stream.getProperty(calls);
            if (call != null && call.headers() != null) {
              if (call.olderThan(PATIENCE_NANOS)) {
                giveBack(context, stream);
              } else {
                lookLater(context);
              }
            }
            return true;
          });
    } catch (Http2Exception e) {
      handler.onError(context, false, e);
      lookLater(context);
    }
    handler.flush(context);
  }

  /** Passes a call to grpc-java after all, with the frames that were held back. */
  private void giveBack(ChannelHandlerContext context, Http2Stream stream) throws Http2Exception {
    DirectCall call = stream.removeProperty(calls);
    if (call == null) {
      return;
    }
    var request = release(call);
    super.onHeadersRead(context, stream.id(), call.headers(), 0, NO_WEIGHT, false, 0, false);
    if (request != null) {
      var data = Unpooled.wrappedBuffer(DirectResponses.framed(request));
      super.onDataRead(context, stream.id(), data, 0, false);
    }
  }

  @Override
  public void onWindowUpdateRead(ChannelHandlerContext context, int id, int increment)
      throws Http2Exception {
    if (id != Http2CodecUtil.CONNECTION_STREAM_ID) {
      out.granted(connection.stream(id), increment);
    }
    super.onWindowUpdateRead(context, id, increment);
  }

  @Override
  public void onPingRead(ChannelHandlerContext context, long data) throws Http2Exception {
    if (out.pinged()) {
      super.onPingRead(context, data);
    }
  }
}
