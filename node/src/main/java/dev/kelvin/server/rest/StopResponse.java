package dev.kelvin.server.rest;

import dev.kelvin.error.ApiError;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;

/**
 * Says why a request is refused while the node stops. Quarkus itself refuses it then, before any
 * route, with an empty body. Clients of etcd's JSON gateway need an error with a code to go on with
 * another node.
 */
final class StopResponse extends ChannelOutboundHandlerAdapter {
  private static final byte[] BODY =
      "{\"error\":\"%1$s\",\"code\":%2$d,\"message\":\"%1$s\"}"
          .formatted(ApiError.STOPPED.text(), ApiError.STOPPED.code())
          .getBytes(StandardCharsets.US_ASCII);

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    context.write(isEmptyRefusal(message) ? explained() : message, promise);
  }

  /** Responses to HEAD have no length. All other refusals of this node have a body. */
  private static boolean isEmptyRefusal(Object message) {
    return message instanceof FullHttpResponse response
        && response.status().equals(HttpResponseStatus.SERVICE_UNAVAILABLE)
        && "0".equals(response.headers().get(HttpHeaderNames.CONTENT_LENGTH));
  }

  private static FullHttpResponse explained() {
    var response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.SERVICE_UNAVAILABLE,
            Unpooled.wrappedBuffer(BODY));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
        .set(HttpHeaderNames.CONTENT_LENGTH, BODY.length)
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    return response;
  }
}
