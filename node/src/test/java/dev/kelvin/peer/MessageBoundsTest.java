package dev.kelvin.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

/** A proxy may cut the bytes of a stream anywhere, and a value may look like a message. */
class MessageBoundsTest {
  private static final byte[] SHORT = {0, 0, 0, 0, 2, 7, 8};

  @Test
  void bytesThatLookLikeAMessageAreOneOnlyWhereAMessageBegins() {
    var stream = Unpooled.buffer();
    stream.writeBytes(SHORT).writeByte(0).writeInt(0).writeByte(0).writeInt(300).writeZero(300);
    for (int end = 0; end <= stream.readableBytes(); end++) {
      for (int cut = 0; cut <= end; cut++) {
        var bounds = new MessageBounds();
        bounds.pass(stream.slice(0, cut));
        bounds.pass(stream.slice(cut, end - cut));
        boolean begins = end == 0 || end == 7 || end == 12 || end == 317;
        assertArrayEquals(
            begins ? new byte[] {7, 8} : null, bounds.onlyMessage(Unpooled.wrappedBuffer(SHORT)));
      }
    }
  }

  @Test
  void partsOfMessagesAndCompressedOnesAreLeftToGrpcJava() {
    var bounds = new MessageBounds();
    assertNull(bounds.onlyMessage(Unpooled.wrappedBuffer(SHORT, 0, 4)));
    assertNull(bounds.onlyMessage(Unpooled.wrappedBuffer(SHORT, 0, 6)));
    assertNull(bounds.onlyMessage(Unpooled.wrappedBuffer(SHORT, SHORT)));
    assertNull(bounds.onlyMessage(Unpooled.copiedBuffer(SHORT).setByte(0, 1)));
  }
}
