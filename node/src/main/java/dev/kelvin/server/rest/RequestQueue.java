package dev.kelvin.server.rest;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;

/**
 * Passes the requests of a connection on one at a time, the next one when the client has taken the
 * response before. Nothing more is read or decoded while a request waits. Vert.x itself has no
 * limit for requests that a client sends ahead, and none for responses that it does not read. This
 * handler must be between the HTTP codec and Vert.x's own handler.
 */
final class RequestQueue extends ChannelDuplexHandler {
  /** Requests, and the parts of their bodies, that were read and not passed on. */
  private final ArrayDeque<Object> waiting = new ArrayDeque<>();

  /** Whether a request was passed on and its response has not been sent to its end. */
  private boolean answering;

  private final ByteToMessageDecoder decoder;

  RequestQueue(ByteToMessageDecoder decoder) {
    this.decoder = decoder;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (waiting.isEmpty() && !mustWait(message)) {
      pass(context, message);
    } else {
      waiting.add(message);
      // A decoded request takes ten times the memory of its bytes.
      decoder.setSingleDecode(true);
      context.channel().config().setAutoRead(false);
    }
  }

  private boolean mustWait(Object message) {
    return answering && message instanceof HttpRequest;
  }

  private void pass(ChannelHandlerContext context, Object message) {
    answering |= message instanceof HttpRequest;
    context.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (!endsResponse(message)) {
      context.write(message, promise);
      return;
    }
    var sent = promise.unvoid();
    sent.addListener(
        done -> {
          if (done.isSuccess()) {
            answered(context);
          }
        });
    context.write(message, sent);
  }

  /**
   * Whether a message is the last one of a response. This is not so for {@code 100 Continue}, which
   * the response follows.
   */
  static boolean endsResponse(Object message) {
    boolean interim =
        message instanceof HttpResponse response
            && response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
    return message instanceof LastHttpContent && !interim;
  }

  private void answered(ChannelHandlerContext context) {
    answering = false;
    if (!waiting.isEmpty()) {
      // In a task of its own, because the decoder can be among the callers of this method.
      context.executor().execute(() -> goOn(context));
    }
  }

  private void goOn(ChannelHandlerContext context) {
    if (waiting.isEmpty()) {
      return;
    }
    while (!waiting.isEmpty() && !mustWait(waiting.peek())) {
      pass(context, waiting.remove());
    }
    if (waiting.isEmpty()) {
      decodeRest(context);
    }
    // Vert.x sends its responses when it is told that a read is complete.
    context.fireChannelReadComplete();
    if (waiting.isEmpty()) {
      context.channel().config().setAutoRead(true);
    }
  }

  /** Decodes the bytes that were read already, until the next request has to wait. */
  private void decodeRest(ChannelHandlerContext context) {
    decoder.setSingleDecode(false);
    try {
      decoder.channelRead(context.pipeline().context(decoder), Unpooled.EMPTY_BUFFER);
    } catch (Exception e) {
      context.fireExceptionCaught(e);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    waiting.forEach(ReferenceCountUtil::release);
    waiting.clear();
  }
}
