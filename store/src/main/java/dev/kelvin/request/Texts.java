package dev.kelvin.request;

import com.google.protobuf.ByteString;
import dev.kelvin.text.Bytes;
import org.jspecify.annotations.NullMarked;

/**
 * Turns what clients send into short texts without control characters, which a terminal can show.
 */
@NullMarked
public final class Texts {
  public static final int MAX_BYTES = 1024;

  private Texts() {}

  public static String of(ByteString bytes) {
    return bytes.size() > MAX_BYTES
        ? Bytes.readable(bytes.substring(0, MAX_BYTES)) + "..."
        : Bytes.readable(bytes);
  }

  public static String of(String text) {
    return of(ByteString.copyFromUtf8(text));
  }
}
