package dev.kelvin.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RequestQueueTest {
  private static final String GET = "GET /%d HTTP/1.1\r\n\r\n";

  /** What the decoder has made, whether it waits or not. */
  private final List<HttpObject> decoded = new ArrayList<>();

  private final HttpRequestDecoder decoder = new HttpRequestDecoder();
  private final EmbeddedChannel channel =
      new EmbeddedChannel(
          decoder,
          new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
              decoded.add((HttpObject) message);
              context.fireChannelRead(message);
            }
          },
          new RequestQueue(decoder));

  private ByteBuf send(String text) {
    var bytes = Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
    channel.writeInbound(bytes);
    return bytes;
  }

  private void respond(HttpResponseStatus status) {
    channel.writeOutbound(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status));
  }

  /** Returns the paths and bodies that were passed on since the last call. A dot ends a request. */
  private String passed() {
    var text = new StringBuilder();
    for (Object next = channel.readInbound(); next != null; next = channel.readInbound()) {
      if (next instanceof HttpRequest request) {
        text.append(request.uri());
      }
      if (next instanceof HttpContent part) {
        text.append(part.content().toString(StandardCharsets.US_ASCII));
        text.append(part instanceof LastHttpContent ? "." : "");
        part.release();
      }
    }
    return text.toString();
  }

  @Test
  void aRequestWaitsForTheResponseBefore() {
    send(GET.formatted(1) + GET.formatted(2));
    assertEquals("/1.", passed());
    assertFalse(channel.config().isAutoRead());
    respond(HttpResponseStatus.CONTINUE);
    assertEquals("", passed());
    respond(HttpResponseStatus.OK);
    assertEquals("/2.", passed());
    assertTrue(channel.config().isAutoRead());
  }

  @Test
  void theBodyOfARequestDoesNotWait() {
    send(GET.formatted(1) + "PUT /2 HTTP/1.1\r\nContent-Length: 4\r\n\r\nab");
    respond(HttpResponseStatus.OK);
    assertEquals("/1./2ab", passed());
    send("cd");
    assertEquals("cd.", passed());
  }

  @Test
  void requestsFarAheadAreNotDecodedBeforeTheirTurn() {
    int requests = 1000;
    send(IntStream.range(0, requests).mapToObj(GET::formatted).collect(Collectors.joining()));
    for (int i = 0; i < requests; i++) {
      assertEquals("/" + i + ".", passed());
      assertTrue(decoded.stream().filter(HttpRequest.class::isInstance).count() <= i + 3);
      assertEquals(i == requests - 1, channel.config().isAutoRead());
      respond(HttpResponseStatus.OK);
    }
  }

  @Test
  void requestsThatWaitAreReleasedWithTheConnection() {
    var bytes = send(GET.formatted(1) + "PUT /2 HTTP/1.1\r\nContent-Length: 2\r\n\r\nab");
    channel.finishAndReleaseAll();
    assertEquals(0, bytes.refCnt());
  }
}
