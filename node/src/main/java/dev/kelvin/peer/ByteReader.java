package dev.kelvin.peer;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;

/** Reads what {@link ByteWriter} wrote. Checks each length before it allocates memory. */
final class ByteReader {
  private final ByteBuffer bytes;

  ByteReader(ByteString bytes) {
    this.bytes = bytes.asReadOnlyByteBuffer().slice();
  }

  int u8() {
    need(1);
    return bytes.get() & 0xff;
  }

  boolean bool() {
    int value = u8();
    if (value > 1) {
      throw new MalformedMessageException("neither true nor false: " + value);
    }
    return value == 1;
  }

  int i32() {
    need(4);
    return bytes.getInt();
  }

  long i64() {
    need(8);
    return bytes.getLong();
  }

  byte[] bytes() {
    int length = i32();
    if (length < 0) {
      throw new MalformedMessageException("negative length " + length);
    }
    need(length);
    var value = new byte[length];
    bytes.get(value);
    return value;
  }

  /**
   * Reads a count of elements that take at least {@code each} bytes. Rejects a count for which too
   * few bytes are left.
   */
  int count(int each) {
    int count = i32();
    if (count < 0 || (long) count * each > bytes.remaining()) {
      throw new MalformedMessageException("impossible count " + count);
    }
    return count;
  }

  boolean atEnd() {
    return !bytes.hasRemaining();
  }

  private void need(int length) {
    if (bytes.remaining() < length) {
      throw new MalformedMessageException(
          "message ends at byte "
              + bytes.limit()
              + ", inside a field that began at "
              + bytes.position());
    }
  }
}
