package dev.kelvin.server.etcd.stream;

import com.google.protobuf.MessageLite;
import dev.kelvin.server.etcd.wire.Encodable;
import io.netty.buffer.ByteBuf;

/** A response of a gRPC stream, or a piece of one, that waits to be written. */
interface StreamMessage {
  /** The {@link #responseBytes} of a piece that does not begin a response. */
  int CONTINUED = -1;

  /** Returns the length of the response that begins with this. */
  default int responseBytes() {
    return size();
  }

  /** Returns the number of bytes that {@link #writeTo} writes. */
  int size();

  /** Returns the approximate size of its objects, without the bytes that {@link #size} counts. */
  int overheadBytes();

  /** Appends the response to a direct buffer that has room for it. */
  void writeTo(ByteBuf buffer);

  /**
   * A response that is encoded only when it is written.
   *
   * @param answer whether it counts in {@link SendQueue#unreadAnswers}
   */
  record Unencoded(MessageLite message, boolean answer) implements StreamMessage {
    static final int OVERHEAD_BYTES = 256;

    @Override
    public int overheadBytes() {
      return OVERHEAD_BYTES;
    }

    @Override
    public int size() {
      return message.getSerializedSize();
    }

    @Override
    public void writeTo(ByteBuf buffer) {
      Encodable.of(message).appendTo(buffer);
    }
  }
}
