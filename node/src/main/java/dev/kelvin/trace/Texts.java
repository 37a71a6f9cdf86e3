package dev.kelvin.trace;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.Bytes;

/**
 * Turns what clients send into short texts without control characters, which a terminal can show.
 */
final class Texts {
  static final int MAX_BYTES = 1024;

  private Texts() {}

  static String of(ByteString bytes) {
    return bytes.size() > MAX_BYTES
        ? Bytes.readable(bytes.substring(0, MAX_BYTES)) + "..."
        : Bytes.readable(bytes);
  }

  static String of(String text) {
    return of(ByteString.copyFromUtf8(text));
  }
}
