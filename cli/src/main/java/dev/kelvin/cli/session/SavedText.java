package dev.kelvin.cli.session;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Converts text that people wrote in an editor to UTF-8. The byte-order mark determines the
 * encoding.
 */
public final class SavedText {
  private SavedText() {}

  /**
   * Converts a text to UTF-8 and removes its byte-order mark. A text without a mark is returned
   * unchanged.
   *
   * @throws IllegalArgumentException if the text is in UTF-16 without a mark, or does not match its
   *     mark; the message continues a sentence that begins with the name of the text
   */
  public static byte[] utf8(byte[] text) {
    try (var in = marked(new ByteArrayInputStream(text))) {
      // In UTF-16, one of the two bytes of an ASCII character is 0.
      if (!in.hasBOM() && text.length > 1 && (text[0] == 0 || text[1] == 0)) {
        throw new IllegalArgumentException(
            "is in UTF-16 without a byte-order mark: save it in UTF-8");
      }
      var charset = charset(in);
      try {
        return charset.equals(StandardCharsets.UTF_8)
            ? in.readAllBytes()
            : new InputStreamReader(in, charset.newDecoder())
                .readAllAsString()
                .getBytes(StandardCharsets.UTF_8);
      } catch (CharacterCodingException e) {
        throw new IllegalArgumentException(
            "begins as " + charset + " and is none: save it in UTF-8", e);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads a text of any length, in UTF-8 if it has no mark. The reader throws a {@link
   * CharacterCodingException} where the text does not match its encoding.
   */
  public static Reader reader(InputStream text) throws IOException {
    var in = marked(text);
    return new InputStreamReader(in, charset(in).newDecoder());
  }

  private static BOMInputStream marked(InputStream text) throws IOException {
    return BOMInputStream.builder()
        .setInputStream(text)
        .setByteOrderMarks(
            ByteOrderMark.UTF_8,
            ByteOrderMark.UTF_16LE,
            ByteOrderMark.UTF_16BE,
            ByteOrderMark.UTF_32LE,
            ByteOrderMark.UTF_32BE)
        .get();
  }

  private static Charset charset(BOMInputStream in) throws IOException {
    return in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : StandardCharsets.UTF_8;
  }
}
