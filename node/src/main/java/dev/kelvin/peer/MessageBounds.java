package dev.kelvin.peer;

import dev.kelvin.transport.GrpcFraming;
import io.netty.buffer.ByteBuf;

/** Follows where gRPC messages begin in the bytes of a stream. */
final class MessageBounds {
  /** How much of the next prefix has passed. */
  private int prefixBytes;

  private int length;

  /** How much of the current message is still to come. */
  private long missingBytes;

  /**
   * Returns a message without its prefix, if the next bytes of the stream are exactly one
   * uncompressed message. Otherwise returns null.
   */
  byte[] onlyMessage(ByteBuf next) {
    boolean one = prefixBytes == 0 && missingBytes == 0 && GrpcFraming.isOneMessage(next);
    return one ? GrpcFraming.message(next) : null;
  }

  /** Notes the next bytes of the stream. Whole messages may be left out. */
  void pass(ByteBuf next) {
    int at = next.readerIndex();
    while (at < next.writerIndex()) {
      if (missingBytes > 0) {
        int part = (int) Math.min(missingBytes, next.writerIndex() - at);
        missingBytes -= part;
        at += part;
      } else {
        // The four last bytes of the prefix shift all earlier ones out.
        length = length << 8 | next.getUnsignedByte(at++);
        if (++prefixBytes == GrpcFraming.PREFIX_BYTES) {
          prefixBytes = 0;
          missingBytes = Integer.toUnsignedLong(length);
        }
      }
    }
  }
}
