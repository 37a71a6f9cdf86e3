package dev.kelvin.server.rest;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;

/** Decodes percent-encoding (RFC 3986) to bytes, which need not be text. */
final class PercentCode {
  private PercentCode() {}

  /** Decodes a part of a path. */
  static ByteString path(String raw) {
    return decode(raw, false);
  }

  /** Decodes a part of a query, in which a plus stands for a space. */
  static ByteString query(String raw) {
    return decode(raw, true);
  }

  private static ByteString decode(String raw, boolean form) {
    var bytes = new ByteArrayOutputStream(raw.length());
    for (int i = 0; i < raw.length(); i++) {
      char c = raw.charAt(i);
      if (c == '%') {
        int high = i + 2 < raw.length() ? Character.digit(raw.charAt(i + 1), 16) : -1;
        int low = i + 2 < raw.length() ? Character.digit(raw.charAt(i + 2), 16) : -1;
        if (high < 0 || low < 0) {
          throw Problem.badRequest("not percent-encoded: " + raw).exception();
        }
        bytes.write(high << 4 | low);
        i += 2;
      } else if (c == '+' && form) {
        bytes.write(' ');
      } else if (c < 0x100) {
        // The HTTP server turns each byte into one character.
        bytes.write(c);
      } else {
        throw Problem.badRequest("not percent-encoded: " + raw).exception();
      }
    }
    return ByteString.copyFrom(bytes.toByteArray());
  }
}
