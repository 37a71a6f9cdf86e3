package dev.kelvin.server.etcd.wire;

import dev.kelvin.error.ApiError;
import dev.kelvin.server.call.StreamedResponse;
import dev.kelvin.trace.Trace;
import dev.kelvin.transport.GrpcFraming;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.local.LocalChannel;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.FastThreadLocal;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * The HTTP/2 stream of a call that grpc-java handles. Provides what grpc-java does not: refusing a
 * call before its request is complete, sending many messages at once, and ending a call whose
 * client does not read. Confined to the event loop of the connection.
 */
public final class GrpcStream {
  private static final FastThreadLocal<GrpcStream> BEGINNING = new FastThreadLocal<>();

  private final ChannelHandlerContext context;
  private final Http2FrameListener grpc;
  private final DirectResponses out;
  private final Http2Stream stream;

  /** Null if the client has sent no request. */
  private UploadMemory.Upload upload;

  private CallMeters.Tracer tracer;
  private Trace trace = Trace.NONE;

  GrpcStream(
      ChannelHandlerContext context,
      Http2FrameListener grpc,
      DirectResponses out,
      Http2Stream stream) {
    this.context = context;
    this.grpc = grpc;
    this.out = out;
    this.stream = stream;
  }

  /** Returns the stream whose call grpc-java is starting on this thread, or null. */
  public static GrpcStream current() {
    return BEGINNING.get();
  }

  /** Sets the stream whose call grpc-java is starting; null when it has started. */
  static void current(GrpcStream beginning) {
    BEGINNING.set(beginning);
  }

  public Channel channel() {
    return context.channel();
  }

  /** Whether the JSON gateway makes this call. */
  public boolean isOfGateway() {
    return channel() instanceof LocalChannel;
  }

  void upload(UploadMemory.Upload memory) {
    upload = memory;
  }

  /** The memory for the requests of this call; null if the client has sent none. */
  public UploadMemory.Upload upload() {
    return upload;
  }

  /** Sets the tracer that counts the messages of {@link #write}. */
  void tracer(CallMeters.Tracer counting) {
    tracer = counting;
  }

  void trace(Trace begun) {
    trace = begun;
  }

  public Trace trace() {
    return trace;
  }

  /** Whether the stream is open, and the headers of the response were not written yet. */
  public boolean awaitsHeaders() {
    return !stream.isHeadersSent() && !stream.isResetSent() && stream.state().localSideOpen();
  }

  /** Sends messages with their prefixes, as {@link DirectResponses#data} does. */
  public ChannelFuture write(ByteBuf messages, int count) {
    tracer.sent(count, messages.readableBytes() - count * GrpcFraming.PREFIX_BYTES);
    return out.data(stream, messages);
  }

  /**
   * Ends the call with an error before its request has arrived completely. A stream that has sent
   * responses is reset, which clients treat as "unavailable".
   */
  void refuse(ApiError error) {
    if (stream.isHeadersSent()) {
      breakOff(Http2Error.REFUSED_STREAM);
      return;
    }
    forget();
    if (stream.state().localSideOpen()) {
      out.refuse(stream, Statuses.of(error));
    }
    out.reset(stream, Http2Error.NO_ERROR);
  }

  StreamedResponseSender sender(
      StreamedResponse response, ResponseEncoder encoder, StreamedResponseSender.Owner owner) {
    return new StreamedResponseSender(out, stream, response, encoder, owner);
  }

  /** Ends a call whose response of this length a {@link #sender} has sent. */
  void finished(int bytes) {
    tracer.answered(bytes);
    forget();
  }

  /** Ends the call without waiting for unsent messages. */
  public void breakOff(Http2Error error) {
    forget();
    out.reset(stream, error);
  }

  /**
   * Tells grpc-java that the client has canceled the call, so that it releases everything that it
   * holds for it.
   */
  private void forget() {
    try {
      grpc.onRstStreamRead(context, stream.id(), Http2Error.CANCEL.code());
    } catch (Http2Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** As {@link DirectResponses#unread()}. */
  int unread() {
    return out.unread();
  }

  /** As {@link DirectResponses#addUnread}. */
  void addUnread(int bytes) {
    out.addUnread(bytes);
  }

  /** As {@link DirectResponses#sent}. */
  public long sent() {
    return out.sent(stream);
  }

  /** Ends the call if its client receives nothing for a time after it was answered. */
  public StalledClientTimeout watch(Duration patience, BooleanSupplier answered) {
    return new StalledClientTimeout(
        out,
        stream,
        context.executor(),
        patience,
        answered,
        () -> breakOff(Http2Error.ENHANCE_YOUR_CALM));
  }
}
