package dev.kelvin.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.IdleStateEvent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class UnreadResponseTest {
  private final AtomicInteger left = new AtomicInteger();
  private final UnreadResponse unread =
      new UnreadResponse(Duration.ofSeconds(20), left::incrementAndGet);
  private final EmbeddedChannel channel = new EmbeddedChannel(unread);

  /** Writes a response, which is unread until the channel is flushed. */
  private void respond(HttpResponseStatus status) {
    channel.write(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status));
  }

  private void idle(IdleStateEvent event) {
    unread.channelIdle(channel.pipeline().context(unread), event);
  }

  @Test
  void endsWhenTheClientHasReadTheResponse() {
    respond(HttpResponseStatus.CONTINUE);
    channel.flush();
    respond(HttpResponseStatus.OK);
    assertEquals(0, left.get());
    channel.flush();
    assertEquals(1, left.get());
    assertNull(channel.pipeline().get(UnreadResponse.class));
  }

  @Test
  void endsOnceWhenTheConnectionIsClosed() {
    respond(HttpResponseStatus.OK);
    channel.finishAndReleaseAll();
    assertEquals(1, left.get());
  }

  @Test
  void aClientThatReadsNothingIsDisconnected() {
    idle(IdleStateEvent.WRITER_IDLE_STATE_EVENT);
    respond(HttpResponseStatus.OK);
    idle(IdleStateEvent.FIRST_WRITER_IDLE_STATE_EVENT);
    assertTrue(channel.isOpen());
    idle(IdleStateEvent.WRITER_IDLE_STATE_EVENT);
    assertFalse(channel.isOpen());
    assertEquals(1, left.get());
  }

  @Test
  void aStreamLastsWhileItsClientReads() {
    channel.write(new DefaultHttpContent(Unpooled.copiedBuffer("a", StandardCharsets.US_ASCII)));
    channel.flush();
    idle(IdleStateEvent.WRITER_IDLE_STATE_EVENT);
    assertTrue(channel.isOpen());
    channel.write(new DefaultHttpContent(Unpooled.copiedBuffer("b", StandardCharsets.US_ASCII)));
    idle(IdleStateEvent.WRITER_IDLE_STATE_EVENT);
    assertFalse(channel.isOpen());
  }
}
