package dev.kelvin.text;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats bytes, IDs and sizes for the output. */
public final class Bytes {
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|\\\\)");

  private Bytes() {}

  /**
   * Formats bytes on one line. Readable text stays unchanged. All other bytes are shown with
   * escapes that {@code txn} can read.
   */
  public static String readable(ByteString bytes) {
    if (!bytes.isValidUtf8()) {
      return escaped(bytes);
    }
    var text = bytes.toString(StandardCharsets.UTF_8);
    for (int i = 0; i < text.length(); i++) {
      if (Character.isISOControl(text.charAt(i))) {
        return escaped(bytes);
      }
    }
    return text;
  }

  private static String escaped(ByteString bytes) {
    var text = new StringBuilder();
    for (byte b : bytes) {
      if (b >= ' ' && b < 0x7f) {
        text.append(b == '\\' ? "\\" : "").append((char) b);
      } else {
        hex(text, b);
      }
    }
    return text.toString();
  }

  /**
   * The reverse of {@link #readable} for bytes with escapes. Returns empty if a backslash begins no
   * escape.
   */
  public static Optional<ByteString> unescaped(String typed) {
    var escapes =
        ESCAPE.matcher(ByteString.copyFromUtf8(typed).toString(StandardCharsets.ISO_8859_1));
    if (escapes.replaceAll("").contains("\\")) {
      return Optional.empty();
    }
    var text =
        escapes.replaceAll(
            escape ->
                Matcher.quoteReplacement(
                    Character.toString(
                        escape.group(1) == null
                            ? '\\'
                            : HexFormat.fromHexDigits(escape.group(1)))));
    return Optional.of(ByteString.copyFrom(text, StandardCharsets.ISO_8859_1));
  }

  public static String hex(ByteString bytes) {
    var text = new StringBuilder();
    for (byte b : bytes) {
      hex(text, b);
    }
    return text.toString();
  }

  private static void hex(StringBuilder text, byte b) {
    text.append("\\x")
        .append(Character.forDigit(b >> 4 & 15, 16))
        .append(Character.forDigit(b & 15, 16));
  }

  /** Formats the ID of a member as etcdctl does, without leading zeros. */
  public static String id(long id) {
    return Long.toHexString(id);
  }

  /** Formats the ID of a lease as etcdctl does, with 16 digits. */
  public static String lease(long id) {
    var digits = Long.toHexString(id);
    return "0".repeat(16 - digits.length()) + digits;
  }

  /** Formats a size with its unit and one decimal. */
  public static String size(long bytes) {
    if (bytes < 1024) {
      return bytes + " B";
    }
    double size = bytes;
    var unit = "";
    for (var next : new String[] {"KiB", "MiB", "GiB", "TiB"}) {
      if (size < 1024) {
        break;
      }
      size /= 1024;
      unit = next;
    }
    return Math.round(size * 10) / 10.0 + " " + unit;
  }

  /** Formats a size as etcdctl does: in powers of 1000, with one decimal below 10. */
  public static String decimalSize(long bytes) {
    if (bytes < 1000) {
      return bytes + " B";
    }
    int power = (Long.toString(bytes).length() - 1) / 3;
    double size = Math.round(bytes / Math.pow(1000, power) * 10) / 10.0;
    var number = size < 10 ? Double.toString(size) : Long.toString((long) Math.rint(size));
    return number + " " + "kMGTPE".charAt(power - 1) + "B";
  }
}
