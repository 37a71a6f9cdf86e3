package dev.kelvin.server.etcd.wire;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.NullMarked;

/**
 * A message of a known size that is not encoded yet. So its values can be copied straight into the
 * buffer that goes to the socket.
 */
@NullMarked
public abstract class Encodable {
  public static Encodable of(MessageLite message) {
    return new Encodable() {
      @Override
      int size() {
        return message.getSerializedSize();
      }

      @Override
      void writeTo(CodedOutputStream out) throws IOException {
        message.writeTo(out);
      }
    };
  }

  /** The length of the encoding, in bytes. */
  abstract int size();

  abstract void writeTo(CodedOutputStream out) throws IOException;

  /** Appends the encoding to a buffer that has room for it, and returns the buffer. */
  public final ByteBuf appendTo(ByteBuf buffer) {
    int start = buffer.writerIndex();
    fill(CodedOutputStream.newInstance(buffer.nioBuffer(start, size())));
    return buffer.writerIndex(start + size());
  }

  final byte[] toByteArray() {
    var bytes = new byte[size()];
    fill(CodedOutputStream.newInstance(bytes));
    return bytes;
  }

  private void fill(CodedOutputStream out) {
    try {
      writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException("a buffer of the computed size overflowed", e);
    }
    out.checkNoSpaceLeft();
  }
}
