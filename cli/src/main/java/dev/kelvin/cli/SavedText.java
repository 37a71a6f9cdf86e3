package dev.kelvin.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Converts text that people wrote in an editor to UTF-8. The byte-order mark determines the
 * encoding.
 */
public final class SavedText {
  /**
   * The encodings and their byte-order marks. The mark of UTF-32LE begins with the mark of
   * UTF-16LE, so it has to be checked first.
   */
  private enum Mark {
    UTF_8(StandardCharsets.UTF_8, 0xef, 0xbb, 0xbf),
    UTF_32LE(StandardCharsets.UTF_32LE, 0xff, 0xfe, 0, 0),
    UTF_32BE(StandardCharsets.UTF_32BE, 0, 0, 0xfe, 0xff),
    UTF_16LE(StandardCharsets.UTF_16LE, 0xff, 0xfe),
    UTF_16BE(StandardCharsets.UTF_16BE, 0xfe, 0xff);

    private final Charset charset;
    private final byte[] bytes;

    Mark(Charset charset, int... bytes) {
      this.charset = charset;
      this.bytes = new byte[bytes.length];
      for (int i = 0; i < bytes.length; i++) {
        this.bytes[i] = (byte) bytes[i];
      }
    }

    private boolean begins(byte[] text) {
      return text.length >= bytes.length
          && Arrays.equals(bytes, 0, bytes.length, text, 0, bytes.length);
    }
  }

  private SavedText() {}

  /**
   * Converts a text to UTF-8 and removes its byte-order mark. A text without a mark is returned
   * unchanged.
   *
   * @throws IllegalArgumentException if the text is in UTF-16 without a mark, or does not match its
   *     mark; the message continues a sentence that begins with the name of the text
   */
  public static byte[] utf8(byte[] text) {
    for (var mark : Mark.values()) {
      if (mark.begins(text)) {
        return mark == Mark.UTF_8
            ? Arrays.copyOfRange(text, mark.bytes.length, text.length)
            : encoded(text, mark);
      }
    }
    // In UTF-16, one of the two bytes of an ASCII character is 0.
    if (text.length > 1 && (text[0] == 0 || text[1] == 0)) {
      throw new IllegalArgumentException(
          "is in UTF-16 without a byte-order mark: save it in UTF-8");
    }
    return text;
  }

  /**
   * Reads a text of any length, in UTF-8 if it has no mark. The reader throws a {@link
   * CharacterCodingException} where the text does not match its encoding.
   */
  static Reader reader(InputStream text) throws IOException {
    var in = new PushbackInputStream(text, 4);
    var start = in.readNBytes(4);
    var mark = Arrays.stream(Mark.values()).filter(each -> each.begins(start)).findFirst();
    int skipped = mark.map(each -> each.bytes.length).orElse(0);
    in.unread(start, skipped, start.length - skipped);
    return new InputStreamReader(in, mark.orElse(Mark.UTF_8).charset.newDecoder());
  }

  private static byte[] encoded(byte[] text, Mark mark) {
    var rest = ByteBuffer.wrap(text, mark.bytes.length, text.length - mark.bytes.length);
    try {
      return mark.charset.newDecoder().decode(rest).toString().getBytes(StandardCharsets.UTF_8);
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "begins as " + mark.charset + " and is none: save it in UTF-8", e);
    }
  }
}
