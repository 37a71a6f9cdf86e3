package dev.kelvin.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Writes big-endian numbers and byte strings. Long byte strings are not copied: the result refers
 * to them.
 */
final class ByteWriter {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private static final int LONG_STRING_BYTES = 4 << 10;
  private static final int ARRAY_BYTES = 4 * LONG_STRING_BYTES;

  private byte[] bytes;
  private int length;

  /** What was written before {@link #start}. */
  private ByteString finished = ByteString.EMPTY;

  /** Where the unfinished bytes begin in the array. */
  private int start;

  ByteWriter(int expectedBytes) {
    bytes = new byte[Math.min(expectedBytes, ARRAY_BYTES)];
  }

  ByteWriter u8(int value) {
    reserve(1);
    bytes[length++] = (byte) value;
    return this;
  }

  ByteWriter bool(boolean value) {
    return u8(value ? 1 : 0);
  }

  ByteWriter i32(int value) {
    reserve(4);
    INT.set(bytes, length, value);
    length += 4;
    return this;
  }

  ByteWriter i64(long value) {
    reserve(8);
    LONG.set(bytes, length, value);
    length += 8;
    return this;
  }

  /** Writes the length (4 bytes), then the bytes. */
  ByteWriter bytes(byte[] value) {
    i32(value.length);
    if (value.length < LONG_STRING_BYTES) {
      reserve(value.length);
      System.arraycopy(value, 0, bytes, length, value.length);
      length += value.length;
    } else {
      finished = toByteString().concat(UnsafeByteOperations.unsafeWrap(value));
      start = length;
    }
    return this;
  }

  ByteString toByteString() {
    return finished.concat(UnsafeByteOperations.unsafeWrap(bytes, start, length - start));
  }

  private void reserve(int more) {
    if (length + more > bytes.length) {
      finished = toByteString();
      bytes = new byte[ARRAY_BYTES];
      start = 0;
      length = 0;
    }
  }
}
