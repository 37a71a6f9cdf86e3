package dev.kelvin.cli.session;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SavedTextTest {
  private static final String TEXT = "value(\"k\u00e4se\") = \"\ud83e\uddc0\"\r\n";

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void aByteOrderMarkTellsTheEncodingAndIsRemoved(String charset) {
    var saved = ("\ufeff" + TEXT).getBytes(Charset.forName(charset));
    assertArrayEquals(utf8(TEXT), SavedText.utf8(saved));
    assertArrayEquals(new byte[0], SavedText.utf8("\ufeff".getBytes(Charset.forName(charset))));
  }

  @Test
  void textWithoutAByteOrderMarkIsUnchanged() {
    var any = new byte[] {'a', (byte) 0xff, (byte) 0xfe, 0};
    assertArrayEquals(any, SavedText.utf8(any));
    assertArrayEquals(new byte[0], SavedText.utf8(new byte[0]));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
  void utf16WithoutAByteOrderMarkIsRefused(String charset) {
    var saved = TEXT.getBytes(Charset.forName(charset));
    var e = assertThrows(IllegalArgumentException.class, () -> SavedText.utf8(saved));
    assertEquals("is in UTF-16 without a byte-order mark: save it in UTF-8", e.getMessage());
  }

  @Test
  void textThatContradictsItsByteOrderMarkIsRefused() {
    var half = new byte[] {(byte) 0xff, (byte) 0xfe, 'a'};
    var e = assertThrows(IllegalArgumentException.class, () -> SavedText.utf8(half));
    assertEquals("begins as UTF-16LE and is none: save it in UTF-8", e.getMessage());
  }
}
