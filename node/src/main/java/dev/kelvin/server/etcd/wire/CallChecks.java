package dev.kelvin.server.etcd.wire;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;

/**
 * Handles protocol errors of one client before grpc-java sees them. grpc-java would take them for
 * errors of its own: it would log long stack traces, and end a call without an explanation for the
 * client.
 */
final class CallChecks extends Http2FrameListenerDecorator {
  private static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");

  /** Longest timeout in gRPC's protocol: eight digits and a unit. */
  private static final int MAX_TIMEOUT = 9;

  private static final String UNITS = "HMSmun";

  /**
   * Part of Netty's error message for a client that speaks TLS. The bytes are the type and the
   * version of a TLS record.
   */
  private static final String TLS = "received bytes: 1603";

  private final Http2ConnectionHandler handler;
  private final DirectResponses out;
  private final ClientErrorLog mistakes;

  CallChecks(
      Http2ConnectionHandler handler,
      Http2FrameListener next,
      DirectResponses out,
      ClientErrorLog mistakes) {
    super(next);
    this.handler = handler;
    this.out = out;
    this.mistakes = mistakes;
    handler
        .connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onGoAwaySent(int lastStream, long error, ByteBuf why) {
                if (error != Http2Error.NO_ERROR.code()) {
                  var text = why.toString(StandardCharsets.UTF_8);
                  tell(text.contains(TLS) ? "speaks TLS, which this port does not" : text);
                }
              }
            });
  }

  private void tell(String mistake) {
    var context = handler.encoder().flowController().channelHandlerContext();
    mistakes.tell(context.channel().remoteAddress(), mistake);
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
    var timeout = headers.get(TIMEOUT);
    if (timeout == null || wellFormed(timeout)) {
      super.onHeadersRead(context, id, headers, dependency, weight, exclusive, padding, end);
    } else {
      var mistake = "malformed grpc-timeout: " + timeout;
      tell(mistake);
      var stream = handler.connection().stream(id);
      out.refuse(stream, Status.INTERNAL.withDescription(mistake));
      if (!end) {
        // As in etcd, the client need not send the rest of the request.
        out.reset(stream, Http2Error.NO_ERROR);
      }
    }
  }

  private static boolean wellFormed(CharSequence timeout) {
    int digits = timeout.length() - 1;
    if (digits < 1 || digits >= MAX_TIMEOUT || UNITS.indexOf(timeout.charAt(digits)) < 0) {
      return false;
    }
    for (int i = 0; i < digits; i++) {
      if (timeout.charAt(i) < '0' || timeout.charAt(i) > '9') {
        return false;
      }
    }
    return true;
  }
}
