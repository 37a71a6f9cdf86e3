package dev.kelvin.api.etcd.stream;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;

/** A response of a gRPC stream that waits to be written. */
interface StreamMessage {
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
      int start = buffer.writerIndex();
      try {
        message.writeTo(CodedOutputStream.newInstance(buffer.nioBuffer(start, size())));
      } catch (IOException e) {
        throw new UncheckedIOException("a buffer of the computed size overflowed", e);
      }
      buffer.writerIndex(start + size());
    }
  }
}
