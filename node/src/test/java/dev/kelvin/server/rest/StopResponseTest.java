package dev.kelvin.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class StopResponseTest {
  private final EmbeddedChannel channel = new EmbeddedChannel(new StopResponse());

  /** Sends a response without a body. Returns the body that arrives. */
  private String bodyOf(HttpResponseStatus status) {
    var empty = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status);
    empty.headers().set(HttpHeaderNames.CONTENT_LENGTH, 0);
    channel.writeOutbound(empty);
    FullHttpResponse sent = channel.readOutbound();
    var body = sent.content().toString(StandardCharsets.US_ASCII);
    assertEquals(status, sent.status());
    assertEquals(body.length(), sent.headers().getInt(HttpHeaderNames.CONTENT_LENGTH));
    return body;
  }

  @Test
  void onlyARefusalGetsAnError() {
    var stopped = "etcdserver: server stopped";
    assertEquals(
        "{\"error\":\"%1$s\",\"code\":14,\"message\":\"%1$s\"}".formatted(stopped),
        bodyOf(HttpResponseStatus.SERVICE_UNAVAILABLE));
    assertEquals("", bodyOf(HttpResponseStatus.NO_CONTENT));
  }
}
