package dev.kelvin.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

/** Reads gRPC messages from the DATA frames of HTTP/2. */
public final class GrpcFraming {
  /** A message begins with a byte for compression, and four for its length. */
  public static final int PREFIX_BYTES = 5;

  private GrpcFraming() {}

  /** Returns whether the bytes are exactly one uncompressed message. */
  public static boolean isOneMessage(ByteBuf data) {
    int size = data.readableBytes() - PREFIX_BYTES;
    int start = data.readerIndex();
    return size >= 0 && data.getByte(start) == 0 && data.getInt(start + 1) == size;
  }

  /** Returns a copy of that message, without its prefix. */
  public static byte[] message(ByteBuf data) {
    return ByteBufUtil.getBytes(
        data, data.readerIndex() + PREFIX_BYTES, data.readableBytes() - PREFIX_BYTES);
  }
}
