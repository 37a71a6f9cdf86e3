package dev.kelvin.cli.output;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;

/**
 * Writes bytes as a string of Go, in double quotes and with escapes for all that cannot be printed.
 */
@NullMarked
public final class GoString {
  /** The characters that have a short escape, and their letters. */
  private static final String ESCAPED = "\007\b\f\n\r\t\013\"\\";

  private static final String LETTERS = "abfnrtv\"\\";

  private GoString() {}

  public static String of(String text) {
    return of(ByteString.copyFromUtf8(text));
  }

  public static String of(ByteString bytes) {
    var text = new StringBuilder("\"");
    int at = 0;
    while (at < bytes.size()) {
      int first = bytes.byteAt(at) & 0xff;
      // In UTF-8, the first byte of a character begins with a 1 for each of its bytes.
      int length = Math.clamp(Integer.numberOfLeadingZeros(~first << 24), 1, bytes.size() - at);
      var character = bytes.substring(at, at + length);
      if (character.isValidUtf8()) {
        text.append(character(character.toStringUtf8().codePointAt(0)));
        at += length;
      } else {
        text.append("\\x").append(HexFormat.of().toHexDigits(first, 2));
        at++;
      }
    }
    return text.append('"').toString();
  }

  private static String character(int c) {
    int escape = ESCAPED.indexOf(c);
    if (escape >= 0) {
      return "\\" + LETTERS.charAt(escape);
    }
    if (isPrintable(c)) {
      return Character.toString(c);
    }
    var hex = HexFormat.of();
    if (c < 0x80) {
      return "\\x" + hex.toHexDigits(c, 2);
    }
    return Character.isBmpCodePoint(c)
        ? "\\u" + hex.toHexDigits(c, 4)
        : "\\U" + hex.toHexDigits(c, 8);
  }

  private static boolean isPrintable(int c) {
    return switch (Character.getType(c)) {
      case Character.CONTROL, Character.FORMAT, Character.PRIVATE_USE, Character.UNASSIGNED ->
          false;
      default -> c == ' ' || !Character.isSpaceChar(c);
    };
  }
}
